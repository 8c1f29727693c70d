package bus_test

import (
	"os"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// bucketOf returns a lone member to which these nodes have contributed, in this order. Each has a host of its own name.
func bucketOf(t *testing.T, nodes ...string) *bus.Bus {
	t.Helper()
	b := bustest.New(t, 1).Bus(0)
	for _, node := range nodes {
		must(t, b.PutContribution(within(t), contribution(node, node)))
	}
	return b
}

// knows checks the hosts of the configuration that is in force, and of the one for the next start.
func knows(t *testing.T, what string, r *bus.Restarted, data string, want ...string) {
	t.Helper()
	if r.InForce == nil {
		t.Fatalf("%s: nothing is in force", what)
	}
	stored, err := bus.Remembered(data)
	must(t, err)
	for where, cat := range map[string]events.Catalog{"in force": *r.InForce, "on disk": events.Merge(stored)} {
		var hosts []string
		for _, d := range cat.Sorted() {
			hosts = append(hosts, d.Host)
		}
		if !slices.Equal(hosts, want) {
			t.Errorf("%s: %q %s, want %q", what, hosts, where, want)
		}
	}
}

// A copy that its leader doesn't confirm replaces neither the configuration in force nor the remembered one.
func TestOlderCopyReplacesNothing(t *testing.T) {
	t.Parallel()
	whole, older := bucketOf(t, "a", "b"), bucketOf(t, "a")
	for _, tc := range []struct {
		what           string
		leader, atHand *bus.Bus
	}{
		{"no leader, and the last write is missing", nil, older},
		{"no leader, and a gap in a copy with more writes", nil, bucketOf(t, "a", "a", "a")},
		{"no leader, and an empty copy", nil, bucketOf(t)},
		{"behind the leader", whole, older},
	} {
		data := t.TempDir()
		r := bus.Restart(data)
		r.Read(within(t), whole, whole)
		r.Read(within(t), nil, tc.atHand)
		knows(t, tc.what+", while running", r, data, "a", "b")
		r = bus.Restart(data)
		r.Read(within(t), tc.leader, tc.atHand)
		knows(t, tc.what+", after a restart", r, data, "a", "b")
		r.NewFollower()
		r.Read(within(t), tc.leader, tc.atHand)
		knows(t, tc.what+", for a later follower", r, data, "a", "b")
	}
}

// What the leader has takes effect, even if that is less, or a restored bucket with fewer writes.
func TestLeaderReplacesWhatIsRemembered(t *testing.T) {
	t.Parallel()
	b, data := bucketOf(t, "a", "b", "c"), t.TempDir()
	bus.Restart(data).Read(within(t), b, b)
	_, err := b.DropContribution(within(t), "c")
	must(t, err)
	r := bus.Restart(data)
	r.Read(within(t), nil, b)
	knows(t, "without a leader", r, data, "a", "b", "c")
	r.Read(within(t), b, b)
	knows(t, "after a removal", r, data, "a", "b")
	restored, empty := bucketOf(t, "d"), bucketOf(t)
	r.Read(within(t), restored, restored)
	knows(t, "after a restore", r, data, "d")
	r.Read(within(t), empty, empty)
	knows(t, "in a new cluster", r, data)
}

// A process that knows no configuration takes any copy, unless it is empty: that would look like "nothing to check".
func TestAnyCopyIsBetterThanNothing(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	r := bus.Restart(data)
	r.Read(within(t), nil, bucketOf(t))
	if r.InForce != nil {
		t.Errorf("in force: %+v", r.InForce)
	}
	r.Read(within(t), nil, bucketOf(t, "a"))
	knows(t, "without a leader", r, data, "a")
}

// A bucket that was set back to a snapshot of its disk takes effect in a process that has read later writes.
func TestLeaderThatWasSetBack(t *testing.T) {
	t.Parallel()
	c, snapshot, data := bustest.New(t, 1), t.TempDir(), t.TempDir()
	must(t, c.Bus(0).PutContribution(within(t), contribution("a", "before")))
	c.Stop(0)
	must(t, os.CopyFS(snapshot, os.DirFS(c.Options(0).Data)))
	c.Start(0)
	must(t, c.Bus(0).PutContribution(within(t), contribution("a", "after")))
	r := bus.Restart(data)
	r.Read(within(t), c.Bus(0), c.Bus(0))
	knows(t, "at first", r, data, "after")
	setBack := bustest.On(t, snapshot).Bus(0)
	r.Read(within(t), setBack, setBack)
	knows(t, "set back", r, data, "before")
}
