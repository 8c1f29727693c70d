package bus_test

import (
	"errors"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Who was notified of an outage can acknowledge it, and nothing else: no other outage of the same check, none that has ended, and none
// whose acknowledgement somebody has undone since.
func TestAnswer(t *testing.T) {
	t.Parallel()
	ctx, b, c := within(t), bustest.New(t, 1).Bus(0), check("a.example.com")
	o := opened(c, "n0")
	answer := func(who string, at time.Time) (bus.Answered, error) {
		return b.Answer(ctx, bus.Answer{Outage: o.Outage, By: who, Because: "on my way", Time: at})
	}
	if _, err := answer("ann@example.com", time.Now()); !errors.Is(err, bus.ErrNotFound) {
		t.Errorf("no outage: got %v", err)
	}
	seq, err := b.Propose(ctx, o, 0)
	must(t, err)
	first := time.Now()
	for _, who := range []string{"ann@example.com", "ntfy/bob"} { // The first one counts.
		got, err := answer(who, time.Now())
		if err != nil || got.By == nil || got.By.By != "ann@example.com" || got.By.Reason != "on my way" || got.By.Outage != o.Outage {
			t.Fatalf("%s: got %+v, %v", who, got.By, err)
		}
	}
	_, err = b.Do(ctx, events.Order{By: "eve", Kind: events.OrderUnacknowledge, Check: &c}, nil)
	must(t, err)
	if got, err := answer("ann@example.com", first); !errors.Is(err, bus.ErrNotFound) || got.By != nil {
		t.Errorf("an answer from before that was undone: got %+v, %v", got.By, err)
	}
	got, err := answer("ntfy/bob", time.Now().Add(time.Second))
	if err != nil || got.By.By != "ntfy/bob" {
		t.Errorf("a new answer: got %+v, %v", got.By, err)
	}

	_, err = b.Propose(ctx, closed(o), seq)
	must(t, err)
	if got, err := b.FindOutage(ctx, o.Outage); err != nil || got.Event != events.Closed || got.By == nil {
		t.Errorf("after the end: got %+v, %v", got, err)
	}
	if _, err := answer("ann@example.com", time.Now()); !errors.Is(err, bus.ErrNotFound) {
		t.Errorf("after the end: got %v", err)
	}
}

// A later answer moves the end of an acknowledgement or takes it away. An old one that a service repeats changes nothing.
func TestAnswerForSomeTime(t *testing.T) {
	t.Parallel()
	ctx, b, c := within(t), bustest.New(t, 1).Bus(0), check("a.example.com")
	o := opened(c, "n0")
	_, err := b.Propose(ctx, o, 0)
	must(t, err)
	before, later := time.Now().Add(-time.Minute), time.Now().Add(time.Minute)
	for _, step := range []struct {
		name         string
		at           time.Time
		length, want time.Duration
	}{
		{"remind me", later, time.Hour, time.Hour},
		{"an old answer", before, 0, time.Hour},
		{"remind me later", later, 2 * time.Hour, 2 * time.Hour},
		{"acknowledge", later, 0, 0},
		{"what is acknowledged for good stays so", later, time.Hour, 0},
	} {
		_, err := b.Answer(ctx, bus.Answer{Outage: o.Outage, By: "ann@example.com", Time: step.at, For: step.length})
		must(t, err)
		is, err := b.FindOutage(ctx, o.Outage)
		must(t, err)
		if is.By == nil || max(is.By.Ends.Sub(is.By.Time), 0) != step.want {
			t.Fatalf("%s: got %+v, want it to last %v", step.name, is.By, step.want)
		}
	}
	if _, err := b.Do(ctx, events.Order{By: "ann", Kind: events.OrderRemind, Check: &c}, nil); err == nil {
		t.Error("an order to remind, without a time, was carried out")
	}
}

// A clock that was a year ahead has dated the outage, and the undoing of its acknowledgement. It can be acknowledged all the same.
func TestAnswerAfterAFastClock(t *testing.T) {
	t.Parallel()
	ctx, b, c := within(t), bustest.New(t, 1).Bus(0), check("a.example.com")
	o, nextYear := opened(c, "n0"), time.Now().AddDate(1, 0, 0)
	o.Opened, o.Time = nextYear, nextYear
	_, err := b.Propose(ctx, o, 0)
	must(t, err)
	for _, kind := range []events.RemarkKind{events.Acknowledged, events.Unacknowledged} {
		must(t, b.PutRemark(ctx, events.Remark{
			ID: events.RemarkID(o.Outage, kind, 1), Outage: o.Outage, Check: c, Kind: kind, Step: 1, Time: nextYear, By: "eve",
		}))
	}
	_, err = b.Answer(ctx, bus.Answer{Outage: o.Outage, By: "ann", Time: time.Now()})
	must(t, err)
	if got, err := b.FindOutage(ctx, o.Outage); err != nil || got.By == nil || got.By.By != "ann" {
		t.Errorf("got %+v, %v", got.By, err)
	}
}
