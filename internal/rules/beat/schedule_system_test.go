//go:build system

package beat

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// The runs of each calendar are those that systemd would start, also on both days on which the clocks change.
func TestAgreesWithSystemd(t *testing.T) {
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Fatal("this test needs systemd-analyze: apt-get install systemd")
	}
	elapse := regexp.MustCompile(`(?:Next elapse|Iter\w*\.? #\d+): \w+ (\S+ \S+) UTC`)
	for _, zone := range []string{"UTC", "Europe/Berlin", "America/New_York"} {
		for _, base := range []string{"2026-03-07 23:30:00", "2026-03-28 23:30:00", "2026-10-24 23:30:00", "2026-11-01 04:30:00"} {
			args := []string{"calendar", "--iterations=9", "--base-time=" + base + " UTC"}
			var asked []string
			for _, text := range calendars {
				args, asked = append(args, text+" "+zone), append(asked, text+" "+zone)
			}
			cmd := exec.Command("systemd-analyze", args...)
			cmd.Env = []string{"TZ=UTC"}
			out, err := cmd.CombinedOutput()
			answers := strings.Split(string(out), "\n\n")
			if err != nil || len(answers) != len(asked) {
				t.Fatalf("%v\n%s", err, out)
			}
			for i, text := range asked {
				s, after, times := schedule(t, "calendar "+text), at(t, base), elapse.FindAllStringSubmatch(answers[i], -1)
				for _, m := range times {
					if after = s.Next(after).At; !after.Equal(at(t, m[1])) {
						t.Errorf("%s from %s: %v, systemd has %s", text, base, after.UTC(), m[1])
						break
					}
				}
				if len(times) == 0 || len(times) < 9 && !s.Next(after).At.IsZero() {
					t.Errorf("%s from %s: systemd has only\n%s", text, base, answers[i])
				}
			}
		}
	}
}
