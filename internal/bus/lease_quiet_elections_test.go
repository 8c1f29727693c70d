//go:build elections

package bus_test

import (
	"context"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const schedulerKey = "$KV." + events.BucketLeases + "." + events.LeaseScheduler

// storedLease returns the scheduler's lease as its bucket has it, and whether it is quiet; nil if it can't be read.
func storedLease(t *testing.T, c *bustest.Cluster, member int) (m *jetstream.RawStreamMsg, quiet bool) {
	s, err := c.Bus(member).JetStream().Stream(oneTry(t), "KV_"+events.BucketLeases)
	if err == nil {
		m, err = s.GetLastMsgForSubject(oneTry(t), schedulerKey)
	}
	if err != nil {
		return nil, false
	}
	return m, m.Header.Get("Dmonitor-Quiet") != ""
}

// These tests wait for much less than the minutes for which a quiet lease is stored. How soon it lapses is tested in virtual time.

// quietHolder waits until somebody has held the scheduler's lease for two lifetimes without a write, and returns the holder and that write.
func (k *court) quietHolder() (holder int, seq uint64) {
	k.t.Helper()
	eventually(k.t, "a holder that doesn't write", func() bool {
		holder = k.leader("")
		m, quiet := storedLease(k.t, k.c, holder)
		if !quiet || string(m.Data) != k.c.Name(holder) {
			return false
		}
		seq = m.Sequence
		age := time.Since(m.Time)
		return age > 2*leaseTTL && k.held(k.c.Name(holder)) >= age
	})
	return holder, seq
}

// The holder's member stops, and the lease stays in the bucket. Another one takes it all the same.
func quietLeaseStop(t *testing.T, c *bustest.Cluster) {
	k := newCourt(t, c, events.LeaseScheduler)
	first, _ := k.quietHolder()
	c.Stop(first)
	k.leader(c.Name(first))
	k.stops[first]()
	c.Start(first)
	k.compete(first)
	k.quietHolder()
}

// A holder that is cut off stops by itself, and the others go on.
func quietLeaseCut(t *testing.T, c *bustest.Cluster) {
	k := newCourt(t, c, events.LeaseScheduler)
	first, _ := k.quietHolder()
	c.Cut(first)
	defer c.Heal(first)
	k.leader(c.Name(first))
	eventually(t, "the holder to stop by itself", func() bool { return k.held(c.Name(first)) == 0 })
	c.Heal(first)
	k.quietHolder()
}

// Two members can't hear each other, and one of them holds the lease. They don't take it in turns.
func quietLeaseUnheard(t *testing.T, c *bustest.Cluster) {
	k := newCourt(t, c, events.LeaseScheduler)
	first, _ := k.quietHolder()
	c.CutPair(first, (first+1)%3)
	defer c.HealPair(first, (first+1)%3)
	cut := time.Now()
	eventually(t, "one holder for three lifetimes", func() bool {
		var held []time.Duration
		for i := range c.Len() {
			held = append(held, k.held(c.Name(i)))
		}
		slices.Sort(held)
		return held[1] == 0 && min(held[2], time.Since(cut)) > 3*leaseTTL
	})
}

// The only scheduler dies. Its lease lapses all the same, for whoever reads it: status, or a scheduler of an older version.
func quietLeaseLapses(t *testing.T, c *bustest.Cluster) {
	k := &court{t: t, c: c, name: events.LeaseScheduler, stops: map[int]context.CancelFunc{}}
	k.compete(0)
	defer k.end()
	k.quietHolder()
	c.Cut(0)
	defer c.Heal(0)
	eventually(t, "nobody holds the lease", func() bool {
		who, err := c.Bus(1).LeaseHolder(oneTry(t), events.LeaseScheduler)
		return err == nil && who == ""
	})
}

// A member of an older version confirms nothing, and wouldn't make a quiet lease lapse. So the holder stores each renewal.
func TestLeaseIsNotQuietBesideOlderMember(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	bus.AddOlderMember(c.Bus(0))
	k := &court{t: t, c: c, name: events.LeaseScheduler, stops: map[int]context.CancelFunc{}}
	var writes lockedList[nats.Header]
	_, err := c.Bus(0).JetStream().Conn().Subscribe(schedulerKey, func(m *nats.Msg) { writes.add(m.Header) })
	must(t, err)
	k.compete(0)
	defer k.end()
	eventually(t, "some renewals", func() bool {
		for _, h := range writes.all() {
			if h.Get("Dmonitor-Quiet") != "" {
				t.Fatalf("stored for %s", h.Get(jetstream.MsgTTLHeader))
			}
		}
		return len(writes.all()) > 8
	})
}

// A single node doesn't store its renewals either.
func TestLoneMemberRenewsQuietly(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 1)
	var renewals lockedList[string]
	_, err := c.Bus(0).JetStream().Conn().Subscribe(events.SubjectLeases+events.LeaseScheduler, func(m *nats.Msg) { renewals.add(m.Subject) })
	must(t, err)
	newCourt(t, c, events.LeaseScheduler)
	eventually(t, "plain renewals of a quiet lease", func() bool {
		_, quiet := storedLease(t, c, 0)
		return quiet && len(renewals.all()) > 1
	})
}

// Somebody takes a quiet lease whose holder is well. The holder hears that, and stops.
func quietLeaseTaken(t *testing.T, c *bustest.Cluster) {
	k := newCourt(t, c, events.LeaseScheduler)
	var first int
	eventually(t, "the lease is taken", func() bool {
		var seq uint64
		first, seq = k.quietHolder()
		_, err := c.Bus(0).JetStream().PublishMsg(oneTry(t), &nats.Msg{Subject: schedulerKey, Data: []byte("other"), Header: nats.Header{
			"Dmonitor-Tenant": {"other"}, jetstream.ExpectedLastSubjSeqHeader: {strconv.FormatUint(seq, 10)},
		}}, jetstream.WithMsgTTL(2*leaseTTL))
		return err == nil
	})
	taken := time.Now()
	eventually(t, "the holder to stop", func() bool { return k.held(c.Name(first)) < time.Since(taken) })
}
