package publish

import (
	"cmp"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// successes counts the comparisons that have worked, because each resolves the problem.
type successes struct{ atomic.Int64 }

func (*successes) Report(string, events.Problem) {}
func (s *successes) Resolve(string)              { s.Add(1) }

// A writer may die before it has published. The configuration doesn't change then, so nothing asks for a comparison.
func TestRunComparesUnasked(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var compared successes
		p := New(Options{Bus: faketime.Member(t).Bus(0), Now: time.Now, Problems: &compared})
		var running sync.WaitGroup
		running.Go(func() { _ = p.Run(t.Context()) })
		t.Cleanup(running.Wait)
		testkit.Eventually(t, "it has compared at its start", func() bool { return compared.Load() > 0 })
		time.Sleep(compareEvery / 2)
		before := compared.Load()
		time.Sleep(20 * compareEvery)
		if got := compared.Load() - before; got != 20 {
			t.Errorf("%d comparisons in 20 periods", got)
		}
	})
}

// The bucket keeps only the last value of a key. So if a check is published and dropped before anybody reads, readers find only the mark of
// the drop, and the same configuration as before.
func TestRunRepairsADropThatChangesNoCatalog(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var compared successes
		b := faketime.Member(t).Bus(0)
		p := New(Options{Bus: b, Now: time.Now, Problems: &compared})
		var running sync.WaitGroup
		running.Go(func() { _ = p.Run(t.Context()) })
		t.Cleanup(running.Wait)
		testkit.Eventually(t, "it has compared at its start", func() bool { return compared.Load() > 0 })
		began := time.Now()

		check := events.Check{Host: "web1", Test: "ssh"}
		_, err := p.Checks().Update(t.Context(), check, func(c *store.Check) (store.AuditEntry, error) {
			run := events.Run{Check: check, Plugin: "ssh", Timeout: events.Millis(time.Second)}
			c.Definition = events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 1}
			return store.AuditEntry{Time: time.Now(), By: "ann", Action: "added"}, nil
		})
		must(t, err)
		js, err := jetstream.New(b.Conn())
		must(t, err)
		bucket, err := js.KeyValue(t.Context(), events.BucketConfig)
		must(t, err)
		must(t, bucket.Delete(t.Context(), events.ConfigKey(events.StoreName)))

		testkit.Eventually(t, "the check is in force", func() bool {
			cat, err := b.Catalog(t.Context())
			return err == nil && len(cat.Checks) == 1
		})
		if took := time.Since(began); took >= compareEvery/2 {
			t.Errorf("it took %v, so only the periodic comparison has repaired it", took)
		}
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A check that was stored with a single node's default gets auto. What Merge makes of it is no reason to publish it again.
func TestStoredCheckGetsAuto(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		p := New(Options{Bus: b, Now: time.Now, Defaults: confdir.Defaults{AutoAgree: true}})
		check := events.Check{Host: "web1", Test: "ssh"}
		stored, err := p.Checks().Update(t.Context(), check, func(c *store.Check) (store.AuditEntry, error) {
			run := events.Run{Check: check, Plugin: "ssh", Timeout: events.Millis(time.Second)}
			c.Definition = events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 1}
			return store.AuditEntry{Time: time.Now(), By: "ann", Action: "added"}, nil
		})
		must(t, err)
		must(t, p.Publish(t.Context()))
		first, err := store.LastOfSource(t.Context(), b, events.StoreName)
		must(t, err)
		for sites, known := range [][]events.KnownNode{1: {{Node: "a", Site: "a"}}, 2: {{Node: "a", Site: "a"}, {Node: "b", Site: "b"}}} {
			must(t, b.ChangeKnown(t.Context(), func([]events.KnownNode) []events.KnownNode { return known }))
			must(t, p.Publish(t.Context()))
			cat, err := b.Catalog(t.Context())
			if want := cmp.Or(sites, 2); err != nil || cat.Checks[check].Agree != want {
				t.Errorf("with %d sites: %+v, %v", sites, cat.Checks[check], err)
			}
		}
		last, _ := store.LastOfSource(t.Context(), b, events.StoreName)
		now, _ := p.Checks().Get(t.Context(), check)
		if last.Seq != first.Seq || now.Revision != stored.Revision {
			t.Errorf("it was published again (%d, %d), or has a new revision", first.Seq, last.Seq)
		}
	})
}
