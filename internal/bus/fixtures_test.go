package bus_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// eventually and lockedBuffer are short names for helpers that many tests of this package use.
var eventually = testkit.Eventually

type lockedBuffer = testkit.Log

// within returns a context that ends when a test has waited long enough.
func within(t testing.TB) context.Context {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), testrun.Patience())
	t.Cleanup(stop)
	return ctx
}

// oneTry returns a context for a request that the caller repeats. The server never answers some requests while leaders change. With
// within, the first of those would use up all the time.
func oneTry(t testing.TB) context.Context {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), 5*time.Second)
	t.Cleanup(stop)
	return ctx
}

// streamOf returns a stream of a cluster, which may be electing a leader.
func streamOf(t testing.TB, b *bus.Bus, name string) (s jetstream.Stream) {
	t.Helper()
	eventually(t, "an answer about the stream "+name, func() bool {
		var err error
		s, err = b.JetStream().Stream(oneTry(t), name)
		return err == nil
	})
	return s
}

// receive waits for the next value of a channel.
func receive[T any](t testing.TB, what string, ch <-chan T) T {
	t.Helper()
	select {
	case v := <-ch:
		return v
	case <-time.After(testrun.Patience()):
		t.Fatalf("waited %v in vain: %s", testrun.Patience(), what)
		panic("not reached")
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func check(host string) events.Check { return events.Check{Host: host, Test: "ssh"} }

var noon = time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)

// opened returns a valid event with two witnesses.
func opened(c events.Check, by string) events.Outage {
	vote := func(node string) events.NodeVote {
		return events.NodeVote{Node: node, Site: node, Vote: events.Down, Status: events.Fail, Output: "FAIL refused", Time: noon}
	}
	id := events.OutageID(c, "round of "+c.Host)
	return events.Outage{
		ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: c, Time: noon, Opened: noon,
		Agree: 2, Able: 3, Votes: []events.NodeVote{vote("n0"), vote("n1")}, Round: "round", Reason: "two of three", By: by,
	}
}

// closed returns the event that ends an outage.
func closed(o events.Outage) events.Outage {
	o.Event, o.ID = events.Closed, events.EventID(o.Outage, events.Closed)
	o.Time = o.Opened.Add(time.Minute)
	o.Votes = []events.NodeVote{{Node: "n0", Site: "n0", Vote: events.Up, Status: events.OK, Time: o.Time}}
	return o
}

func notice(o events.Outage, to string) events.Notice {
	return events.Notice{ID: events.NoticeID(o.Outage, o.Event, to), Recipient: to, Created: noon, Outage: o}
}

func delivery(n events.Notice) events.Delivery {
	return events.Delivery{
		Notice: n.ID, Outcome: events.Sent, Outage: n.Outage.Outage, Event: n.Outage.Event, Check: n.Outage.Check,
		Recipient: n.Recipient, Time: noon, Attempts: 1, Answer: "250 ok", By: "n0",
	}
}

func result(node string, c events.Check, id string) events.Result {
	return events.Result{ID: id, Node: node, Site: node, Check: c, Status: events.OK, Output: "OK", Started: noon}
}

// contribution returns a node's configuration with one check per host.
func contribution(node string, hosts ...string) events.Contribution {
	c := events.Contribution{Node: node, Time: noon}
	for _, h := range hosts {
		c.Checks = append(c.Checks, events.Definition{
			Check: check(h), Plugin: "ssh", Timeout: events.Millis(10 * time.Second),
			Interval: events.Millis(time.Minute), Agree: 2, Edited: noon,
		})
	}
	return c
}

// propose commits an event, despite any elections meanwhile, and returns its sequence.
func propose(t testing.TB, b *bus.Bus, o events.Outage, last uint64) uint64 {
	t.Helper()
	ctx := within(t)
	for {
		seq, err := b.Propose(ctx, o, last)
		if err == nil {
			return seq
		}
		if got, err := b.LastOutage(ctx, o.Check); err == nil && got.ID == o.ID && got.By == o.By {
			return got.Seq // committed after all
		}
		if ctx.Err() != nil {
			t.Fatalf("propose: %v", err)
		}
	}
}

func hostN(i int) string { return fmt.Sprintf("host-%d.example.com", i) }
