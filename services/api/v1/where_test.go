package v1

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// diagnose stores where the outage of db1/ssh breaks.
func (s *stage) diagnose() {
	c, now := events.Check{Host: "db1", Test: "ssh"}, time.Now()
	s.must(store.NewDiagnoses(s.bus).Put(s.t.Context(), cause.Diagnosis{
		Check: c, Outage: "db1-ssh", Time: now, Where: &events.Where{Kind: events.WhereHost, Text: "Nothing answers."},
		Traces: []events.Trace{{V: events.Version, Node: "a", Check: c, Time: now, Address: netip.MustParseAddr("192.0.2.7"), Hops: []events.Hop{{}}, End: events.TraceSilent}},
	}, 0, time.Hour))
}

func TestOutagesSayWhere(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		began := time.Now().AddDate(0, 0, -30)
		s.open("db1/ssh", began)
		s.diagnose()
		const where = `"where":{"kind":"host","text":"Nothing answers."}`
		until := func(target string, parts ...string) { // After a stall, a reply lacks the diagnosis.
			testkit.Eventually(t, target+" has "+strings.Join(parts, " and "), func() bool {
				body := s.expect("viewer", "GET "+target, "", 200)
				return !slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(body, p) })
			})
		}
		until("/outages", where+"}")
		until("/status", where)
		until("/outages/db1-ssh", `"state":"open"`, where+`,"traces":[{`)
		s.expect("viewer", "GET /outages/nope", "", 404, "no such outage")
		_, err := s.bus.Propose(t.Context(), events.Outage{
			ID: "db1-ssh-removed", Outage: "db1-ssh", Event: events.Removed, Host: "db1", Test: "ssh", Time: time.Now(), Opened: began, Agree: 2,
		}, 1)
		s.must(err)
		until("/outages/db1-ssh", `"state":"removed"`, `"node":"b"`, where)
	})
}
