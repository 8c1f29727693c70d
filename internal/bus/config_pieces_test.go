package bus_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// large returns a contribution with so many checks that take 8 KiB each.
func large(node string, checks int) events.Contribution {
	c := contribution(node, hostN(0))
	d := c.Checks[0]
	d.Note = strings.Repeat("x", events.MaxNote)
	c.Checks = nil
	for i := range checks {
		d.Host = hostN(i)
		c.Checks = append(c.Checks, d)
	}
	return c
}

// keys returns the keys in the bucket with the configuration, and their sequences.
func keys(t *testing.T, b *bus.Bus) map[string]uint64 {
	t.Helper()
	s, err := b.JetStream().Stream(within(t), "KV_"+events.BucketConfig)
	must(t, err)
	info, err := s.Info(within(t), jetstream.WithSubjectFilter(">"))
	must(t, err)
	all := map[string]uint64{}
	for subject := range info.State.Subjects {
		m, err := s.GetLastMsgForSubject(within(t), subject)
		must(t, err)
		all[strings.TrimPrefix(subject, "$KV.CONFIG.")] = m.Sequence
	}
	return all
}

// A configuration of any size is stored and read. An edit writes one piece and the root. Nothing is left when it fits into one message
// again, or when the node is forgotten.
func TestLargeContribution(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	got := follow(t, b)
	c := large("n1", 1000)
	must(t, b.PutContribution(within(t), contribution("n2", "small.example.com")))
	must(t, b.PutContribution(within(t), c))
	cat := until(t, got, "small.example.com", hostN(0), hostN(999))
	if len(cat.Checks) != 1001 || len(cat.Conflicts) > 0 {
		t.Errorf("%d checks, conflicts %v", len(cat.Checks), cat.Conflicts)
	}
	before := keys(t, b)
	if len(before) < 20 {
		t.Errorf("%d keys in the bucket: not in pieces", len(before))
	}

	for i := range 5 {
		c.Checks = slices.Clone(c.Checks)
		c.Checks[i].Host = fmt.Sprintf("new%d.example.com", i)
		c.Checks[i].Note = ""
		c.Checks[500].Agree = 1 + i
		must(t, b.PutContribution(within(t), c))
		cat = until(t, got, c.Checks[i].Host)
		after := keys(t, b)
		changed := 0
		for key, seq := range after {
			if seq != before[key] {
				changed++
			}
		}
		if changed > 4 || changed < 2 { // the root, and the pieces with the old, the new and the other host
			t.Errorf("edit %d wrote %d messages", i, changed)
		}
		if cat.Checks[check(hostN(500))].Agree != 1+i || len(cat.Checks) != 1001 {
			t.Errorf("edit %d: %+v of %d checks", i, cat.Checks[check(hostN(500))].Agree, len(cat.Checks))
		}
		before = after
	}
	whole, err := b.WholeCatalog(within(t))
	must(t, err)
	if !whole.Equal(cat) {
		t.Error("the whole catalog is another one")
	}

	c.Checks = c.Checks[900:]
	must(t, b.PutContribution(within(t), c))
	for len(cat.Checks) != 101 {
		cat = receive(t, "the small configuration", got)
	}
	if left := keys(t, b); len(left) != 2 {
		t.Errorf("left behind: %v", left)
	}

	must(t, b.PutContribution(within(t), large("n1", 600)))
	dropped, err := b.DropContribution(within(t), "n1")
	must(t, err)
	if len(dropped.Checks) != 600 {
		t.Errorf("%d checks were dropped", len(dropped.Checks))
	}
	if left := keys(t, b); len(left) != 2 {
		t.Errorf("left behind after the node was forgotten: %v", left)
	}
}

// putAndDie begins to store a contribution. The writer dies after a number of pieces.
func putAndDie(t *testing.T, b *bus.Bus, c events.Contribution, pieces int) {
	t.Helper()
	ctx, die := context.WithCancel(within(t))
	defer die()
	var written atomic.Int64
	defer bus.AfterWrites(b, func() {
		if written.Add(1) >= int64(pieces) {
			die()
		}
	})()
	if err := b.PutContribution(ctx, c); !errors.Is(err, context.Canceled) {
		t.Fatalf("the writer died after %d pieces: %v, want context.Canceled", pieces, err)
	}
}

// While the pieces of an edit are stored, and if its writer dies then, everybody has the configuration before it. So has a process that
// starts then.
func TestHalfAnEditIsNotInForce(t *testing.T) {
	t.Parallel()
	cluster := bustest.New(t, 1)
	b := cluster.Bus(0)
	got := follow(t, b)
	must(t, b.PutContribution(within(t), large("n1", 1000)))
	until(t, got, hostN(999))
	next := large("n1", 1000)
	for i := range next.Checks {
		next.Checks[i].Agree = 5
	}
	// The writer dies after any number of pieces.
	for _, after := range []int{1, 7, 20} {
		putAndDie(t, b, next, after)
		for what, reader := range map[string]*bus.Bus{"a member": b, "a client": cluster.Client(t)} {
			cat, err := reader.WholeCatalog(within(t))
			must(t, err)
			if len(cat.Checks) != 1000 {
				t.Errorf("%s has %d checks after %d pieces", what, len(cat.Checks), after)
			}
			for _, d := range cat.Checks {
				if d.Agree == 5 {
					t.Fatalf("%s has half an edit after %d pieces", what, after)
				}
			}
		}
	}
	must(t, b.PutContribution(within(t), next))
	cat, err := b.WholeCatalog(within(t))
	must(t, err)
	if cat.Checks[check(hostN(7))].Agree != 5 {
		t.Error("the next attempt isn't in force")
	}
}

// If pieces are missing, nobody concludes that their checks were removed. A process that had them keeps them.
func TestMissingPiece(t *testing.T) {
	t.Parallel()
	cluster := bustest.New(t, 1)
	b := cluster.Bus(0)
	must(t, b.PutContribution(within(t), large("n1", 1000)))
	must(t, b.PutContribution(within(t), contribution("n2", "small.example.com")))
	if all, err := b.Contributions(within(t)); err != nil || len(all) != 2 {
		t.Fatalf("%d contributions, %v", len(all), err)
	}
	s, err := b.JetStream().Stream(within(t), "KV_"+events.BucketConfig)
	must(t, err)
	must(t, s.Purge(within(t), jetstream.WithPurgeSubject("$KV.CONFIG.n1.3.*")))
	for what, want := range map[string]int{"a member": 1001, "a client": 1} {
		reader := b
		if want == 1 {
			reader = cluster.Client(t)
		}
		cat, err := reader.Catalog(within(t))
		must(t, err)
		if len(cat.Checks) != want {
			t.Errorf("%s has %d checks, want %d", what, len(cat.Checks), want)
		}
		if _, err := reader.WholeCatalog(within(t)); err == nil {
			t.Errorf("%s takes that for the whole configuration", what)
		}
	}
}

// A start without a majority has the last configuration, however large it is.
func TestLargeContributionIsRemembered(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	b := openReady(t, bus.Options{Node: "n1", Data: data, ClientListen: "127.0.0.1:0"})
	ctx, stop := context.WithCancel(within(t))
	got := make(chan events.Catalog, 100)
	done := make(chan struct{})
	go func() { defer close(done); _ = b.FollowCatalog(ctx, func(c events.Catalog) { got <- c }) }()
	must(t, b.PutContribution(within(t), large("n1", 1000)))
	until(t, got, hostN(999))
	stop()
	<-done
	must(t, b.Close(within(t)))
	all, err := bus.Remembered(data)
	must(t, err)
	if len(all) != 1 || len(all[0].Checks) != 1000 {
		t.Errorf("%d contributions", len(all))
	}
}

// An edit may need another number of pieces. If its writer dies before the root, a process that starts then has the configuration before it.
func TestHalfAnEditWithMorePieces(t *testing.T) {
	t.Parallel()
	cluster := bustest.New(t, 1)
	b := cluster.Bus(0)
	must(t, b.PutContribution(within(t), large("n1", 600)))
	putAndDie(t, b, large("n1", 2100), 1)
	cat, err := cluster.Client(t).WholeCatalog(within(t))
	must(t, err)
	if len(cat.Checks) != 600 {
		t.Errorf("a client has %d checks, want those before the edit", len(cat.Checks))
	}
}

// A node that stores its configuration again also stores the pieces that the bucket has lost.
func TestMissingPieceIsStoredAgain(t *testing.T) {
	t.Parallel()
	cluster := bustest.New(t, 1)
	b := cluster.Bus(0)
	c := large("n1", 600)
	must(t, b.PutContribution(within(t), c))
	s, err := b.JetStream().Stream(within(t), "KV_"+events.BucketConfig)
	must(t, err)
	must(t, s.Purge(within(t), jetstream.WithPurgeSubject("$KV.CONFIG.n1.3.*")))
	must(t, b.PutContribution(within(t), c))
	cat, err := cluster.Client(t).WholeCatalog(within(t))
	must(t, err)
	if len(cat.Checks) != 600 {
		t.Errorf("a client has %d checks, want 600", len(cat.Checks))
	}
}

// Maintenance windows may take more room than all checks.
func TestManyWindows(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	c := events.Contribution{Node: "n1", Time: noon}
	for i := range 1000 {
		h := events.HostFile{Host: hostN(i), Planned: noon}
		for range events.MaxWindows {
			h.Windows = append(h.Windows, events.Window{From: noon, Until: noon.AddDate(0, 0, 1), Because: strings.Repeat("x", 100)})
		}
		c.Hosts = append(c.Hosts, h)
	}
	must(t, b.PutContribution(within(t), c))
	cat, err := b.WholeCatalog(within(t))
	must(t, err)
	if len(cat.Hosts) != 1000 {
		t.Errorf("%d hosts, want 1000", len(cat.Hosts))
	}
}

// An operator who forgets a node learns what it had, however much that was.
func TestOperatorForgetsLargeContribution(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	must(t, member.PutContribution(within(t), large("far", 600)))
	got, err := operator.Forget(within(t), "far")
	must(t, err)
	if got.Dropped == nil || len(got.Dropped.Checks) != 600 {
		t.Errorf("%+v", got.Dropped)
	}
}

// While pieces are missing on the bus, the copy for the next start keeps what it has of that node.
func TestMissingPieceIsRemembered(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	b := openReady(t, bus.Options{Node: "n1", Data: data, ClientListen: "127.0.0.1:0"})
	got := follow(t, b)
	must(t, b.PutContribution(within(t), large("n1", 600)))
	until(t, got, hostN(599))
	s, err := b.JetStream().Stream(within(t), "KV_"+events.BucketConfig)
	must(t, err)
	must(t, s.Purge(within(t), jetstream.WithPurgeSubject("$KV.CONFIG.n1.3.*")))
	remembered := func() (checks int) {
		all, err := bus.Remembered(data)
		must(t, err)
		for _, c := range all {
			checks += len(c.Checks)
		}
		return checks
	}
	must(t, b.PutContribution(within(t), contribution("n2", "small.example.com")))
	until(t, got, "small.example.com", hostN(599))
	if n := remembered(); n != 600 {
		t.Errorf("%d checks are remembered, want the 600 from before", n)
	}
	must(t, b.PutContribution(within(t), large("n1", 600)))
	eventually(t, "everything is remembered", func() bool { return remembered() == 601 })
}
