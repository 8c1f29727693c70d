package bus

import (
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// bareMember is a member that asks its server nothing by itself.
type bareMember struct {
	*member
	data string
	js   nats.JetStreamContext
}

// bareCluster starts two of them, and returns them by name.
func bareCluster(t *testing.T) map[string]bareMember {
	t.Helper()
	testrun.Long(t, "starts a cluster")
	all := map[string]bareMember{}
	nodes := []string{testkit.FreeAddr(t), testkit.FreeAddr(t)}
	for i, listen := range nodes {
		o := embed.Options{
			Name: fmt.Sprint("n", i), Nodes: nodes, Listen: listen, ClientListen: "127.0.0.1:0", Data: t.TempDir(), MaxPayload: 1 << 20, Log: zerolog.Nop(),
		}
		srv, err := embed.Start(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = srv.Stop(context.Background()) })
		nc, err := nats.Connect("", nats.InProcessServer(srv), nats.NoReconnect())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(nc.Close)
		js, _ := nc.JetStream(nats.MaxWait(2 * time.Second))
		all[o.Name] = bareMember{&member{Bus: &Bus{nc: nc}, srv: srv}, o.Data, js}
	}
	return all
}

// create creates a stream with one copy, and returns who has it.
func (m bareMember) create(t *testing.T, stream string) (leader string) {
	t.Helper()
	const elections = 30 * time.Second // One takes up to 9 s, and may end in a tie.
	testrun.Await(t, elections, "a stream is created", func() bool {
		if info, err := m.js.AddStream(&nats.StreamConfig{Name: stream}); err == nil {
			leader = info.Cluster.Leader
		}
		return leader != ""
	})
	return leader
}

// ask sends a request to JetStream's API. The subscription gets the answer.
func (m bareMember) ask(t *testing.T, api, body string) *nats.Subscription {
	t.Helper()
	answer, err := m.nc.SubscribeSync(m.nc.NewInbox())
	if err != nil {
		t.Fatal(err)
	}
	if err := m.nc.PublishRequest(events.JetStreamAPI+api, answer.Subject, []byte(body)); err != nil {
		t.Fatal(err)
	}
	return answer
}

// A member whose write to one stream hangs would go on answering as the leader of another.
func TestAMemberWhoseDiskHangsStopsAnswering(t *testing.T) {
	t.Parallel()
	all := bareCluster(t)
	leader := all["n0"].create(t, events.StreamOutages)
	m, idle := all[leader], "IDLE"
	for m.create(t, idle) != leader {
		idle += "X"
	}
	folders, _ := filepath.Glob(filepath.Join(m.data, "*", "jetstream", "*", "streams", events.StreamOutages))
	if len(folders) != 1 {
		t.Fatalf("the stream is in %q; correct the pattern", folders)
	}
	disk := testrun.Hang(t, filepath.Join(folders[0], "obs", "stuck", "meta.inf.new.tmp"))
	m.ask(t, "CONSUMER.CREATE."+events.StreamOutages+".stuck", fmt.Sprintf(
		`{"stream_name":%q,"config":{"durable_name":"stuck","metadata":{"ballast":%q}}}`, events.StreamOutages, strings.Repeat("x", testrun.HangsAt)))
	disk.AwaitWrite()
	if _, err := m.ask(t, "STREAM.INFO."+idle, "").NextMsg(testrun.Patience()); err != nil {
		t.Fatalf("the server stops answering by itself while a write hangs (%v): delete stopAnswering", err)
	}

	questions, err := m.nc.SubscribeSync(events.JetStreamAPI + "STREAM.INFO." + events.StreamOutages)
	if err != nil {
		t.Fatal(err)
	}
	m.letOthersLead()
	testkit.Eventually(t, "stopAnswering has a question for each worker", func() bool {
		asked, _, _ := questions.Pending()
		return asked >= min(runtime.GOMAXPROCS(0), mostAPIWorkers)
	})
	answer := m.ask(t, "STREAM.INFO."+idle, "")
	if _, err := answer.NextMsg(500 * time.Millisecond); err == nil {
		t.Fatal("the server still answers: compare stopAnswering with the workers in the server's jetstream_api.go")
	}
	disk.Release()
	if _, err := answer.NextMsg(testrun.Patience()); err != nil {
		t.Errorf("the disk works again, and the server doesn't answer: %v", err)
	}
	testkit.Eventually(t, "letOthersLead ends", func() bool { return !m.disk.handing.Load() })
}
