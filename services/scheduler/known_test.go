package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A site counts from its first presence until it is forgotten. The node's own contribution never seems to be missing meanwhile.
func TestAgreeFollowsTheKnownSites(t *testing.T) {
	t.Parallel()
	r := &rig{T: t, cluster: bustest.New(t, 1), parts: []*part{{dir: t.TempDir()}}}
	r.write(0, "hosts.d/www/ssh", "")
	r.write(0, "hosts.d/nas.lan/ssh", "")
	r.write(0, "cluster.yaml", "check_from: [{hosts: '*.lan', nodes: n0}]")
	b := r.cluster.Bus(0)
	s, err := New(Options{Bus: b, Node: "n0", Dir: r.parts[0].dir, Defaults: confdir.Defaults{AutoAgree: true}})
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { _ = s.Run(t.Context()) })
	await := func(what, want, heard string) {
		t.Helper()
		var cat events.Catalog
		testkit.Eventually(t, what+", agree is "+want, func() bool {
			_ = b.Publish(&events.Presence{Node: heard, Site: heard, Instance: "a", Format: events.Format})
			cat, _ = b.Catalog(t.Context())
			agree := func(host string) int { return cat.Checks[events.Check{Host: host, Test: "ssh"}].Agree }
			return fmt.Sprint(agree("www"), agree("nas.lan")) == want && slices.Equal(cat.Known, *cmp.Or(s.known.Load(), new([]events.KnownNode)))
		})
		all, _ := b.Contributions(t.Context())
		if at := slices.IndexFunc(all, func(c events.Contribution) bool { return c.Node == "n0" }); at < 0 || !reflects(cat, all[at]) {
			t.Errorf("%s, the node would publish its files again", what)
		}
	}
	await("alone", "1 1", "n0")
	await("with a prober", "2 1", "far")
	s.state.handlePresence(events.Presence{Node: "far", Site: "far", Instance: "a", Leaving: true}, time.Now())
	await("while it is down", "2 1", "n0")
	if done, err := b.Forget(t.Context(), "far"); err != nil || !done.Missed {
		t.Fatal(done, err)
	}
	await("when it is forgotten", "1 1", "n0")
	await("when it comes back", "2 1", "far")
}

// A node that can't be published as known stays out of the checks that one site decides. That is a problem until the write succeeds.
func TestUnknownSiteIsReported(t *testing.T) { faketime.Test(t, unknownSiteIsReported) }

func unknownSiteIsReported(t *testing.T) {
	b, problems := faketime.Member(t).Bus(0), &problemList{}
	kv, err := b.JetStream().KeyValue(t.Context(), events.BucketConfig)
	if err == nil {
		_, err = kv.PutString(t.Context(), events.ConfigKey(events.RevokedName), "damaged")
	}
	if err != nil {
		t.Fatal(err)
	}
	s := &Scheduler{o: Options{Bus: b, Problems: problems}}
	s.leading.Store(true)
	s.known.Store(&[]events.KnownNode{{Node: "n0", Site: "n0"}})
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { _ = s.keepKnown(t.Context()) })
	reported := func() bool {
		_ = b.Publish(&events.Presence{Node: "far", Site: "far", Instance: "a", Format: events.Format})
		return strings.Contains(problems.String(), "can't publish that far runs checks")
	}
	testkit.Eventually(t, "the problem is reported", reported)
	testkit.Eventually(t, "it becomes urgent", func() bool { return reported() && strings.HasPrefix(problems.String(), "URGENT") })
	time.Sleep(2 * events.PresenceTimeout)
	if left := problems.String(); left != "" {
		t.Errorf("after the node has left: %s", left)
	}
	testkit.Eventually(t, "the node is back", reported)
	if err := kv.Delete(t.Context(), events.ConfigKey(events.RevokedName)); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "it is resolved", func() bool { return !reported() })
}

// The first list also has a node that is down, or the node that hears only itself would decide alone.
func TestFirstKnownHasThoseThatAreDown(t *testing.T) { faketime.Test(t, firstKnownHasThoseThatAreDown) }

func firstKnownHasThoseThatAreDown(t *testing.T) {
	b := faketime.Member(t).Bus(0)
	if err := b.PutContribution(t.Context(), events.Contribution{Node: "gone", Time: time.Now()}); err != nil {
		t.Fatal(err)
	}
	s := &Scheduler{o: Options{Bus: b}}
	s.known.Store(new([]events.KnownNode))
	if err := s.addKnown(t.Context(), events.KnownNode{Node: "n0", Site: "n0"}, true); err != nil {
		t.Fatal(err)
	}
	cat, err := b.Catalog(t.Context())
	if err != nil || !cat.Knows("gone") || !cat.Knows("n0") {
		t.Errorf("known: %v, %v; want gone and n0", cat.Known, err)
	}
}

// Three members have formed a cluster, and only one runs checks yet. It may decide alone only when the others have had time to start.
// The scheduler is a program of its own here, and no site.
func TestFormingClusterDoesNotDecideAlone(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 3).Bus(0)
	check := events.Check{Host: "www", Test: "ssh"}
	files, _ := confdir.Read(fstest.MapFS{"hosts.d/www/ssh": {}}, confdir.Defaults{AutoAgree: true})
	if err := b.PutContribution(t.Context(), events.Contribution{Node: "scheduler", Time: time.Now(), Checks: files.Checks}); err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		for sleep.For(t.Context(), 50*time.Millisecond) {
			_ = b.Publish(&events.Presence{Node: "n0", Site: "n0", Instance: "a", Format: events.Format})
		}
	})
	s := &Scheduler{o: Options{Bus: b, Node: "scheduler"}}
	s.known.Store(new([]events.KnownNode))
	wantAgree := func(waited bool, want int) {
		t.Helper()
		if err := s.addKnown(t.Context(), events.KnownNode{Node: "n0", Site: "n0"}, waited); err != nil {
			t.Fatal(err)
		}
		if cat, err := b.WholeCatalog(t.Context()); err != nil || cat.Checks[check].Agree != want {
			t.Fatalf("waited %v: agree is %d, want %d; known: %v, %v", waited, cat.Checks[check].Agree, want, cat.Known, err)
		}
	}
	wantAgree(false, 2)
	wantAgree(true, 1)
}

// Without auto, check_from needs the known nodes, too: the nodes that it names may be one site.
func TestNeedsKnown(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		def   events.Definition
		known []events.KnownNode
		want  bool
	}{
		"a number doesn't":                 {},
		"auto does":                        {def: events.Definition{AutoAgree: true}, want: true},
		"so does check_from":               {def: events.Definition{CheckFrom: true}, want: true},
		"a published list is kept current": {known: []events.KnownNode{{Node: "n0", Site: "n0"}}, want: true},
	} {
		cat := events.Catalog{Checks: map[events.Check]events.Definition{c.def.Check: c.def}, Known: c.known}
		if got := needsKnown(&cat); got != c.want {
			t.Errorf("%s: got %v", rule, got)
		}
	}
}
