package watch

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/expiry"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/pkg/testkit"
)

const day = 24 * time.Hour

type problems struct{ all sync.Map }

func (p *problems) Report(key string, problem events.Problem) { p.all.Store(key, problem) }
func (p *problems) Resolve(key string)                        { p.all.Delete(key) }

// await waits until the problems begin with these texts, and returns them.
func (p *problems) await(t *testing.T, want ...string) (all []events.Problem) {
	t.Helper()
	testkit.Eventually(t, "the problems are "+strings.Join(want, ", "), func() bool {
		all = nil
		for _, v := range p.all.Range {
			problem, _ := v.(events.Problem)
			all = append(all, problem)
		}
		return slices.EqualFunc(all, want, func(p events.Problem, text string) bool { return strings.HasPrefix(p.Text, text) })
	})
	return all
}

func run(t *testing.T, b *bus.Bus, ring *key.Ring, node string) (*Watcher, *problems) {
	t.Helper()
	found := &problems{}
	w := New(Options{Bus: b, Node: node, Key: func() *key.Ring { return ring }, Problems: found, Now: time.Now, Every: 20 * time.Millisecond})
	var running sync.WaitGroup
	running.Go(func() {
		if err := w.Run(t.Context()); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(running.Wait)
	return w, found
}

func mint(t *testing.T, ring *key.Ring, life time.Duration) string {
	t.Helper()
	data, _, err := ring.Mint(events.CredentialOperator, "ann", time.Now(), time.Now().Add(life))
	path := filepath.Join(t.TempDir(), "ann.creds")
	if err == nil {
		err = os.WriteFile(path, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// TestCredentialsOfAShortCommand: a process without clients of its own learns of both uses from the record.
func TestCredentialsOfAShortCommand(t *testing.T) {
	t.Parallel()
	ring := bustest.NewRing(t)
	cluster := bustest.Keyed(t, func() *key.Ring { return ring })
	command := func(life time.Duration) {
		b, err := bus.Open(t.Context(), bus.Options{URL: cluster.Bus(0).ClientURL(), Creds: mint(t, ring, life), Node: "ann"})
		if err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "it is connected", b.Conn().IsConnected)
		_ = b.Close(t.Context())
	}
	command(10*day + 12*time.Hour)
	run(t, cluster.Bus(0), ring, "fra")
	_, elsewhere := run(t, cluster.Client(t), ring, "nyc")
	p := elsewhere.await(t, "the credentials file of the operator ann expires in 10 days")[0]
	if p.Urgent || p.Node != "fra" || p.Kind != expiry.KindExpiry || !strings.Contains(p.Remedy, "dmonitor creds operator ann") {
		t.Errorf("got %+v", p)
	}
	command(90 * day)
	elsewhere.await(t)
}

// TestFullRecords: the problem needs no room in the stream.
func TestFullRecords(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	js, _ := jetstream.New(b.Conn())
	if _, err := js.Publish(t.Context(), events.RecordSubject("test", "large"), make([]byte, 100_000)); err != nil {
		t.Fatal(err)
	}
	limit := func(free uint64) {
		stream, err := js.Stream(t.Context(), events.StreamRecords)
		if err == nil {
			info := stream.CachedInfo()
			info.Config.MaxBytes = int64(info.State.Bytes + free) //nolint:gosec // small
			_, err = js.UpdateStream(t.Context(), info.Config)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	limit(1)
	_, found := run(t, b, nil, "fra")
	if p := found.await(t, "the stream RECORDS is full")[0]; !p.Urgent {
		t.Errorf("got %+v", p)
	}
	limit(20_000)
	found.await(t, "the stream RECORDS is 83 % full")
	limit(100_000)
	found.await(t)
}

func TestOwnFile(t *testing.T) {
	t.Parallel()
	log := &testkit.Log{}
	path := mint(t, bustest.NewRing(t), 10*day+12*time.Hour)
	var running sync.WaitGroup
	running.Go(func() { OwnFile(t.Context(), path, zerolog.New(log)) })
	t.Cleanup(running.Wait)
	testkit.Eventually(t, "the warning is logged", func() bool { return strings.Contains(log.String(), "expires in 10 days") })
}
