package incident

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/customer"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A host that is down is taken out of its group. Its incident stays, and is resolved at the same time on all nodes, also after a restart.
func TestIncidentOutlivesItsHostInTheGroup(t *testing.T) {
	t.Parallel()
	b, c, now := bustest.New(t, 1).Bus(0), events.Check{Host: "www1", Test: "https"}, time.Now().Truncate(time.Second)
	opened := events.Outage{
		V: 1, ID: "a1-opened", Outage: "a1", Event: events.Opened, Check: c, Time: now.Add(-time.Hour), Opened: now.Add(-time.Hour), Agree: 1, Able: 1,
		Round: "a1", Reason: "down", By: "tokyo",
		Votes: []events.NodeVote{{Node: "tokyo", Site: "tokyo", Vote: events.Down, Status: events.Fail, Time: now.Add(-time.Hour)}},
	}
	if _, err := b.Propose(t.Context(), opened, 0); err != nil {
		t.Fatal(err)
	}
	in := events.Catalog{
		Checks: map[events.Check]events.Definition{c: {}}, Groups: events.Groups{"web": {"www1": true}},
		Pages: []events.StatusPage{{Name: "shop", Components: []events.Component{{Name: "Web", Checks: []string{"@web/https"}}}}},
	}
	out := in
	out.Groups = events.Groups{"web": {"www2": true}}
	read := func(d *Desk, cat events.Catalog) (customer.Facts, customer.Incident) {
		t.Helper()
		f, err := d.Logs(t.Context(), cat)
		all := customer.Incidents(f.Pages(), true)
		if err != nil || len(all) != 1 {
			t.Fatalf("incidents: %+v (%v)", all, err)
		}
		return f, all[0]
	}
	clock := func() time.Time { return now }
	d, late := NewDesk(b, clock), NewDesk(b, clock)
	_, first := read(d, in)
	if _, err := late.Logs(t.Context(), out); err != nil { // It has never seen the host in the group.
		t.Fatal(err)
	}
	f, _ := read(d, out)
	for range 2 { // The first node's time counts.
		for _, one := range f.Departed() {
			if err := store.NewIncidents(b).PutDeparture(t.Context(), one); err != nil {
				t.Fatal(err)
			}
		}
		f.Now = now.Add(-time.Minute)
	}
	for _, d := range []*Desk{d, late, NewDesk(b, clock)} {
		if f, i := read(d, out); i.ID != first.ID || !i.Ended.Equal(now) || i.Entries[0].Stage != customer.Resolved || len(f.Departed()) > 0 {
			t.Errorf("%+v; to store: %v", i, f.Departed())
		}
	}
}
