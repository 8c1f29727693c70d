package dashboard

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestPagesSayUntilWhenAnOutageWaits(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.configure(shop)
		o := s.open(shop, "FAIL HTTP 502 Bad Gateway")
		must(t, s.bus.PutRemark(t.Context(), events.Remark{
			ID: events.RemarkID(o.Outage, events.Suppressed, 1), Outage: o.Outage, Check: shop, Kind: events.Suppressed, Step: 1,
			Event: events.Opened, Cause: events.ByFor, Until: o.Opened.Add(time.Hour), Time: o.Opened, By: "fra",
		}))
		for _, path := range []string{"/", "/outage/" + o.Outage, "/check/" + shop.String()} {
			s.until(path, "Waits until")
		}
		must(t, s.bus.PutRemark(t.Context(), events.Remark{
			ID: events.RemarkID(o.Outage, events.Acknowledged, 1), Outage: o.Outage, Check: shop, Kind: events.Acknowledged, Step: 1,
			Time: o.Opened.Add(time.Second), By: "root",
		}))
		for _, path := range []string{"/notices", "/outage/" + o.Outage} {
			s.until(path, "root acknowledged it while it waited")
		}
	})
}
