package incident

import (
	"context"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A node of format 9 counts a host's certificate. If this one didn't, each would rewrite the other's record without end.
func TestARecordStaysAsAnOlderNodeWantsIt(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		read, problems := confdir.Read(fstest.MapFS{
			"hosts.d/www/https": {ModTime: time.Now()}, "hosts.d/www/cert": {ModTime: time.Now()},
			"status.d/shop/page": {Data: []byte("components: {Web: www}"), ModTime: time.Now()},
		}, confdir.Defaults{})
		must(problems.Err())
		must(b.PutContribution(t.Context(), events.Contribution{Node: "fra", Time: time.Now(), Checks: read.Checks, Pages: read.Pages}))
		cat, err := b.Catalog(t.Context())
		must(err)
		d := NewDesk(b, time.Now)
		suitsOlder := func() bool {
			for range 2 { // The first turn may only learn of the upgrade.
				f, err := d.Logs(t.Context(), cat)
				must(err)
				must(d.Publish(t.Context(), &f))
			}
			stored, err := store.NewIncidents(b).Page(t.Context(), "shop")
			must(err)
			older := customer.Facts{Now: time.Now(), Catalog: cat, CountsExpiry: true, Records: map[string]*customer.Record{"shop": stored.Record}}
			return len(older.Advance()) == 0
		}
		ctx, upgrade := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() {
			for sleep.For(ctx, time.Second) {
				_ = b.Publish(&events.Presence{Node: "old", Site: "old", Instance: "i", Arbiter: true, Format: countsExpiryUntil})
			}
		})
		if !suitsOlder() {
			t.Error("the older node would rewrite the record")
		}
		upgrade()
		running.Wait()
		if suitsOlder() {
			t.Error("the certificate still counts after the upgrade")
		}
	})
}
