package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A check's page has the details of each node, as text, and says if the failing nodes used another address.
func TestDetailsOfEachNode(t *testing.T) {
	t.Parallel()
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
}
