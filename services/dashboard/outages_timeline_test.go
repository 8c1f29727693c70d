package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Outages of the same fifteen minutes add up to fifteen minutes. The timeline has only those that the filter selects.
func TestTimelineOfFilteredOutages(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, began := newStage(t, Options{}), time.Now().Add(-time.Hour)
		for _, host := range []string{"api1", "api2", "api3", "db1"} {
			o := opening(events.Check{Host: host, Test: "web"}, nasty)
			o.Time = began
			o.Opened = began
			_, err := s.bus.Propose(t.Context(), o, 0)
			must(t, err)
			s.storeDelivery(o, events.Sent, "250 OK")
			s.end(o, began.Add(15*time.Minute))
			_, err = s.bus.Do(t.Context(), events.Order{Kind: events.OrderComment, By: "ann", Check: &o.Check, Because: "about " + host}, nil)
			must(t, err)
		}
		body := s.until("/outages?pattern=api*", "3 outages, 15 min in all", "ann commented on api2/web: about api2", "Copy as text")
		if strings.Contains(body, "db1") || strings.Contains(body, "<script>") || strings.Count(body, `data-kind="sent"`) != 1 {
			t.Errorf("want no other host, no script, and one line of notifications:\n%s", body)
		}
		if strings.Contains(s.until("/outages", "4 outages")+s.until("/outages?state=ended", "4 outages", "state=ended#timeline"), "Copy as text") {
			t.Error("the list reads all notifications, although nobody has asked for the timeline")
		}
	})
}
