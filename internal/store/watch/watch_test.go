package watch

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const day = 24 * time.Hour

// await waits until the problems begin with these texts, and returns them.
type problems struct{ problemtest.List }

func (p *problems) await(t *testing.T, want ...string) (all []events.Problem) {
	t.Helper()
	testkit.Eventually(t, "the problems are "+strings.Join(want, ", "), func() bool {
		all = p.All()
		return slices.EqualFunc(all, want, func(p events.Problem, text string) bool { return strings.HasPrefix(p.Text, text) })
	})
	return all
}

func run(t *testing.T, b *bus.Bus, ring *key.Ring, node string) (*Watcher, *problems) {
	t.Helper()
	found := &problems{}
	every := lookEvery
	if !testrun.InFakeTime() {
		every = 20 * time.Millisecond
	}
	w := New(Options{Bus: b, Node: node, Key: func() *key.Ring { return ring }, Problems: found, Now: time.Now, Every: every})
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
	if p.Urgent || p.Node != "fra" || p.Kind != problem.KindExpiry || !strings.Contains(p.Remedy, "dmonitor creds operator ann") {
		t.Errorf("got %+v", p)
	}
	command(90 * day)
	elsewhere.await(t)
}

// TestFullRecords: the problem needs no room in the stream.
func TestFullRecords(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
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
	})
}

// TestOwnFile: the log follows a clock that is set, and says the same only once a day.
func TestOwnFile(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		log, path := &testkit.Log{}, mint(t, bustest.NewRing(t), 90*day+12*time.Hour)
		var step atomic.Int64
		go OwnFile(t.Context(), path, func() time.Time { return time.Now().Add(time.Duration(step.Load())) }, zerolog.New(log))
		for lines, c := range []struct {
			step time.Duration
			want string
		}{{0, ""}, {80 * day, "expires in 10 days"}, {90 * day, "expires in 11 hours"}, {90*day + 13*time.Hour, "has expired"}} {
			step.Store(int64(c.step))
			time.Sleep(time.Minute)
			if got := log.String(); strings.Count(got, "\n") != lines || !strings.Contains(got, c.want) {
				t.Fatalf("after a step of %v: %s", c.step, got)
			}
		}
	})
}

// TestRevokedIsNoProblem: every watcher follows the configuration.
func TestRevokedIsNoProblem(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring, now := faketime.Member(t).Bus(0), bustest.NewRing(t), time.Now()
		w, _ := run(t, b, ring, "fra")
		people := events.Logins{People: []events.Person{{Name: "deploy", Role: events.Viewer}}}
		if err := b.PutContribution(t.Context(), events.Contribution{Node: "nyc", Time: now, Logins: people}); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the person is known", func() bool { c := w.catalog.Load(); return c != nil && len(c.Logins.People) > 0 })
		w.Used(expiry.Credential{
			Form: expiry.PersonToken, Kind: events.CredentialOperator, Name: "deploy", KeyID: ring.IDs()[0], Issued: now.Add(-90 * day), Expires: now,
		})
		_, elsewhere := run(t, b, ring, "nyc")
		elsewhere.await(t, "the token of deploy has expired")
		testkit.Eventually(t, "the use is forgotten once it is stored", func() bool { return len(w.pending()) == 0 })
		revoked := []events.Revocation{{Kind: events.CredentialOperator, Name: "deploy", Before: now}}
		if err := b.PutContribution(t.Context(), events.Contribution{Node: "fra", Time: now, Revoked: revoked}); err != nil {
			t.Fatal(err)
		}
		elsewhere.await(t)
	})
}

// TestLimits: many tokens fill neither the memory nor the list of problems, and a use during a look isn't lost.
func TestLimits(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring, found, now := bustest.NewRing(t), &problems{}, time.Now()
		w := New(Options{Bus: faketime.Member(t).Bus(0), Key: func() *key.Ring { return ring }, Problems: found, Now: func() time.Time { return now }})
		for i := range expiry.MostEntries + 1 {
			w.Used(expiry.Credential{Form: expiry.OperatorToken, Name: fmt.Sprint("t", i), KeyID: ring.IDs()[0], Issued: now, Expires: now.Add(9 * day)})
		}
		stored := w.pending()
		if len(stored) != expiry.MostEntries {
			t.Errorf("%d uses wait", len(stored))
		}
		w.measure = true
		testkit.Eventually(t, "the uses are stored", func() bool { return w.look(t.Context()) == nil })
		if w.fill != (expiry.Fill{}) {
			t.Error("the next look would undo the newer figures of other nodes")
		}
		w.report()
		found.await(t, slices.Repeat([]string{"the token"}, mostReported)...)
		now = now.Add(time.Second)
		w.Used(stored[0].Credential)
		w.forget(stored)
		if left := w.pending(); len(left) != 1 {
			t.Errorf("%d uses wait", len(left))
		}
	})
}
