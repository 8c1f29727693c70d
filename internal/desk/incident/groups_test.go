package incident

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A host was down, and has left its group before the group got a page.
func TestANewPageHasTheOutageOfAFormerHost(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, began := faketime.Member(t).Bus(0), time.Now()
		opened := events.Outage{
			V: 1, ID: "a1-opened", Outage: "a1", Event: events.Opened, Host: "old", Test: "https", Time: began, Opened: began, Agree: 1, Able: 1,
			Round: "a1", Reason: "down", By: "tokyo", Votes: []events.NodeVote{{Node: "tokyo", Site: "tokyo", Vote: events.Down, Status: events.Fail, Time: began}},
		}
		if _, err := b.Propose(t.Context(), opened, 0); err != nil {
			t.Fatal(err)
		}
		cat := events.Catalog{
			Groups: events.Groups{"acme": {"new": true}},
			Pages:  []events.StatusPage{{Name: "acme", Components: []events.Component{{Name: "Web", Checks: []string{"@acme"}}}}},
		}
		err := store.Memberships(b).Update(t.Context(), func(h membership.History) (membership.History, bool, error) {
			h, _ = h.With(events.Groups{"acme": {"old": true}}, began)
			h, _ = h.With(cat.Groups, began.Add(time.Hour))
			return h, true, nil
		})
		if err != nil {
			t.Fatal(err)
		}
		f, err := NewDesk(b, func() time.Time { return began.Add(2 * time.Hour) }).Logs(t.Context(), cat)
		if all := customer.Incidents(f.Pages(), true); err != nil || len(all) != 1 || all[0].Ending != customer.Closed {
			t.Errorf("incidents: %+v (%v)", all, err)
		}
	})
}
