package acme

import (
	"context"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// reports says whether a manager has a problem with a text.
func reports(m *Manager, text string) bool {
	return slices.ContainsFunc(m.o.Problems.(*problemtest.List).All(), func(p events.Problem) bool { return strings.Contains(p.Text, text) })
}

// options have no default authority, so nothing can reach a real one.
func options(t *testing.T, b *bus.Bus, ring *key.Ring) *Options {
	t.Helper()
	return &Options{
		Bus: b, Node: "n1", Folder: t.TempDir(), Key: func() *key.Ring { return ring }, Authority: "https://127.0.0.1:1", Problems: &problemtest.List{},
		Serve: func(context.Context, events.HTTPS, *Manager) {},
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The cluster's record is encrypted, follows the key, and is repaired from a node's disk.
func TestRecordSurvives(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ctx, old, next := faketime.Member(t).Bus(0), t.Context(), key.New(), key.New()
		ring := bustest.NewRing(t, old)
		o := options(t, b, nil)
		o.Key = func() *key.Ring { return ring }
		s := newShared(o, "a.test")
		stored := store.Certificate(b, s.id)
		put := func(text string, got time.Time) {
			s.issued(record{PEM: text, Got: got})
			must(t, s.update(ctx, nil))
		}
		newNode := func() string { return newShared(options(t, b, ring), "a.test").fresh(ctx).PEM }
		put("PRIVATE 1", t0)
		backup, _, err := stored.Get(ctx)
		must(t, err)
		if disk, err := os.ReadFile(s.file()); err != nil || key.SealedBy(string(disk)) == "" || key.SealedBy(backup.Text) == "" {
			t.Errorf("not encrypted: %q, %q, %v", backup, disk, err)
		}
		put("PRIVATE 2", t0.Add(day))
		_, seq, err := stored.Get(ctx)
		must(t, err)
		must(t, stored.Put(ctx, backup, seq))
		must(t, newShared(o, "a.test").update(ctx, nil))
		if got := newNode(); got != "PRIVATE 2" {
			t.Errorf("after a restore: %q", got)
		}
		ring = bustest.NewRing(t, next) // The old key is gone before the node has noticed the new one.
		must(t, s.update(ctx, nil))
		if got, disk := newNode(), newShared(o, "a.test").now.Load().PEM; got != "PRIVATE 2" || disk != got {
			t.Errorf("with a new key: %q, and on disk %q", got, disk)
		}
		_, seq, _ = stored.Get(ctx)
		must(t, s.update(ctx, nil))
		if _, after, _ := stored.Get(ctx); after != seq {
			t.Error("a record that is right was written again")
		}
	})
}

// Three nodes ask once, all report the authority's reason, and the problem goes with the name.
func TestOneAttemptForAllNodes(t *testing.T) {
	t.Parallel()
	var asked atomic.Int32
	ca := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		asked.Add(1)
		w.Header().Set("Retry-After", "3600")
		http.Error(w, `{"type":"urn:ietf:params:acme:error:rateLimited","detail":"too many"}`, http.StatusTooManyRequests)
	}))
	defer ca.Close()
	root := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Certificate().Raw}))
	config := events.Catalog{Cluster: &events.Cluster{URL: "https://a.test", HTTPS: &events.HTTPS{Authority: ca.URL, Root: root}}}
	b, ring := bustest.New(t, 1).Bus(0), bustest.NewRing(t)
	var nodes []*Manager
	for _, r := range []*key.Ring{ring, ring, ring, nil} {
		m := New(*options(t, b, r))
		m.Configure(config)
		t.Cleanup(start(t.Context(), m.Run))
		nodes = append(nodes, m)
	}
	wants := []string{"a.test has no certificate: the authority says: too many", "too many", "too many", "needs a cluster key"}
	for i, m := range nodes {
		testkit.Eventually(t, wants[i], func() bool { return reports(m, wants[i]) })
	}
	if n := asked.Load(); n != 1 {
		t.Errorf("the authority was asked %d times", n)
	}
	for _, m := range nodes {
		m.Configure(events.Catalog{})
		testkit.Eventually(t, "the problem is gone", func() bool { return !reports(m, "") })
	}
}
