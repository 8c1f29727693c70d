package confdir

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// filesWithFor are the kinds of files that take the key, each with the lines that make it one.
var filesWithFor = map[string]string{
	"hosts.d/www/ping": "",
	"hosts.d/www/shop": "url: https://www.example.com/\n",
	"groups.d/web/ssh": "",
	"inbound.d/prom":   "",
}

func TestForInEveryKindOfFile(t *testing.T) {
	t.Parallel()
	for file, head := range filesWithFor {
		for text, want := range map[string]time.Duration{
			"": 0, "for: 0": 0, "for: 0s": 0, "for: 90s": 90 * time.Second, `for: "2m"`: 2 * time.Minute, "for: 1h": time.Hour,
		} {
			s, problems := Read(withSenders(0o644, file, head+text, "groups.d/web/hosts", "www"), Defaults{})
			c := s.Catalog("fra")
			got := c.Inbound["prom"].For
			for _, d := range c.Checks {
				got += d.For
			}
			if len(problems) > 0 || got.Duration() != want {
				t.Errorf("%s with %q: got %v, %v", file, text, got.Duration(), problems)
			}
		}
	}
}

func TestForWithMistakes(t *testing.T) {
	t.Parallel()
	for file, head := range filesWithFor {
		for text, want := range map[string]string{
			"for: 61m":      `for: "61m" is out of range; write 0s to 1h`,
			"for: -1s":      `for: "-1s" is out of range`,
			"for: 120":      `for: "120" has no unit; write for example 2m, or 0 to notify at once`,
			"for: off":      `for: "off" is not a duration; write for example 2m, or 0 to notify at once`,
			"for: [1m, 2m]": "for: want one value",
			"attempts: 3":   `; to be notified only when an outage has lasted a while, write for example "for: 2m"`,
		} {
			_, problems := Read(withSenders(0o644, file, text+"\n"+head, "groups.d/web/hosts", "www"), Defaults{})
			if got := fmt.Sprint(problems); len(problems) != 1 || !strings.Contains(got, file+":1: ") || !strings.Contains(got, want) {
				t.Errorf("%s with %q: got %s", file, text, got)
			}
		}
	}
}

func TestForInARuleBelongsAtTheTop(t *testing.T) {
	t.Parallel()
	_, problems := Read(withSenders(0o644, "inbound.d/prom", "rules:\n  - labels: {team: db}\n    as: outage\n    for: 2m"), Defaults{})
	if got := fmt.Sprint(problems); !strings.Contains(got, "prom:4: ") || !strings.Contains(got, "at the top of a sender's file") {
		t.Errorf("got %s", got)
	}
}

func TestAHostOverridesTheForOfItsGroup(t *testing.T) {
	t.Parallel()
	s, problems := Read(withSenders(0o644, "groups.d/web/hosts", "a\nb", "groups.d/web/ping", "for: 2m", "hosts.d/b/ping", "for: 0"), Defaults{})
	checks := s.Catalog("fra").Checks
	a, b := checks[events.Check{Host: "a", Test: "ping"}], checks[events.Check{Host: "b", Test: "ping"}]
	if len(problems) > 0 || len(checks) != 2 || a.For.Duration() != 2*time.Minute || b.For != 0 {
		t.Errorf("got %v and %v, %v", a.For, b.For, problems)
	}
}

func TestAHeartbeatCheckRefusesFor(t *testing.T) {
	t.Parallel()
	for _, file := range []string{"hosts.d/www/backup", "groups.d/web/backup"} {
		s, problems := Read(withSenders(0o644, file, "expect: every 5m\nfor: 2m", "groups.d/web/hosts", "www"), Defaults{})
		want := file + ":2: for: a heartbeat check can't have it; write grace to give the job more time, or failures to allow some failed runs"
		if len(problems) != 1 || problems[0].String() != want || len(s.Checks) > 0 {
			t.Errorf("got %v, and %d checks", problems, len(s.Checks))
		}
	}
}
