package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAFailedTryIsShownAfterLaterRuns(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		c := events.Check{Host: "www.example.com", Test: "http"}
		s.configure(c)
		s.until("/", c.Host)
		must(t, s.bus.Publish(&events.Result{
			ID: "1", Node: "fra", Site: "fra", Check: c, Status: events.OK, Started: time.Now(), FailedTries: 1, FailedOutput: "FAIL status 502",
		}))
		time.Sleep(6 * time.Minute) // By then, no gate of why looks at that result.
		must(t, s.bus.Publish(&events.Result{ID: "2", Node: "fra", Site: "fra", Check: c, Status: events.OK, Started: time.Now()}))
		for _, page := range []string{"/check/", "/why/"} {
			if !strings.Contains(s.until(page+c.String(), "1 of 3 tries failed"), "status 502</code> (the retry worked)") {
				t.Errorf("%s doesn't say why the try failed", page)
			}
		}
	})
}
