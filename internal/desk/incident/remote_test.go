package incident

import (
	"context"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The node's clock is an hour ahead, so only its list has the incident.
func TestAListComesFromANodeOrFromTheLogs(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, now := faketime.Member(t).Bus(0), time.Now()
		page := events.StatusPage{
			Name: "shop", Title: "Shop", Edited: now, After: events.Millis(30 * time.Minute), Components: []events.Component{{Name: "Web", Checks: []string{"www"}}},
		}
		if err := b.PutContribution(t.Context(), events.Contribution{Node: "tokyo", Time: now, Pages: []events.StatusPage{page}}); err != nil {
			t.Fatal(err)
		}
		opened := events.Outage{
			V: 1, ID: "a1-opened", Outage: "a1", Event: events.Opened, Host: "www", Test: "https", Time: now, Opened: now, Agree: 1, Able: 1,
			Round: "a1", Reason: "down", By: "tokyo", Votes: []events.NodeVote{{Node: "tokyo", Site: "tokyo", Vote: events.Down, Status: events.Fail, Time: now}},
		}
		if _, err := b.Propose(t.Context(), opened, 0); err != nil {
			t.Fatal(err)
		}
		node := NewDesk(b, func() time.Time { return now.Add(time.Hour) })
		withoutLists := func(ctx context.Context) error {
			return desk.Remote[customer.Request, result](remote).Serve(ctx, b, func(ctx context.Context, by string, r customer.Request) (result, error) {
				return node.doFor(ctx, by, request{Request: r})
			})
		}
		for _, c := range []struct {
			who       string
			serve     func(context.Context) error
			incidents int
		}{
			{"nobody", func(context.Context) error { return nil }, 0},
			{"a node that knows no lists", withoutLists, 0},
			{"a node", node.Run, 1},
		} {
			ctx, stop := context.WithCancel(t.Context())
			ended := make(chan error)
			go func() { ended <- c.serve(ctx) }()
			time.Sleep(time.Second)
			if list, err := AskList(ctx, b, "ann", false); err != nil || list.Pages != 1 || len(list.Incidents) != c.incidents {
				t.Errorf("%s answers: %+v (%v)", c.who, list, err)
			}
			stop()
			if err := <-ended; err != nil {
				t.Fatal(err)
			}
		}
	})
}
