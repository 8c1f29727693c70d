package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/desk/editor"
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

func TestTheFormSaysThatATryTookARetry(t *testing.T) {
	retried := events.Result{Node: "fra", Status: events.OK, FailedTries: 1, FailedOutput: "FAIL status 502"}
	e := editData{Tried: &editor.Tried{Results: []events.Result{retried}}}
	if got := e.Worst(); got != "It took a retry, after: status 502" {
		t.Errorf("the form says %q", got)
	}
	e.Tried.Results = append(e.Tried.Results, events.Result{Node: "nyc", Status: events.Fail, Output: "FAIL refused"})
	if got := e.Worst(); got != "refused" {
		t.Errorf("beside a node that fails, the form says %q", got)
	}
}
