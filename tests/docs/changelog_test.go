package docs

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

var (
	releaseTitle = regexp.MustCompile(`^\d+(?:\.\d+)+ \((.*)\)$`)
	releaseParts = regexp.MustCompile(`^What you must do, Highlights, Security fixes(, New)?(, Changed)?(, Fixed)?$`)
)

// section is a heading with the text below it.
type section struct{ title, text string }

// sectionsOf splits a text at the headings that begin with mark, such as "##".
func sectionsOf(text, mark string) (all []section) {
	for _, part := range strings.Split(text, "\n"+mark+" ")[1:] {
		title, below, _ := strings.Cut(part, "\n")
		all = append(all, section{title, "\n" + below})
	}
	return all
}

// releases returns the releases in the changelog. A first section "Unreleased" only collects lines for the next one.
func releases(t *testing.T) []section {
	t.Helper()
	all := sectionsOf(files(t, `^CHANGELOG\.md$`)["CHANGELOG.md"], "##")
	if len(all) < 5 {
		t.Fatalf("found only %d releases", len(all))
	}
	if all[0].title == "Unreleased" {
		return all[1:]
	}
	return all
}

// Each release has its date, and the newest one comes first.
func TestChangelogHasDates(t *testing.T) {
	t.Parallel()
	var above time.Time
	for i, release := range releases(t) {
		m := releaseTitle.FindStringSubmatch(release.title)
		if m == nil {
			t.Fatalf("%q: want a heading such as 1.2.0 (2027-03-01)", release.title)
		}
		date, err := time.Parse(time.DateOnly, m[1])
		if err != nil {
			t.Fatalf("%s: %v", release.title, err)
		}
		if i > 0 && date.After(above) {
			t.Errorf("%s is newer than the release above it", release.title)
		}
		above = date
	}
}

// Each release has what people must do, five highlights, and its security fixes, before the rest.
func TestChangelogHelpsToDecide(t *testing.T) {
	t.Parallel()
	for _, release := range releases(t) {
		var titles []string
		for _, part := range sectionsOf(release.text, "###") {
			titles = append(titles, part.title)
			if strings.TrimSpace(part.text) == "" {
				t.Errorf("%s: %q is empty; if there is nothing, say so", release.title, part.title)
			}
			if n := strings.Count(part.text, "\n- "); part.title == "Highlights" && n != 5 {
				t.Errorf("%s has %d highlights, want 5", release.title, n)
			}
		}
		if got := strings.Join(titles, ", "); !releaseParts.MatchString(got) {
			t.Errorf("%s has the parts %q, want %s", release.title, got, releaseParts)
		}
	}
}
