package alertdesk

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The arbiters end alerts in any order. Here the last one has ended and the first one never does, so the desk must use all its time.
func TestClosingWaitsForEachAlert(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		_, err := store.NewAlerts(b).Serve(func(_ store.AlertBatch, answer func(store.AlertReceipt)) {
			answer(store.AlertReceipt{Node: "fra", Enough: true})
		})
		if err != nil {
			t.Fatal(err)
		}
		first := alert.CheckOf(alert.Report{Action: alert.Fire, Sender: "script", Key: "1", Host: "a"})
		last := alert.CheckOf(alert.Report{Action: alert.Fire, Sender: "script", Key: "2", Host: "b"})
		now := time.Now()
		_, err = b.Propose(t.Context(), events.Outage{
			ID: events.EventID("o", events.Opened), Outage: "o", Event: events.Opened, Check: first, Time: now, Opened: now, Agree: 1, Able: 1, Round: "r", By: "fra",
			Votes: []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Time: now, Result: "r"}},
		}, 0)
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithTimeout(t.Context(), sideWait)
		defer stop()
		err = New(b, "fra", time.Now, zerolog.Nop()).close(ctx, "ann", []Closed{{Check: first}, {Check: last}}, "*", "")
		if took := time.Since(now); took < sideWait {
			t.Errorf("the desk returned %v after %v, while an alert was open", err, took)
		}
	})
}

// The command status asks an arbiter, which may hear of the end later than the nearest copy does.
func TestClosingWaitsForTheArbiter(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		open := events.DescribedCheck{
			Outage: &events.Outage{},
			Check:  alert.CheckOf(alert.Report{Action: alert.Fire, Sender: "script", Key: "1", Host: "a"}),
		}
		var asked atomic.Int32
		_, err := b.AnswerStates(func(_ events.StatesRequest, send func(*events.States, bool) error) error {
			s := events.States{Node: "fra"}
			if asked.Add(1) < 3 {
				s.Described = []events.DescribedCheck{open}
			}
			return send(&s, false)
		})
		if err != nil {
			t.Fatal(err)
		}
		if !New(b, "fra", time.Now, zerolog.Nop()).shows(t.Context(), false, open.Check) || asked.Load() != 3 {
			t.Errorf("the desk returned after %d answers; the third is the first without the alert", asked.Load())
		}
	})
}

func TestOnlyAnOperatorOfTheHostRaisesAndCloses(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		d := New(faketime.Member(t).Bus(0), "fra", time.Now, zerolog.Nop())
		for _, c := range []struct {
			who       access.Person
			forbidden bool
		}{
			{access.Person{Name: "viewer", Role: access.Viewer}, true},
			{access.Person{Name: "web", Role: access.Operator, Hosts: []string{"web*"}}, true},
			{access.Person{Name: "db", Role: access.Operator, Hosts: []string{"db*"}}, false},
		} {
			_, raising := d.Raise(t.Context(), c.who, Raising{Host: "db1", Title: "The disk is full"})
			_, closing := d.Close(t.Context(), c.who, Closing{Pattern: "db1"})
			if refusal.Is(raising, refusal.Forbidden) != c.forbidden || refusal.Is(closing, refusal.Forbidden) != c.forbidden {
				t.Errorf("%s raises: %v; closes: %v", c.who.Name, raising, closing)
			}
		}
	})
}
