package bus_test

import (
	"context"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// follow follows the catalog until the test ends.
func follow(t *testing.T, b *bus.Bus) <-chan events.Catalog {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	got := make(chan events.Catalog, 100)
	ended := make(chan error, 1)
	go func() { ended <- b.FollowCatalog(ctx, func(c events.Catalog) { got <- c }) }()
	t.Cleanup(func() {
		stop()
		receive(t, "the end of FollowCatalog", ended)
	})
	return got
}

// until reads catalogs until one has all these hosts.
func until(t *testing.T, got <-chan events.Catalog, hosts ...string) events.Catalog {
	t.Helper()
	for {
		cat := receive(t, "a catalog with "+hosts[len(hosts)-1], got)
		if !slices.ContainsFunc(hosts, func(h string) bool { _, ok := cat.Checks[check(h)]; return !ok }) {
			return cat
		}
	}
}

// A follower gets the first state, even if it is empty, and then each change, but nothing else. A contribution that can't be
// read does not hide the others.
func catalog(t *testing.T, c *bustest.Cluster) {
	got := follow(t, c.Bus(0))
	if first := receive(t, "the first state", got); len(first.Checks) != 0 {
		t.Errorf("first state: %+v, want none", first)
	}
	put := func(i int, con events.Contribution) {
		t.Helper()
		// The log may be electing a leader because of the tests before.
		eventually(t, "the contribution to be stored", func() bool { return c.Bus(i).PutContribution(within(t), con) == nil })
	}
	began := time.Now()
	put(1, contribution("n1", "one.example.com"))
	until(t, got, "one.example.com")

	_, err := c.Bus(2).JetStream().Publish(within(t), "$KV.CONFIG.broken", []byte(`{"v":1,"node":"other"}`))
	must(t, err)
	same := contribution("n1", "one.example.com")
	same.Time = noon.AddDate(0, 0, 1) // read again, and nothing new in it
	put(1, same)
	put(2, contribution("n2", "two.example.com"))
	cat := until(t, got, "one.example.com", "two.example.com")
	if len(cat.Checks) != 2 || cat.Checks[check("two.example.com")].From != "n2" {
		t.Errorf("catalog: %+v", cat)
	}
	if took := time.Since(began); took > 20*time.Second { // it takes milliseconds; the next reading would be after 30 s
		t.Errorf("called after %v", took)
	}
	if len(got) != 0 {
		t.Errorf("called without a change: %+v", <-got)
	}
	eventually(t, "the copy that answers has both contributions", func() bool { // It may be behind.
		all, err := c.Bus(1).Contributions(within(t))
		must(t, err)
		return len(all) == 2
	})
}

// With a follower in the process, Catalog reads the bucket only after a change. But it is never behind, whatever happened to
// the bucket.
func TestCatalogIsReadOncePerChange(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	got := follow(t, b)
	put := func(node, host string) { t.Helper(); must(t, b.PutContribution(within(t), contribution(node, host))) }
	want := func(what string, hosts ...string) events.Catalog {
		t.Helper()
		cat, err := b.Catalog(within(t))
		must(t, err)
		var have []string
		for _, d := range cat.Sorted() {
			have = append(have, d.Host)
		}
		if !slices.Equal(have, hosts) {
			t.Errorf("%s: %q, want %q", what, have, hosts)
		}
		return cat
	}
	for i := range 20 {
		put("n1", hostN(i))
		want("after a change", hostN(i))
	}
	followed := until(t, got, hostN(19))
	same := func(a, b events.Catalog) bool {
		return reflect.ValueOf(a.Checks).Pointer() == reflect.ValueOf(b.Checks).Pointer()
	}
	eventually(t, "the catalog isn't read again", func() bool { return same(want("unchanged", hostN(19)), followed) })

	s, err := b.JetStream().Stream(within(t), "KV_"+events.BucketConfig)
	must(t, err)
	must(t, s.Purge(within(t)))
	want("after somebody purged the bucket")
	must(t, b.JetStream().DeleteStream(within(t), "KV_"+events.BucketConfig))
	again := s.CachedInfo().Config
	again.RePublish = nil // The follower doesn't notice, so only Catalog can.
	_, err = b.JetStream().CreateStream(within(t), again)
	must(t, err)
	for range 20 {
		put("n1", "new.example.com")
	}
	want("after it was created again, with as many changes", "new.example.com")
}

// A follower that has missed the news of a change finds it with its regular question, even if another follower has read it already.
func TestFollowerFindsMissedChange(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	must(t, b.PutContribution(within(t), contribution("n1", hostN(1))))
	var isCurrent func(context.Context) bool
	eventually(t, "a follower that is current", func() bool {
		isCurrent = bus.DeafFollower(within(t), b)
		return isCurrent(within(t))
	})
	must(t, b.PutContribution(within(t), contribution("n1", hostN(2))))
	if isCurrent(within(t)) {
		t.Error("it is current after a change")
	}
	until(t, follow(t, b), hostN(2))
	if isCurrent(within(t)) {
		t.Error("it is current after another follower has read the change")
	}
}
