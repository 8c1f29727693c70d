package letter

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A mail shows its state at a glance, by a colour and a sign, and has one button. With MAIL_PAGES=DIR the test writes the pages there.
func TestColourAndButton(t *testing.T) {
	down := storm(3)
	trouble := func(name string) []Item {
		n, _ := goldenTroubles()[name]()
		return []Item{{Notice: n}}
	}
	for name, c := range map[string]struct {
		items  []Item
		tone   tone
		button string
	}{
		"down":          {[]Item{{Notice: noticeOf(opened(osakaDown, tokyoDown, parisUp))}}, toneDown, "Acknowledge"},
		"up":            {ends(down[:1], time.Minute), toneUp, "Open the check"},
		"several":       {down, toneDown, "Acknowledge all 3"},
		"some-are-up":   {append(ends(down[:2], time.Minute), down[2]), toneDown, "Acknowledge h002.example.com/ssh"},
		"all-are-up":    {ends(down, time.Minute), toneUp, openPage},
		"node-is-gone":  {trouble("trouble-node"), toneDown, openPage},
		"node-is-back":  {trouble("trouble-node-ended"), toneUp, openPage},
		"disk-fills-up": {trouble("trouble-disk"), toneWarn, openPage},
	} {
		o := Options{From: "dmonitor@example.com", Now: decided.Add(time.Second), Page: "https://monitor.example.com/"}
		o.Answer = func(...events.Notice) string { return "token" }
		html := WriteGroup(c.items, o).HTML
		_, top, _ := strings.Cut(html, `<tr><td bgcolor="`)
		top, _, _ = strings.Cut(top, "</td>")
		if !strings.HasPrefix(top, c.tone.Colour()) || !strings.Contains(top, c.tone.Sign()) {
			t.Errorf("%s: want the tone %s in\n%s", name, c.tone, top)
		}
		if strings.Count(html, `class="button"`) != 1 || !strings.Contains(html, ">"+c.button+"</a></td>") || strings.Contains(html, "ZgotmplZ") {
			t.Errorf("%s: want the one button %q in\n%s", name, c.button, html)
		}
		if dir := os.Getenv("MAIL_PAGES"); dir != "" {
			if err := os.WriteFile(filepath.Join(dir, name+".html"), []byte(html), 0o644); err != nil {
				t.Error(err)
			}
		}
	}
}
