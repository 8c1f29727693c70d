package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A check's page has the details of each node, as text, and says if the failing nodes used another address.
func TestDetailsOfEachNode(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		c := events.Check{Host: "shop.example.com", Test: "health"}
		s.configure(c)
		page := "/check/" + c.String()
		s.until(page, "Configuration")
		report := func(node string, status events.Status, detail string) {
			now := time.Now()
			must(t, s.bus.Publish(&events.Result{
				ID: events.JobID(c, node, now), Node: node, Site: node, Check: c, Status: status, Output: string(status), Detail: detail, Started: now,
			}))
		}
		report("fra", events.Warning, "an earlier run")
		report("fra", events.Fail, "address: 192.0.2.1\nqueue is 900\n"+nasty)
		report("nyc", events.OK, "address: 192.0.2.2\nqueue is 17")
		const other = "The failing node used another address: fra reported DOWN at 192.0.2.1; nyc reported OK at 192.0.2.2."
		body := s.until(page, `<div class="lines-of">address: 192.0.2.1`+"\nqueue is 900", "</summary>address: 192.0.2.2\nqueue is 17</details>", other)
		for _, bad := range []string{"<script>alert", "an earlier run"} {
			if strings.Contains(body, bad) {
				t.Errorf("the page has %q", bad)
			}
		}
		s.until("/why/"+c.String(), other)
	})
}

// A check's page shows the settings for which its template has no words, too, and none twice.
func TestPageOfACheckHasAllSettings(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "n0", Time: time.Now(), Checks: []events.Definition{{
			Check: shop, Plugin: shop.Test, Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Minute), Agree: 2, Sites: 3, Target: 99.9, Edited: time.Now(),
		}}}))
		body := s.until("/check/"+shop.String(), "<dt>Sites</dt><dd>3</dd>", "<dt>Target</dt><dd>99.9%</dd>")
		if n := strings.Count(body, "<dt>Interval</dt>"); n != 1 {
			t.Errorf("the interval is shown %d times", n)
		}
	})
}
