package bus_test

import (
	"errors"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An operator acknowledges an outage, and creates and removes a silence. A member does that for them, in the operator's name. A
// member does the same itself.
func TestOrders(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	c := check("www.example.com")
	ack := events.Order{By: "somebody-else", Kind: events.OrderAcknowledge, Check: &c, Because: "on it"}
	if _, err := operator.Do(within(t), ack, nil); !errors.Is(err, bus.ErrNotFound) {
		t.Errorf("acknowledged what is not down: %v", err)
	}
	o := opened(c, "a")
	propose(t, member, o, 0)
	for step, b := range []*bus.Bus{operator, member} {
		done, err := b.Do(within(t), ack, nil)
		must(t, err)
		want := []string{"ann", "somebody-else"}[step]
		if r := done.Remark; r == nil || r.By != want || r.Step != step+1 || r.Outage != o.Outage || r.Reason != "on it" {
			t.Errorf("acknowledged by %s: %+v", want, r)
		}
	}
	var remarks []events.Remark
	must(t, operator.RemarksOf(within(t), c, time.Time{}, func(r events.Remark) error { remarks = append(remarks, r); return nil }))
	if len(remarks) != 2 || remarks[0].By != "ann" {
		t.Errorf("remarks: %+v", remarks)
	}

	undo := events.Order{Kind: events.OrderUnacknowledge, Check: &c, Because: "back to you"}
	done, err := operator.Do(within(t), undo, nil)
	must(t, err)
	if r := done.Remark; r == nil || r.Kind != events.Unacknowledged || r.By != "ann" || r.Step != 2 || r.Outage != o.Outage {
		t.Errorf("undone by ann: %+v", r)
	}
	if _, err := operator.Do(within(t), undo, nil); !errors.Is(err, bus.ErrNotFound) {
		t.Errorf("undone twice: %v", err)
	}

	done, err = operator.Do(within(t), events.Order{Kind: events.OrderSilence, Pattern: "www.*", For: events.Millis(time.Hour), Because: "new firewall"}, nil)
	must(t, err)
	if s := done.Silence; s == nil || s.By != "ann" || !events.Groups(nil).Silenced(s, c, time.Now()) {
		t.Fatalf("silence: %+v", s)
	}
	lift := events.Order{Kind: events.OrderLift, Silence: done.Silence.ID}
	done, err = operator.Do(within(t), lift, nil)
	must(t, err)
	if events.Groups(nil).Silenced(done.Silence, c, time.Now()) {
		t.Errorf("still silent: %+v", done.Silence)
	}
	all, err := operator.Silences(within(t))
	must(t, err)
	if len(all) != 1 || events.Groups(nil).Silenced(&all[0], c, time.Now()) || all[0].Because != "new firewall" {
		t.Errorf("silences: %+v", all)
	}
	if _, err := operator.Do(within(t), lift, nil); !errors.Is(err, bus.ErrNotFound) {
		t.Errorf("lifted twice: %v", err)
	}
}

// The caller gets each node's result as it arrives, and only the results of this check run.
func TestTry(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	c := check("www.example.com")
	must(t, member.PutContribution(within(t), contribution("a", c.Host)))
	sub, err := bus.Subscribe(member, events.AllConfirm, func(q events.Confirmation) {
		for _, n := range q.Nodes {
			for _, id := range []string{"another", q.ID} {
				r := result(n, c, events.ConfirmedID(id, n))
				r.Confirms = id
				must(t, member.Publish(&r))
			}
		}
	})
	must(t, err)
	defer sub.Stop()
	for _, b := range []*bus.Bus{operator, member} {
		heard := map[string]int{}
		_, err := b.Do(within(t), events.Order{By: "ann", Kind: events.OrderTry, Check: &c, Nodes: []string{"a", "b"}}, func(r events.Result) { heard[r.Node]++ })
		must(t, err)
		if len(heard) != 2 || heard["a"] != 1 || heard["b"] != 1 {
			t.Errorf("heard %v", heard)
		}
	}
	other := check("other.example.com")
	if _, err := operator.Do(within(t), events.Order{Kind: events.OrderTry, Check: &other, Nodes: []string{"a"}}, nil); !errors.Is(err, bus.ErrNotFound) {
		t.Errorf("tried what is not configured: %v", err)
	}
}

// Each round and summary is stored once, however many arbiters write it, and can be read by check.
func TestPast(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	c, now := check("www.example.com"), time.Now().UTC()
	hour := now.Truncate(time.Hour).Add(-time.Hour)
	for _, by := range []string{"a", "b"} {
		must(t, member.PutRound(within(t), events.Round{
			ID: "r1", Check: c, Verdict: events.Dismissed, Started: now, Ended: now, Agree: 2, Able: 3, Reason: "only a failed", By: by,
		}))
		for _, p := range events.Periods {
			s := events.Summary{Period: p, Check: c, From: hour.Truncate(p.Length()), Up: events.Millis(time.Hour), By: by}
			must(t, member.PutSummaries(within(t), events.Summaries{Period: p, Part: events.SummaryPart(c), From: s.From, Checks: []events.Summary{s}}))
		}
	}
	var rounds []events.Round
	must(t, operator.RoundsOf(within(t), c, time.Time{}, func(r events.Round) error { rounds = append(rounds, r); return nil }))
	if len(rounds) != 1 || rounds[0].By != "a" {
		t.Errorf("rounds: %+v", rounds)
	}
	var hours []events.Summary
	must(t, operator.SummariesOf(within(t), c, events.Hour, time.Time{}, func(s events.Summary) error { hours = append(hours, s); return nil }))
	if len(hours) != 1 || !hours[0].From.Equal(hour) || hours[0].Up != events.Millis(time.Hour) || hours[0].By != "a" {
		t.Errorf("hours: %+v", hours)
	}
}
