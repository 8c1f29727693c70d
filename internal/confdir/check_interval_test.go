package confdir

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestDomainsAreCheckedTwiceADay(t *testing.T) {
	for _, c := range []struct {
		test, file string
		want       time.Duration
	}{
		{"domain", "", 12 * time.Hour},
		{"expiry", "plugin: domain", 12 * time.Hour},
		{"domain", "interval: 1h", time.Hour},
		{"domain", "plugin: dns", events.DefaultInterval},
	} {
		d, problems := parseCheck("f", []byte(c.file), events.Check{Host: "example.com", Test: c.test}, Defaults{}, time.Time{})
		if len(problems) > 0 || d.Interval.Duration() != c.want {
			t.Errorf("%s with %q: %v, %v; want %v", c.test, c.file, d.Interval.Duration(), problems, c.want)
		}
	}
}
