package view_test

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAPatternSelectsCrashLoopsInTheirPauses(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		cluster := faketime.Member(t)
		b := cluster.Bus(0)
		last := map[string]uint64{}
		votes := map[events.Event]events.NodeVote{
			events.Opened: {Node: "n0", Site: "n0", Vote: events.Down, Status: events.Fail, Time: time.Now()},
			events.Closed: {Node: "n0", Site: "n0", Vote: events.Up, Status: events.OK, Time: time.Now()},
		}
		happens := func(host string, all ...events.Event) {
			c := events.Check{Host: host, Test: "ssh"}
			round := host + strconv.FormatUint(last[host], 10)
			id := events.OutageID(c, round)
			now := time.Now()
			for _, e := range all {
				seq, err := b.Propose(t.Context(), events.Outage{
					ID: events.EventID(id, e), Outage: id, Event: e, Check: c, Time: now, Opened: now, Agree: 1, Able: 1, Round: round, Reason: "one", By: "n0",
					Votes: []events.NodeVote{votes[e]},
				}, last[host])
				if err != nil {
					t.Fatal(err)
				}
				last[host] = seq
			}
		}
		happens("down", events.Opened)
		happens("once", events.Opened, events.Closed)
		happens("loop", events.Opened, events.Closed)
		if _, err := b.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderAcknowledge, Check: &events.Check{Host: "loop", Test: "ssh"}}, nil); err != nil {
			t.Fatal(err)
		}
		happens("loop", events.Opened, events.Closed)
		for kind, want := range map[events.OrderKind][]string{
			events.OrderAcknowledge:   {"down false", "loop false"},
			events.OrderUnacknowledge: {"down false", "loop true", "once false"},
		} {
			all, err := view.ToAcknowledge(t.Context(), b, "*", events.Order{Kind: kind}, time.Now())
			var got []string
			for _, o := range all {
				got = append(got, o.Host+" "+strconv.FormatBool(o.Acknowledged != nil))
			}
			slices.Sort(got)
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("%s: got %q, %v; want %q", kind, got, err, want)
			}
		}

		const many = 100
		for range many {
			happens("noisy", events.Opened, events.Closed)
		}
		ack := events.Order{Kind: events.OrderAcknowledge}
		client := cluster.Client(t) // A member reads through another connection.
		before := client.Conn().Stats().InMsgs
		all, err := view.ToAcknowledge(t.Context(), client, "loop", ack, time.Now())
		if read := client.Conn().Stats().InMsgs - before; err != nil || len(all) != 1 || read >= 2*many {
			t.Errorf("beside another check's long log: got %d outages from %d messages, %v", len(all), read, err)
		}

		for i := range many {
			happens("once"+strconv.Itoa(i), events.Opened, events.Closed)
		}
		if all, err := view.ToAcknowledge(t.Context(), b, "*", ack, time.Now()); err != nil || len(all) != 3 {
			t.Errorf("after many recoveries: got %d outages, %v; want down, loop and noisy", len(all), err)
		}
	})
}
