package bus_test

import (
	"errors"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// People can acknowledge the outages of a check until it has been up for five minutes. An answer counts only for its own outage.
func TestAcknowledgeInASeries(t *testing.T) {
	t.Parallel()
	ctx, b, c := within(t), bustest.New(t, 1).Bus(0), check("a.example.com")
	var seq uint64
	crash := func(ago time.Duration) string {
		o := opened(c, "n0")
		o.Round = ago.String()
		o.Outage = events.OutageID(c, o.Round)
		o.ID = events.EventID(o.Outage, events.Opened)
		o.Opened = time.Now().Add(-ago)
		o.Time = o.Opened
		end := closed(o)
		end.Time = o.Opened.Add(time.Minute)
		for _, e := range []events.Outage{o, end} {
			var err error
			seq, err = b.Propose(ctx, e, seq)
			must(t, err)
		}
		return o.Outage
	}
	order := events.Order{By: "ann", Kind: events.OrderAcknowledge, Check: &c}
	old, first, second := crash(20*time.Minute), crash(10*time.Minute), crash(7*time.Minute)
	if _, err := b.Do(ctx, order, nil); !errors.Is(err, bus.ErrNotFound) {
		t.Errorf("an order after six minutes up: %v", err)
	}
	if _, err := b.FindOutage(ctx, first); !errors.Is(err, bus.ErrNotFound) {
		t.Errorf("an earlier outage after six minutes up: %v", err)
	}
	last := crash(2 * time.Minute)
	if _, err := b.Answer(ctx, bus.Answer{Outage: old, By: "ann", Time: time.Now()}); !errors.Is(err, bus.ErrNotFound) {
		t.Errorf("an answer to another series: %v", err)
	}
	if is, err := b.Answer(ctx, bus.Answer{Outage: first, By: "ann", Time: time.Now()}); err != nil || is.By.Outage != first {
		t.Errorf("an answer to an earlier outage: %+v, %v", is.By, err)
	}
	bundle := events.Bundle{Outages: []events.Bundled{{Outage: old, Check: c}, {Outage: second, Check: c}}}
	must(t, b.Bundles().Put(ctx, bundle))
	all, err := b.Bundles().Answer(ctx, bus.Answer{Outage: bundle.Name(), By: "ann", Time: time.Now()})
	if err != nil || len(all) != 1 || all[0].By.Outage != second {
		t.Errorf("an answer to a bundle: %+v, %v", all, err)
	}
	if is, err := b.FindOutage(ctx, last); err != nil || !is.InSeries || is.By != nil {
		t.Errorf("the latest outage: %+v, %v", is, err)
	}
	if done, err := b.Do(ctx, order, nil); err != nil || done.Remark.Outage != last {
		t.Errorf("an order in the pause: %+v, %v", done.Remark, err)
	}
	crash(time.Minute)
	order.Kind = events.OrderUnacknowledge
	_, err = b.Do(ctx, order, nil)
	must(t, err)
	for _, id := range []string{first, second, last} {
		if is, err := b.FindOutage(ctx, id); err != nil || is.By != nil {
			t.Errorf("after undoing it during a later outage: %+v, %v", is.By, err)
		}
	}
}
