package embed

// The tests of the workarounds that docs/development/nats.md lists. They use the real server.

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

const (
	global    = server.DEFAULT_GLOBAL_ACCOUNT
	elections = 30 * time.Second // One takes up to 9 s, and may end in a tie.
)

// memberOf returns the options of the member that listens at nodes[i], with an empty data folder.
func memberOf(t *testing.T, nodes []string, i int) Options {
	return Options{
		Name: fmt.Sprint("n", i), Nodes: nodes, Listen: nodes[i], ClientListen: "127.0.0.1:0", Data: t.TempDir(), MaxPayload: 1 << 20, Log: zerolog.Nop(),
	}
}

// run starts a member, which the end of the test stops.
func run(t *testing.T, o Options) *Server {
	t.Helper()
	testrun.Long(t, "starts a cluster")
	s, err := Start(within(t), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Stop(context.Background()) })
	return s
}

// reopen calls Reopen, when the last opening is complete.
func reopen(t *testing.T, s *Server) error {
	t.Helper()
	awaitWorkers(t)
	return s.Reopen(within(t))
}

// awaitWorkers returns when the workers of the server's API wait for requests. Each looks up its queue when it first runs, and opening
// the stores again replaces that queue without a lock. A test may do so at once; a node waits for its next look at the disk.
func awaitWorkers(t *testing.T) {
	t.Helper()
	testkit.Eventually(t, "the workers of the API have begun", func() bool {
		var dump strings.Builder
		_ = pprof.Lookup("goroutine").WriteTo(&dump, 2)
		return !slices.ContainsFunc(strings.Split(dump.String(), "\n\n"), mayBeBeginning)
	})
}

// mayBeBeginning reports whether the goroutine with this stack may be a worker that hasn't got its queue yet.
func mayBeBeginning(stack string) bool {
	state, frames, _ := strings.Cut(stack, "\n")
	if strings.Contains(frames, "processJSAPIRoutedRequests") {
		return !strings.Contains(state, "[select")
	}
	innermost, _, _ := strings.Cut(frames, "\n")
	return strings.Contains(innermost, "startGoRoutine") || strings.Contains(innermost, "setGoRoutineLabels")
}

// withStream starts a cluster. It returns when each member has a stream named OUTAGES, and its consumer named fanout.
func withStream(t *testing.T, members int, metadata map[string]string) ([]*Server, nats.JetStreamContext) {
	t.Helper()
	var nodes []string
	for range members {
		nodes = append(nodes, testkit.FreeAddr(t))
	}
	var all []*Server
	for i := range nodes {
		all = append(all, run(t, memberOf(t, nodes, i)))
	}
	nc, err := nats.Connect("", nats.InProcessServer(all[0]), nats.NoReconnect())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	js, _ := nc.JetStream(nats.MaxWait(2 * time.Second))
	testrun.Await(t, elections, "the cluster has a leader", func() bool {
		return slices.ContainsFunc(all, func(s *Server) bool { return len(s.ns.JetStreamClusterPeers()) == members })
	})
	testrun.Await(t, elections, "the stream is created", func() bool {
		_, err := js.AddStream(&nats.StreamConfig{Name: "OUTAGES", Replicas: members, AllowDirect: true, Metadata: metadata})
		return err == nil
	})
	testrun.Await(t, elections, "the consumer is created", func() bool {
		_, err := js.AddConsumer("OUTAGES", &nats.ConsumerConfig{Durable: "fanout", AckPolicy: nats.AckExplicitPolicy})
		return err == nil
	})
	for _, s := range all {
		testkit.Eventually(t, "each member has the consumer", func() bool { return hasConsumer(s) })
	}
	return all, js
}

func streamOf(s *Server) server.StreamDetail {
	for _, d := range s.ownStreams() {
		if d.Name == "OUTAGES" {
			return d
		}
	}
	return server.StreamDetail{}
}

func hasConsumer(s *Server) bool { return streamOf(s).State.Consumers > 0 }

func leadsStream(s *Server) bool { return s.ns.JetStreamIsStreamLeader(global, "OUTAGES") }
func leadsConsumer(s *Server) bool {
	return s.ns.JetStreamIsConsumerLeader(global, "OUTAGES", "fanout")
}

func TestAnotherMemberLeadsOnRequest(t *testing.T) {
	t.Parallel()
	all, _ := withStream(t, 3, nil)
	for _, c := range []struct {
		what  string
		leads func(*Server) bool
		ask   func(*Server)
	}{
		{"StepDown from a stream", leadsStream, func(s *Server) { s.StepDown("OUTAGES", "") }},
		{"StepDown from a consumer", leadsConsumer, func(s *Server) { s.StepDown("OUTAGES", "fanout") }},
		{"HandOver of a stream", leadsStream, (*Server).HandOver},
		{"HandOver of a consumer", leadsConsumer, (*Server).HandOver},
	} {
		first := -1
		testrun.Await(t, elections, "there is a leader", func() bool { first = slices.IndexFunc(all, c.leads); return first >= 0 })
		testrun.Await(t, elections, "another member leads after "+c.what, func() bool {
			c.ask(all[first]) // Again, if it has won the election.
			now := slices.IndexFunc(all, c.leads)
			return now >= 0 && now != first
		})
	}
}

func TestRaftLogIsShortWhileAMemberIsAway(t *testing.T) {
	t.Parallel()
	all, js := withStream(t, 3, nil)
	with, without, away := all[0], all[1], all[2]
	without.crossing.stop() // That ends keepRaftLogsShort.
	without.compacting.Wait()
	for _, s := range []*Server{with, without} { // A member without any snapshot would make one if it is elected.
		testrun.Await(t, elections, "there is a first snapshot", func() bool {
			_, _ = js.Publish("OUTAGES", nil)
			return s.ns.JetStreamSnapshotStream(global, "OUTAGES") == nil
		})
	}
	isLong := func(s *Server) bool {
		groups := *s.ns.Raftz(&server.RaftzOptions{AccountFilter: global})
		return groups[global][streamOf(s).RaftGroup].WAL.Bytes > replica.Window
	}
	noise := make([]byte, 8<<10) // The server would compress zeros.
	_, _ = rand.Read(noise)
	testkit.Eventually(t, "the Raft logs grow; if the server keeps them short itself, delete compact.go", func() bool {
		_, _ = js.Publish("OUTAGES", noise)
		return isLong(with) && isLong(without)
	})
	if err := away.Stop(within(t)); err != nil {
		t.Fatal(err)
	}
	testrun.Await(t, elections, "keepRaftLogsShort has shortened the Raft log", func() bool { return !isLong(with) })
	if !isLong(without) {
		t.Error("the server itself shortens a Raft log while a member is away: delete compact.go")
	}
}

// The server adds a subscription to its API each time that it opens its stores. With two, it would answer each request twice.
func TestRequestsAreHandledOnceAfterReopening(t *testing.T) {
	t.Parallel()
	s := run(t, Options{Name: "n0", ClientListen: "127.0.0.1:0", Data: t.TempDir(), MaxPayload: 1 << 20, Log: zerolog.Nop()})
	count := func() int {
		_, all := dispatchers(s.ns.SystemAccount())
		return len(all)
	}
	awaitWorkers(t)
	if err := errors.Join(s.closeStores(within(t)), s.ns.ReloadOptions(s.conf.Clone())); err != nil {
		t.Fatal(err)
	}
	if n := count(); n != 2 {
		t.Fatalf("the server has %d subscriptions to its API, want 2; if it unsubscribes by itself, delete dropOldDispatchers", n)
	}
	if err := reopen(t, s); err != nil || count() != 1 {
		t.Fatalf("%d subscriptions to the API after Reopen, %v; want 1", count(), err)
	}
	nc, err := nats.Connect("", nats.InProcessServer(s))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, _ := nc.JetStream(nats.MaxWait(testrun.Patience()))
	if _, err := js.AddStream(&nats.StreamConfig{Name: "LOG"}); err != nil {
		t.Errorf("the subscription that is left doesn't work: %v", err)
	}
}
