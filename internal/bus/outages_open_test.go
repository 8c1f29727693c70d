package bus_test

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// wantOpen compares OpenOutages with what the whole log says.
func wantOpen(t *testing.T, b *bus.Bus, count int) {
	t.Helper()
	want, err := b.LastOutages(within(t))
	must(t, err)
	maps.DeleteFunc(want, func(_ events.Check, c bus.Committed) bool { return c.Event != events.Opened })
	if got, err := b.OpenOutages(within(t)); err != nil || len(got) != count || !reflect.DeepEqual(got, want) {
		t.Errorf("%v; %d outages are open, want %d:\n%+v\nwant\n%+v", err, len(got), count, got, want)
	}
}

func TestOpenOutagesAreNeverOld(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 1)
	node, command := c.Bus(0), c.Client(t)
	sub, err := node.AnswerStates(nil)
	must(t, err)
	defer sub.Stop()
	both := func(count int) {
		t.Helper()
		wantOpen(t, command, count)
		wantOpen(t, node, count)
	}
	both(0)
	www, db := opened(check("www.example.com"), "n0"), opened(check("db.example.com"), "n0")
	seq := propose(t, node, www, 0)
	propose(t, node, db, 0)
	both(2)
	seq = propose(t, node, closed(www), seq)
	both(1)
	if last, err := command.OpenOrJustEnded(within(t)); err != nil || len(last) != 2 || last[www.Check].Event != events.Closed {
		t.Errorf("with the ends: %v; %+v", err, last)
	}
	www.Outage = events.OutageID(www.Check, "another round")
	www.ID = events.EventID(www.Outage, events.Opened)
	propose(t, node, www, seq)
	both(2)

	reads := requestsDuring(t, node, events.JetStreamAPI+"DIRECT.GET.>", func() {
		_, err := command.OpenOutages(within(t))
		must(t, err)
	})
	if len(reads) > 2 {
		t.Errorf("one more question takes %d reads of the log", len(reads))
	}
}

func TestManyOpenOutages(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 1)
	sub, err := c.Bus(0).AnswerStates(nil)
	must(t, err)
	defer sub.Stop()
	const many = 300 // more than a part of an answer has
	for i := range many {
		propose(t, c.Bus(0), opened(check(fmt.Sprint("www", i)), "n0"), 0)
	}
	wantOpen(t, c.Client(t), many)
}

// In a flood, the log loses the events of an alert an hour after its end.
func TestAnEndThatTheLogHasLost(t *testing.T) {
	nothing := func(*bus.Bus) {}
	anHour := func(*bus.Bus) { time.Sleep(time.Hour) }
	for name, c := range map[string]struct{ first, meanwhile func(*bus.Bus) }{
		"nobody has asked":       {nothing, anHour},
		"the node was suspended": {bus.NeverReadAhead, anHour},
		"the node was cut off":   {nothing, bus.Reconnected},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				b := faketime.Member(t).Bus(0)
				c.first(b)
				www := opened(check("www.example.com"), "n0")
				seq := propose(t, b, www, 0)
				propose(t, b, opened(check("db.example.com"), "n0"), 0)
				wantOpen(t, b, 2)
				end := propose(t, b, closed(www), seq)
				c.meanwhile(b)
				log, err := b.JetStream().Stream(t.Context(), events.StreamOutages)
				must(t, err)
				must(t, errors.Join(log.DeleteMsg(t.Context(), seq), log.DeleteMsg(t.Context(), end)))
				wantOpen(t, b, 1)
			})
		})
	}
}

func TestEndsAreForgotten(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		wantLast := func(count int) {
			t.Helper()
			if last, err := b.OpenOrJustEnded(within(t)); err != nil || len(last) != count {
				t.Errorf("%v; want %d events: %+v", err, count, last)
			}
		}
		www := opened(check("www.example.com"), "n0")
		propose(t, b, closed(www), propose(t, b, www, 0))
		wantLast(1)
		time.Sleep(16 * time.Minute)
		wantLast(0)
		propose(t, b, opened(check("db.example.com"), "n0"), 0)
		wantLast(1)
		if kept := bus.KeptOpenings(b); kept != 1 {
			t.Errorf("the node remembers %d events", kept)
		}
	})
}

// A node of format 9 takes the request for one about the checks. Its answer doesn't mean that nothing is open.
func TestOpenOutagesWithoutAnAnswer(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 1)
	node, command := c.Bus(0), c.Client(t)
	propose(t, node, opened(check("www.example.com"), "n0"), 0)
	wantOpen(t, command, 1)
	sub, err := node.Conn().Subscribe(events.SubjectStates, func(m *nats.Msg) { _ = m.Respond([]byte(`{"node":"n0"}`)) })
	must(t, err)
	defer sub.Unsubscribe()
	wantOpen(t, command, 1)
}

func TestLastOutagesSince(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	end := func(host string) bus.Committed {
		o := opened(check(host), "n0")
		propose(t, b, closed(o), propose(t, b, o, 0))
		last, err := b.LastOutage(within(t), o.Check)
		must(t, err)
		return last
	}
	open := opened(check("open.example.com"), "n0")
	propose(t, b, open, 0)
	end("old.example.com")
	recent := end("recent.example.com")
	got, err := b.LastOutagesSince(within(t), recent.Stored)
	if err != nil || len(got) != 2 || got[open.Check].Event != events.Opened || got[recent.Check].Event != events.Closed {
		t.Errorf("%v; %+v", err, got)
	}
}
