package arbiter

import (
	"net/netip"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhereItBreaksIsStored(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		cl := faketime.Member(t)
		l, b := newLab(t, cl, 2), cl.Bus(0)
		check, _ := court(t, l, "where.example.com", 2)
		address := netip.MustParseAddr("192.0.2.7")
		for _, p := range l.probers {
			p.probe.Store(&events.Probe{Address: address, Port: 22, Failed: events.PhaseConnect, Fault: events.FaultRefused})
		}
		l.all(check, events.Fail)
		opened := wantEvents(t, b, check, events.Opened)[0]
		if opened.Where == nil || opened.Where.Kind != events.WherePort {
			t.Errorf("the event says %+v", opened.Where)
		}
		testkit.Eventually(t, "the trace is stored", func() bool {
			_ = b.Publish(&events.Trace{Node: "p1", Check: check, Time: time.Now(), Address: address, Port: 22, End: events.TraceRefused})
			d, _, _ := store.NewDiagnoses(b).Get(t.Context(), check, opened.Outage.Outage)
			return len(d.Traces) == 1 && d.Where != nil
		})
	})
}
