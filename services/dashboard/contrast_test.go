package dashboard

import (
	"maps"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

// palettes returns the colours of the style sheet by name, for the light and the dark page.
func palettes(t *testing.T) map[string]map[string]string {
	t.Helper()
	blocks := regexp.MustCompile(`(?s):root \{(.*?)\}`).FindAllStringSubmatch(string(assets()["page.css"].data), -1)
	if len(blocks) != 2 {
		t.Fatalf("the style sheets have %d palettes: want a light and a dark one, both in page.css", len(blocks))
	}
	all, colours := map[string]map[string]string{}, map[string]string{"white": "fff"}
	for i, scheme := range []string{"light", "dark"} {
		for _, m := range regexp.MustCompile(`--([\w-]+): #([0-9a-f]{6}|[0-9a-f]{3});`).FindAllStringSubmatch(blocks[i][1], -1) {
			colours[m[1]] = m[2]
		}
		all[scheme] = maps.Clone(colours)
	}
	return all
}

// luminance returns the relative luminance of a colour such as "1a2b3c" or "fff", as WCAG 2 defines it.
func luminance(t *testing.T, hex string) (sum float64) {
	t.Helper()
	digits := len(hex) / 3
	for i, weight := range []float64{0.2126, 0.7152, 0.0722} {
		n, err := strconv.ParseUint(hex[i*digits:(i+1)*digits], 16, 8)
		must(t, err)
		if c := float64(n) / (math.Pow(16, float64(digits)) - 1); c <= 0.04045 {
			sum += weight * c / 12.92
		} else {
			sum += weight * math.Pow((c+0.055)/1.055, 2.4)
		}
	}
	return sum
}

// Each colour has the contrast of WCAG AA on each background on which it is used: 4.5 for text, and 3 for signs, lines and the edges of fields.
func TestContrast(t *testing.T) {
	t.Parallel()
	const surfaces = "bg card well cell ok-bg down-bg warn-bg plan-bg"
	for scheme, colours := range palettes(t) {
		for _, use := range []struct {
			colours, on string
			least       float64
		}{
			{"ink soft link ok down warn plan", surfaces, 4.5},
			{"node1 node2 node3 node4 node5 node6", "card", 4.5},
			{"on-ink", "ink", 4.5},
			{"white", "down-fill acked", 4.5},
			{"bar-ink bar-soft", "bar", 4.5},
			{"ok-mark warn-mark down-fill", "bg card well cell", 3},
			{"ok-bar edge", "bg card well", 3},
		} {
			for front := range strings.FieldsSeq(use.colours) {
				for back := range strings.FieldsSeq(use.on) {
					a, b := luminance(t, colours[front])+0.05, luminance(t, colours[back])+0.05
					if ratio := max(a, b) / min(a, b); ratio < use.least {
						t.Errorf("%s: %s on %s has a contrast of %.2f: want %.1f", scheme, front, back, ratio, use.least)
					}
				}
			}
		}
	}
}

// No state is told by colour alone: signs and votes that have different colours have different shapes.
func TestShapes(t *testing.T) {
	t.Parallel()
	colourOf, sprite := map[string]string{}, new(strings.Builder)
	must(t, templates(time.Now).ExecuteTemplate(sprite, "icons", nil))
	for state := range strings.FieldsSeq("ok fine warning trouble down fail timeout doubt suspected blind unknown pending unseen silenced paused") {
		s := signOf(state)
		if other, used := colourOf[s.Icon]; used && other != s.Class || !strings.Contains(sprite.String(), `id="i-`+s.Icon+`"`) {
			t.Errorf("%s has the icon %s, which is missing or also has the colour %s", state, s.Icon, other)
		}
		colourOf[s.Icon] = s.Class
	}
}
