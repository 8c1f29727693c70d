package digest

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

// Whatever a problem of dmonitor itself says, it has the same section and place.
func TestNonsenseInProblemsKeepsTheDigest(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	now := time.Now()
	for _, words := range []string{"blah", "it expires in 3 days"} {
		all := []Finding{Own("new", words, "<new>", now, now)}
		for key, left := range map[string]time.Duration{"a": 9 * day, "b": 2 * day, "c": 47 * time.Hour, "d": time.Hour, "e": 0, "f": -day} {
			f := Own(key, words, "<"+key+">", now.Add(-day), now.Add(-day))
			f.Left = left
			all = append(all, f)
		}
		_, text := Write(all, now.Add(-time.Hour), now, time.UTC, false)
		got := strings.Join(regexp.MustCompile(`(?m)^\w.*:$|<\w+>`).FindAllString(text, -1), " ")
		if want := "New warnings: <new> Also expires soon: <c> <d> <b> <a> Other warnings that continue: <e> <f>"; got != want {
			t.Errorf("%s:\n got %s\nwant %s", words, got, want)
		}
	}
}
