package main

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/desk/desktest"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// stormSize is how many checks are down in a storm.
const stormSize = 100

// A storm is a member on which all checks of the host db are down. The commands reach it as an operator, over a line.
type storm struct {
	*keyHost
	member  *bus.Bus
	line    *desktest.Line
	outages events.Bundle
}

func newStorm(t *testing.T) *storm {
	t.Helper()
	s := &storm{keyHost: newKeyHost(t)}
	s.member = bustest.Keyed(t, func() *key.Ring { return s.ring }).Bus(0)
	s.line = desktest.NewLine(t, s.member)
	s.environ = append(s.environ, "DMONITOR_BUS_URL="+s.line.URL)
	now := time.Now()
	source := events.Contribution{Node: "fra", Time: now}
	for i := range stormSize {
		id := fmt.Sprintf("%016x", i)
		c := events.Check{Host: "db", Test: fmt.Sprintf("t%02d", i)}
		source.Checks = append(source.Checks, events.Definition{
			Check: c, Plugin: "ssh", Timeout: events.Millis(time.Second), Interval: events.Millis(time.Minute), Agree: 1, Edited: now,
		})
		_, err := s.member.Propose(t.Context(), events.Outage{
			ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: c, Time: now, Opened: now, Agree: 1, Able: 1, Round: id, By: "fra",
			Votes: []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Time: now, Result: id}},
		}, 0)
		s.must(err)
		s.outages.Outages = append(s.outages.Outages, events.Bundled{Outage: id, Check: c})
	}
	s.must(s.member.PutContribution(t.Context(), source))
	return s
}

// each runs a command that must print a text for each check, in order, without a round trip for each.
func (s *storm) each(command, text string) {
	s.t.Helper()
	s.line.Within(s.t, stormSize/2, command, func() {
		out := s.run(command, 0, "")
		if strings.Count(out, text) != stormSize || !slices.IsSorted(strings.Split(out, "\n")) {
			s.t.Errorf("%s: want %d sorted lines with %q:\n%s", command, stormSize, text, out)
		}
	})
}

// requests counts the member's requests on a subject while do runs.
func (s *storm) requests(subject string, do func()) int {
	s.t.Helper()
	sub, err := s.member.Conn().SubscribeSync(subject)
	s.must(err)
	s.must(s.member.Conn().Flush())
	do()
	s.must(s.member.Conn().Flush())
	n, _, err := sub.Pending()
	s.must(err)
	return n
}

// Each command also sees what the one before it has changed.
func TestManyChangesShareTheirRoundTrips(t *testing.T) {
	s := newStorm(t)
	s.each("ack db", "No more reminders")
	s.each("ack db", "was acknowledged before")
	s.each("unack db", "is no longer acknowledged")
	for range stormSize {
		_, err := s.member.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderSilence, Pattern: "db", For: events.Millis(time.Hour)}, nil)
		s.must(err)
	}
	s.each("unsilence db", "Removed the silence")
}

// A busy member turns orders away. This one stands beside the real member, and turns all away.
func TestOrdersWaitForABusyMember(t *testing.T) {
	s := newStorm(t)
	var refused atomic.Int32
	sub, err := s.member.Conn().QueueSubscribe(events.SubjectDo+"*", "members", func(m *nats.Msg) {
		refused.Add(1)
		_ = m.Respond([]byte(`{"end":true,"cause":"busy","error":"too many orders at the same time; try again in a moment"}`))
	})
	s.must(err)
	s.must(sub.AutoUnsubscribe(stormSize / 2))
	s.must(s.member.Conn().Flush())
	s.each("ack db", "No more reminders")
	if refused.Load() == 0 {
		t.Error("no order was turned away")
	}
}

func TestALinkFetchesNoOutageFromTheLeader(t *testing.T) {
	s := newStorm(t)
	s.must(s.member.Bundles().Put(t.Context(), s.outages))
	fetched := s.requests(events.JetStreamAPI+"STREAM.MSG.GET."+events.StreamOutages, func() {
		all, err := s.member.Bundles().Answer(t.Context(), bus.Answer{Outage: s.outages.Name(), By: "ann", Time: time.Now()})
		s.must(err)
		if _, acknowledged := bus.CountAnswered(all); acknowledged != stormSize {
			t.Errorf("%d outages are acknowledged, want %d", acknowledged, stormSize)
		}
	})
	if fetched > 0 {
		t.Errorf("%d requests to the leader", fetched)
	}
}

func TestWhyAsksTheQueueOnceForAHost(t *testing.T) {
	s := newStorm(t)
	s.environ[len(s.environ)-1] = "DMONITOR_BUS_URL=" + s.member.ClientURL()
	// The member asks too, now and then.
	if n := s.requests(events.JetStreamAPI+"STREAM.INFO."+events.StreamNotices, func() { s.run("why db", 0, "") }); n == 0 || n > stormSize/2 {
		t.Errorf("%d requests to the queue's leader", n)
	}
}

func TestHistoriesShareTheirRoundTrips(t *testing.T) {
	s := newStorm(t)
	s.line.Within(t, 2*stormSize, "history db", func() { s.run("history db", 1, "there is no history") })
}
