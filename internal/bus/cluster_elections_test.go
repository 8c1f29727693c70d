//go:build elections

package bus_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// In these tests the cluster loses members or leaders, and elects others: 4 to 9 s each time.
func TestClusterElections(t *testing.T) {
	t.Parallel()
	runOnCluster(t, []clusterTest{
		{"streams are scaled to the number of nodes", rescale},
		{"a host whose disk was lost has all again", replacedHost},
		{"a cut link has no way around", noWayAround},
		{"the catalog follows changes after its server died", catalogSurvives},
		{"a lease moves when its holder stops", leasePolite},
		{"a lease moves when its holder's member stops", leaseStop},
		{"a lease ends by itself when its holder is cut off", leaseCut},
		{"a quiet lease is replaced when its holder's member stops", quietLeaseStop},
		{"a quiet lease ends when its holder is cut off", quietLeaseCut},
		{"a quiet lease stays with a holder that one competitor can't hear", quietLeaseUnheard},
		{"a quiet lease ends when somebody takes it", quietLeaseTaken},
		{"a quiet lease lapses without a competitor", quietLeaseLapses},
		{"acknowledged messages survive the leader", leaderStops},
		{"one member leads all that a mail needs", oneLeads},
		{"a minority writes nothing, and receives the events afterwards", minority},
		{"a member that is cut off knows that there is no majority", majorityCut},
		{"restarts that empty the memory don't stop the bus", memoryLost},
		{"the shortest restart counts as a reconnection", quickRestart},
	})
}

// A stream with too few copies and with other settings gets the right ones in the background.
func rescale(t *testing.T, c *bustest.Cluster) {
	js := c.Bus(0).JetStream()
	other := streamOf(t, c.Bus(0), events.StreamDeliveries).CachedInfo().Config
	if other.Replicas != 3 {
		t.Fatalf("%d copies, want 3", other.Replicas)
	}
	other.Replicas, other.MaxAge = 1, time.Hour
	eventually(t, "taking copies away", func() bool { _, err := js.UpdateStream(oneTry(t), other); return err == nil })
	must(t, c.Bus(1).Ready(within(t)))
	eventually(t, "three copies, and no age", func() bool {
		info := streamOf(t, c.Bus(0), events.StreamDeliveries).CachedInfo()
		return info.Config.Replicas == 3 && len(info.Cluster.Replicas) == 2 && info.Config.MaxAge == 0
	})
	// The next test empties a disk, which must not have the only copy.
	awaitCopies(t, c, events.StreamDeliveries)
}

// Members exchange the addresses of other members. Nevertheless nothing passes by the test's links, even if a member joins that
// knows both ends.
func noWayAround(t *testing.T, c *bustest.Cluster) {
	c.CutPair(0, 1)
	defer c.HealPair(0, 1)
	only2 := func() bool {
		return slices.Equal(c.Bus(0).Members(), []string{"n2"}) && slices.Equal(c.Bus(1).Members(), []string{"n2"})
	}
	eventually(t, "the cut to be noticed", only2)
	c.Stop(2)
	c.Start(2)
	eventually(t, "the third member", only2)
	c.HealPair(0, 1)
	eventually(t, "the members to find each other again", func() bool { return len(c.Bus(0).Members()) == 2 && len(c.Bus(1).Members()) == 2 })
}

// Different members lead the log, the queue and its consumer. After a while the one that leads the log leads all: when a member has
// come back, and also when none has left. It waits until the queue is empty.
func oneLeads(t *testing.T, c *bustest.Cluster) {
	log := leaderOf(t, c, events.StreamOutages)
	js := c.Bus(log).JetStream()
	leaders := func() (queue, consumer string) {
		ctx, stop := context.WithTimeout(t.Context(), time.Second) // Nobody answers during an election.
		defer stop()
		s, err := js.Stream(ctx, events.StreamNotices)
		if err != nil || s.CachedInfo().Cluster == nil {
			return "", ""
		}
		send, err := s.Consumer(ctx, events.ConsumerSend)
		if err != nil || send.CachedInfo().Cluster == nil {
			return "", ""
		}
		return s.CachedInfo().Cluster.Leader, send.CachedInfo().Cluster.Leader
	}
	split := func() {
		eventually(t, "another member to lead the queue and its consumer", func() bool {
			other := c.Name((leaderOf(t, c, events.StreamOutages) + 1) % 3)
			for _, what := range []string{"STREAM.LEADER.STEPDOWN.NOTICES", "CONSUMER.LEADER.STEPDOWN.NOTICES.send"} {
				_, _ = js.Conn().Request(events.JetStreamAPI+what, []byte(`{"placement":{"preferred":"`+other+`"}}`), time.Second)
			}
			queue, consumer := leaders()
			return queue == other && consumer == other
		})
	}
	united := func() bool {
		queue, consumer := leaders()
		return queue == consumer && queue == c.Name(leaderOf(t, c, events.StreamOutages))
	}
	split()
	third := (log + 2) % 3
	c.Stop(third)
	c.Start(third)
	eventually(t, "one member to lead all after a restart", united)

	n := notice(opened(check("lead.example.com"), "n0"), "ops@example.com")
	eventually(t, "a notice in the queue", func() bool { return c.Bus(log).PutNotice(oneTry(t), n) == nil })
	split()
	eventually(t, "the leader of the log to wait for the notice", func() bool {
		return errors.Is(bus.TakeLead(c.Bus(leaderOf(t, c, events.StreamOutages))), bus.ErrQueueBusy)
	})
	eventually(t, "an empty queue", func() bool {
		queue, err := js.Stream(oneTry(t), events.StreamNotices)
		return err == nil && queue.Purge(oneTry(t)) == nil
	})
	eventually(t, "one member to lead all without a restart", united)
}

// Events are written all the time while the member that leads the log stops and starts. All acknowledged events are there, in
// order, and writing continues.
func leaderStops(t *testing.T, c *bustest.Cluster) {
	leader := leaderOf(t, c, events.StreamOutages)
	other := c.Bus((leader + 1) % 3)
	acked := map[uint64]string{}
	write := func(i int) {
		o := opened(check(fmt.Sprintf("survives-%d.example.com", i)), "n0")
		acked[propose(t, other, o, 0)] = o.ID
	}
	for i := range 20 {
		write(i)
	}
	c.Stop(leader)
	for i := 20; i < 40; i++ {
		write(i)
	}
	c.Start(leader)
	for i := 40; i < 60; i++ {
		write(i)
	}
	if len(acked) != 60 {
		t.Fatalf("%d sequences for 60 events", len(acked))
	}
	for i := range 3 {
		eventually(t, fmt.Sprintf("all events on member %d", i), func() bool {
			n := 0
			err := c.Bus(i).Outages(within(t), time.Time{}, func(e bus.Committed) error {
				if id, ok := acked[e.Seq]; ok && id == e.ID {
					n++
				}
				return nil
			})
			return err == nil && n == len(acked)
		})
	}
}

// The leader of the log is cut off. The other two elect a new one and continue. The member that is cut off writes nothing, but
// still reads what it has. After the link is mended, it learns that it missed something, and gets it.
func minority(t *testing.T, c *bustest.Cluster) {
	lone := leaderOf(t, c, events.StreamOutages)
	cut, rest := c.Bus(lone), c.Bus((lone+1)%3)
	before := opened(check("before.example.com"), "n0")
	first := propose(t, rest, before, 0)
	must(t, cut.CatchUp(within(t))) // It may not lead any more. A read would prove nothing, because any copy may answer.
	again := make(chan struct{}, 100)
	c.Cut(lone)
	defer c.Heal(lone)

	during := opened(check("during.example.com"), "majority")
	ctx, stop := context.WithTimeout(t.Context(), 3*time.Second)
	if seq, err := cut.Propose(ctx, opened(during.Check, "minority"), 0); err == nil || errors.Is(err, bus.ErrConflict) {
		t.Errorf("the minority proposed: sequence %d, %v", seq, err)
	}
	stop()
	seq := propose(t, rest, during, 0)

	all, err := cut.LastOutages(within(t))
	if err != nil || all[before.Check].Seq != first {
		t.Errorf("the minority reads %+v, %v; want its own copy", all[before.Check], err)
	}
	if _, ok := all[during.Check]; ok {
		t.Error("the minority knows what happened elsewhere: it was not cut off")
	}
	eventually(t, "the members to notice", func() bool { return len(cut.Members()) == 0 && len(rest.Members()) == 1 })
	cut.OnReconnect(func() { again <- struct{}{} })
	c.Heal(lone)
	receive(t, "OnReconnect after the link was mended", again)
	eventually(t, "everybody to be back", func() bool { return len(cut.Members()) == 2 })
	eventually(t, "the missed event", func() bool {
		got, err := cut.LastOutage(within(t), during.Check)
		return err == nil && got.Seq == seq && got.By == "majority"
	})
	// The old leader may still answer as if it led. A later attempt succeeds.
	eventually(t, "writing from the member that was cut off", func() bool {
		_, err := cut.Propose(within(t), closed(during), seq)
		if err != nil {
			t.Logf("not yet: %v", err)
		}
		got, err := rest.LastOutage(within(t), during.Check)
		return err == nil && got.Event == events.Closed
	})
	must(t, c.Bus(lone).Ready(within(t)))
}

// One member is away and another one restarts, so a stream in memory can't elect a leader any more. The bus is ready all the
// same, and after a while results are stored again.
func memoryLost(t *testing.T, c *bustest.Cluster) {
	c.Stop(0)
	c.Stop(2)
	// The remaining member must have stopped leading: as long as it leads, it accepts the restarted one.
	eventually(t, "nobody to lead", func() bool {
		ctx, stop := context.WithTimeout(t.Context(), time.Second)
		defer stop()
		s, err := c.Bus(1).JetStream().Stream(ctx, events.StreamResults)
		return err == nil && s.CachedInfo().Cluster.Leader == ""
	})
	c.Start(2)
	r := result("n1", check("memory.example.com"), "after")
	eventually(t, "captured results", func() bool {
		must(t, c.Bus(1).Publish(&r))
		ctx, stop := context.WithTimeout(t.Context(), time.Second)
		defer stop()
		all, err := c.Bus(2).LastResults(ctx)
		return err == nil && slices.ContainsFunc(all, func(a bus.Arrived) bool { return a.ID == "after" })
	})
	c.Start(0)
}

// A process may have missed messages while another member restarted. It learns of that, even if the restart took only a moment.
func quickRestart(t *testing.T, c *bustest.Cluster) {
	var calls atomic.Int64
	defer bus.OnMissedMessages(c.Bus(1), func() { calls.Add(1) })()
	for range 3 { // A look at the members may happen to fall into one restart.
		before := calls.Load()
		c.Stop(2)
		c.Start(2)
		eventually(t, "the restart to be noticed", func() bool { return calls.Load() > before })
	}
}
