package trouble_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// Operators are notified once of a certificate that keeps failing, again of each newer problem, and when all is well.
func TestCertificatesAreReported(t *testing.T) {
	w := newWorld(t, 3)
	there(w)
	failing := func(all ...events.Problem) { w.all(trouble.Uncertified{Problems: all}) }
	first := events.Problem{Text: "a.test has no certificate"}
	failing(first)
	w.pass(6 * time.Minute)
	failing()
	w.pass(time.Hour)
	w.wantLog()
	failing(first)
	w.pass(24 * time.Hour)
	w.wantLog("began certificate")
	failing(first, events.Problem{Text: "b.test expires soon", Since: w.log[0].Time.Add(time.Hour)})
	w.pass(24 * time.Hour)
	w.wantLog("began certificate", "grew certificate")
	if got := w.log[1].Reason; !strings.Contains(got, "2 problems; the newest: b.test") {
		t.Errorf("said %q", got)
	}
	failing()
	w.pass(time.Hour)
	w.wantLog("began certificate", "grew certificate", "ended certificate")
}

func TestRepeatedReportDoesNotPutOffACertificatesTrouble(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	for range 3 {
		w.all(trouble.Uncertified{Problems: []events.Problem{{Text: "a.test has no certificate"}}})
		w.pass(trouble.DefaultRules().Again / 2)
	}
	w.wantLog("began certificate")
}

func TestRefusedSendersAreReported(t *testing.T) {
	w := newWorld(t, 3)
	there(w)
	refused := func(all ...events.Problem) {
		w.all(trouble.RefusedSenders{Problems: all})
		w.pass(2 * time.Minute)
	}
	first := events.Problem{Text: "inbound.d/a still uses a former key"}
	refused(first)
	refused(first)
	w.wantLog("began sender")
	refused(first, events.Problem{Text: "inbound.d/b, too", Since: w.log[0].Time.Add(time.Minute)})
	refused()
	w.wantLog("began sender", "grew sender", "ended sender")
}
