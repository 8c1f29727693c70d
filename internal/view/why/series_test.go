package why_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The outage begins at 03:00, a minute after one that has lasted for ten.
func TestDelaysAddUp(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		remarks []events.Remark
		want    string
	}{
		{"the time", nil, "after 1 h: due 03:50"},
		{"the reason", nil, "delays include 10 min of the outages just before it"},
		{"while it flaps", []events.Remark{suppressed(events.ByFlapping, "flapping")}, "after 1 h: due 03:50"},
		{"after an acknowledgement", []events.Remark{{Outage: "o0", Kind: events.Acknowledged, Step: 1}}, "after 1 h: due 04:00"},
		{"who has acknowledged", []events.Remark{{Outage: "o0", Kind: events.Acknowledged, Step: 1, By: "ann"}}, "it counts alone, because ann acknowledged"},
		{"what has failed", []events.Remark{suppressed(events.ByFlapping, "flapping")}, "FLAPPING did not reach bob@example.com (550 no user)"},
	} {
		e := with(declared(), events.Recipient{Address: "boss@example.com", After: events.Millis(time.Hour)})
		e.Earlier = []events.Outage{{Check: e.Check, Outage: "o0", Event: events.Closed, Opened: at(-660), Time: at(-60)}}
		e.Deliveries = append(e.Deliveries, events.Delivery{
			Outage: "o0", Remark: events.RemarkID("o0", events.Flapping, 1), Event: events.Opened, Recipient: "bob@example.com",
			Outcome: events.Failed, Answer: "550 no user", Time: at(-600),
		})
		e.Remarks = c.remarks
		if got := fmt.Sprint(explain(e).Gates); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %q", c.name, got, c.want)
		}
	}
}
