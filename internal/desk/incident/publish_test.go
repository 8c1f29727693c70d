package incident

import (
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Several nodes publish at once, and one of them has the page's file from before an edit. The incident is stored once, ends once, and is
// still there for a node that starts later.
func TestNodesPublishOneRecord(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, c, now := faketime.Member(t).Bus(0), events.Check{Host: "www1", Test: "https"}, time.Now().Truncate(time.Second)
		configure := func(pattern string) events.Catalog {
			t.Helper()
			page := events.StatusPage{Name: "shop", Title: "Shop", Edited: now, Components: []events.Component{{Name: "Web", Checks: []string{pattern}}}}
			if err := b.PutContribution(t.Context(), events.Contribution{Node: "tokyo", Time: now, Pages: []events.StatusPage{page}}); err != nil {
				t.Fatal(err)
			}
			cat, err := b.Catalog(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return cat
		}
		clock := func() time.Time { return now }
		desks := []*Desk{NewDesk(b, clock), NewDesk(b, clock), NewDesk(b, clock)}
		publish := func(cats ...events.Catalog) {
			var all sync.WaitGroup
			for i, cat := range cats {
				all.Go(func() {
					f, err := desks[i].Logs(t.Context(), cat)
					if err == nil {
						err = desks[i].Publish(t.Context(), &f)
					}
					if err != nil {
						t.Error(err)
					}
				})
			}
			all.Wait()
			now = now.Add(time.Minute)
		}
		before := configure("www1")
		publish(before, before, before)
		opened := events.Outage{
			V: 1, ID: "a1-opened", Outage: "a1", Event: events.Opened, Check: c, Time: now, Opened: now, Agree: 1, Able: 1, Round: "a1", Reason: "down", By: "tokyo",
			Votes: []events.NodeVote{{Node: "tokyo", Site: "tokyo", Vote: events.Down, Status: events.Fail, Time: now}},
		}
		if _, err := b.Propose(t.Context(), opened, 0); err != nil {
			t.Fatal(err)
		}
		alert := opened // The pattern matches it, but customers see no alerts.
		alert.ID, alert.Outage, alert.Test, alert.ReportedBy, alert.Alert = "a2-opened", "a2", "disk-1", "prometheus", &events.Alert{Title: "Disk"}
		if _, err := b.Propose(t.Context(), alert, 0); err != nil {
			t.Fatal(err)
		}
		if f, err := NewDesk(b, clock).Logs(t.Context(), before); err != nil || len(f.Outages) != 1 {
			t.Errorf("outages: %+v (%v)", f.Outages, err)
		}
		publish(before, before, before)
		after := configure("www2")
		publish(after, after)
		publish(after, after)
		publish(before)
		f, err := NewDesk(b, clock).Logs(t.Context(), after)
		if all := customer.Incidents(f.Pages(), true); err != nil || len(all) != 1 || all[0].Ending != customer.Closed || len(all[0].Entries) != 2 {
			t.Errorf("incidents: %+v (%v)", all, err)
		}
	})
}

// A node has read the beginning of an outage, but its copy of the log lacks the end. The outage was too short for an incident. So the node
// waits for its copy, reads it again, and stores no incident.
func TestANodeThatLagsStoresNoIncident(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		ctx, b := t.Context(), faketime.Member(t).Bus(0)
		page := events.StatusPage{
			Name: "shop", Title: "Shop", Edited: time.Now(), After: events.Millis(time.Minute), Components: []events.Component{{Name: "Web", Checks: []string{"www1"}}},
		}
		must(b.PutContribution(ctx, events.Contribution{Node: "tokyo", Time: time.Now(), Pages: []events.StatusPage{page}}))
		cat, err := b.Catalog(ctx)
		must(err)
		d := NewDesk(b, time.Now)
		f, err := d.Logs(ctx, cat)
		must(err)
		must(d.Publish(ctx, &f))

		time.Sleep(time.Minute)
		now := time.Now()
		o := events.Outage{
			V: 1, ID: "a1-opened", Outage: "a1", Event: events.Opened, Host: "www1", Test: "https", Time: now, Opened: now,
			Agree: 1, Able: 1, Round: "a1", Reason: "down", By: "tokyo",
			Votes: []events.NodeVote{{Node: "tokyo", Site: "tokyo", Vote: events.Down, Status: events.Fail, Time: now}},
		}
		seq, err := b.Propose(ctx, o, 0)
		must(err)
		time.Sleep(2 * time.Minute)
		f, err = d.Logs(ctx, cat)
		must(err)
		if due := customer.Incidents(f.Advanced().Pages(), true); len(due) != 1 {
			t.Fatalf("without the end, the incidents are %+v", due)
		}

		o.ID, o.Event, o.Time = "a1-closed", events.Closed, now.Add(10*time.Second)
		o.Votes = []events.NodeVote{{Node: "tokyo", Site: "tokyo", Vote: events.Up, Status: events.OK, Time: o.Time}}
		_, err = b.Propose(ctx, o, seq)
		must(err)
		const lag = 3*time.Second - time.Millisecond // The desk looks again after 3 s.
		faketime.Lag(t, b, events.StreamOutages, lag)
		began := time.Now()
		must(d.Publish(ctx, &f))
		if took := time.Since(began); took != 3*time.Second {
			t.Errorf("the desk returned after %v, with a lag of %v", took, lag)
		}
		stored, err := NewDesk(b, time.Now).Logs(ctx, cat)
		must(err)
		if all := customer.Incidents(stored.Pages(), true); len(all) > 0 {
			t.Errorf("customers see %+v", all)
		}
	})
}
