package bus_test

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// clientOf returns a client of one member, as a command on that node is.
func clientOf(t *testing.T, member *bus.Bus) *bus.Bus {
	t.Helper()
	client := openReady(t, bus.Options{Node: "client", URL: member.ClientURL()})
	t.Cleanup(func() { _ = client.Close(context.WithoutCancel(t.Context())) })
	return client
}

// openOutages stores an outage for each of n hosts, from the host with the number first on.
func openOutages(t *testing.T, b *bus.Bus, first, n int) {
	t.Helper()
	var all sync.WaitGroup
	for i := range n {
		o := opened(check(hostN(first+i)), "n0")
		all.Go(func() {
			eventually(t, "an outage", func() bool { _, err := b.Propose(oneTry(t), o, 0); return err == nil })
		})
	}
	all.Wait()
}

// countOutages returns the number of events in the first reading that succeeds.
func countOutages(t *testing.T, b *bus.Bus) (n int) {
	t.Helper()
	eventually(t, "a reading", func() bool {
		n = 0
		return b.Outages(within(t), time.Time{}, func(bus.Committed) error { n++; return nil }) == nil
	})
	return n
}

// requestsDuring returns the messages that f causes on a subject at a member.
func requestsDuring(t *testing.T, member *bus.Bus, subject string, f func()) (all []*nats.Msg) {
	t.Helper()
	seen := make(chan *nats.Msg, 1024)
	sub, err := member.Conn().ChanSubscribe(subject, seen)
	must(t, err)
	must(t, member.Conn().Flush())
	f()
	must(t, member.Conn().Flush())
	must(t, sub.Unsubscribe())
	for len(seen) > 0 {
		all = append(all, <-seen)
	}
	return all
}

// A member and the commands on its node ask its own copy, also after a reload of the server's options.
func TestANodeReadsItsOwnCopy(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	openOutages(t, c.Bus(0), 0, 3)
	must(t, bus.Reload(c.Bus(1)))
	for i := range c.Len() {
		for _, reader := range []*bus.Bus{c.Bus(i), clientOf(t, c.Bus(i))} {
			eventually(t, c.Name(i)+" reads its own copy", func() bool {
				read := 0
				asked := requestsDuring(t, c.Bus(i), replica.Address(c.Name(i), events.StreamOutages), func() { read = countOutages(t, reader) })
				return read == 3 && len(asked) == 1
			})
		}
	}
}

// A member has lost its line to the leader, and its copy goes on answering. Its readers get the new outage from the third member.
func TestALaggingCopyIsNotRead(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	openOutages(t, c.Bus(0), 0, 1)
	leader := leaderOf(t, c, events.StreamOutages)
	third, lagging := (leader+1)%3, (leader+2)%3
	member, client := c.Bus(lagging), clientOf(t, c.Bus(lagging))
	eventually(t, "the copy answers at its address", func() bool {
		msg, err := member.Conn().RequestWithContext(oneTry(t), replica.Address(c.Name(lagging), events.StreamOutages), []byte(`{"seq":1}`))
		return err == nil && len(msg.Data) > 0
	})

	c.CutPair(leader, lagging)
	openOutages(t, c.Bus(third), 1, 1)
	eventually(t, "the member hears of the write", func() bool { return bus.KnowsOfWrite(member, events.StreamOutages, 2) })
	for range 10 {
		if last, err := member.LastOutages(within(t)); err == nil && len(last) != 2 {
			t.Fatalf("the member reads the last events of %d checks, want 2", len(last))
		}
		if byMember, byClient := countOutages(t, member), countOutages(t, client); byMember != 2 || byClient != 2 {
			t.Fatalf("the member reads %d outages and its client %d, want 2", byMember, byClient)
		}
	}
}

// A member whose copy lacks the end of a log asks the others only for that end.
func TestOnlyWhatIsMissingCrossesTheLine(t *testing.T) {
	t.Parallel()
	member := bustest.New(t, 3).Bus(0)
	openOutages(t, member, 0, 3)
	eventually(t, "one request, for what follows the own copy", func() bool {
		bus.HearOfWrite(member, events.StreamOutages, 4)
		read := 0
		asked := requestsDuring(t, member, replica.IfCurrent("*", events.StreamOutages), func() { read = countOutages(t, member) })
		return read == 3 && len(asked) == 1 && strings.Contains(string(asked[0].Data), `"seq":4`)
	})
}

// The leader would answer with the whole configuration, once for each of a dozen followers.
func TestTheConfigurationIsNotFetchedFromTheLeader(t *testing.T) {
	t.Parallel()
	member := bustest.New(t, 1).Bus(0)
	must(t, member.PutContribution(within(t), contribution("n0", "www.example.com")))
	asked := requestsDuring(t, member, events.JetStreamAPI+"STREAM.MSG.GET.KV_CONFIG", func() {
		if all, err := member.Sources(within(t)); err != nil || len(all) != 1 {
			t.Errorf("%d sources (%v), want 1", len(all), err)
		}
	})
	if len(asked) > 0 {
		t.Errorf("the leader was asked for %s", asked[0].Data)
	}
}

// Of four members, one has no copy. It reads everything from the others, and begins with a small page.
func TestAMemberWithoutACopyReadsInSmallPages(t *testing.T) {
	t.Parallel()
	const n = 60
	c := bustest.New(t, 4)
	info := streamOf(t, c.Bus(0), events.StreamOutages).CachedInfo().Cluster
	holders := []string{info.Leader}
	for _, r := range info.Replicas {
		holders = append(holders, r.Name)
	}
	member := c.Bus(slices.IndexFunc([]int{0, 1, 2, 3}, func(i int) bool { return !slices.Contains(holders, c.Name(i)) }))
	openOutages(t, member, 0, n)
	for _, reader := range []*bus.Bus{member, clientOf(t, member)} {
		read := 0
		asked := requestsDuring(t, member, replica.IfCurrent("*", events.StreamOutages), func() { read = countOutages(t, reader) })
		if read != n || len(asked) < 2 {
			t.Fatalf("%d outages in %d pages, want %d in several", read, len(asked), n)
		}
		var first struct {
			Bytes int `json:"max_bytes"`
		}
		must(t, json.Unmarshal(asked[0].Data, &first))
		if first.Bytes != replica.SmallestPage {
			t.Errorf("the first page may have %d bytes, want %d", first.Bytes, replica.SmallestPage)
		}
	}
}

// leaderOf returns the number of the member that leads a stream.
func leaderOf(t *testing.T, c *bustest.Cluster, stream string) int {
	t.Helper()
	leader := -1
	eventually(t, "a leader of "+stream, func() bool {
		for i := range c.Len() {
			if c.Bus(i) == nil {
				continue
			}
			ctx, stop := context.WithTimeout(t.Context(), time.Second)
			s, err := c.Bus(i).JetStream().Stream(ctx, stream)
			stop()
			if err != nil || s.CachedInfo().Cluster == nil {
				continue
			}
			for j := range c.Len() {
				if s.CachedInfo().Cluster.Leader == c.Name(j) && c.Bus(j) != nil {
					leader = j
					return true
				}
			}
		}
		return false
	})
	return leader
}
