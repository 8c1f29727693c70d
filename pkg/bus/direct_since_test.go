package bus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/backdate"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAMessageFrom1970HidesNoOther(t *testing.T) {
	t.Parallel()
	now := time.Now()
	openedAt := func(host string, stored time.Time) backdate.Message {
		o := opened(check(host), "a")
		data, err := events.Encode(&o)
		must(t, err)
		return backdate.Message{Subject: o.Subject(), Data: data, Stored: stored}
	}
	old, before := openedAt("old", now.Add(-48*time.Hour)), openedAt("before", now.Add(-time.Hour))
	wrong, later := openedAt("wrong", backdate.Epoch), openedAt("later", now)
	for name, c := range map[string]struct {
		log       []backdate.Message
		removed   uint64
		inCluster bool
		want      []string
	}{
		"at the end":    {log: []backdate.Message{before, wrong}, want: []string{"before", "wrong"}},
		"in the middle": {log: []backdate.Message{old, before, wrong, later, later}, want: []string{"before", "wrong", "later", "later"}},
		"before a gap":  {log: []backdate.Message{old, before, wrong, later, later}, removed: 4, want: []string{"before", "wrong", "later"}},
		"in a cluster":  {log: []backdate.Message{before, wrong, later}, inCluster: true, want: []string{"before", "wrong", "later"}},
	} {
		t.Run(name, func(t *testing.T) {
			b, ctx, since := bustest.New(t, 1).Bus(0), within(t), now.Add(-24*time.Hour)
			must(t, backdate.Replace(ctx, b.JetStream(), events.StreamOutages, c.log...))
			if c.removed > 0 {
				must(t, bus.RawOf(b).Delete(ctx, events.StreamOutages, c.removed))
			}
			if c.inCluster {
				b = bus.AsInCluster(b)
			}
			var got []string
			add := func(o bus.Committed) error { got = append(got, o.Host); return nil }
			must(t, b.Outages(ctx, since, add))
			must(t, b.OutagesOf(ctx, check("before"), since, add))
			if want := append(c.want, "before"); !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

// What a mailer reads before a notification, and every minute, takes one request.
func TestAMemberDoesNotCheckTheSearchBeforeANotification(t *testing.T) {
	t.Parallel()
	b, ctx := bus.AsInCluster(bustest.New(t, 1).Bus(0)), within(t)
	ignore := func(events.Remark) error { return nil }
	must(t, b.RemarksOf(ctx, check("web"), time.Now().Add(-24*time.Hour), ignore))
	must(t, b.Remarks(ctx, time.Now().Add(-90*time.Second), ignore))
	if n := bus.DirectReads(b); n != 2 {
		t.Errorf("two reads took %d requests", n)
	}
}
