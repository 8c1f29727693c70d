//go:build far

package far

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// release is the commit of the last release.
const release = "771d2f1b"

// life is a cluster, and what the steps have done to it.
type life struct {
	*cluster
	program  string
	outages  int
	absences []absence
	judged   time.Time // what happened before has been judged, or is excused
}

// The steps share one cluster. The first one that runs starts it, so each also runs alone.
func TestFar(t *testing.T) {
	l := &life{program: program(t)}
	for _, step := range []struct {
		name string
		from string // the release that the nodes run before; empty: the tested program
		do   func(*testing.T)
	}{
		{"upgrade", release, l.upgrade},
		{"restart", "", l.restart},
		{"pause", "", l.pause},
		{"replace", "", l.replace},
		{"backup", "", l.backup},
		{"storm", "", l.storm},
	} {
		aborted := false
		t.Run(step.name, func(sub *testing.T) {
			aborted = true
			if l.cluster == nil {
				l.begin(t, step.from)
			}
			defer l.judge(sub)
			step.do(sub)
			l.wantCalm(sub)
			aborted = false
		})
		if aborted {
			t.Fatal("the cluster is in no state for further steps")
		}
	}
}

func (l *life) begin(t *testing.T, commit string) {
	first := l.program
	if commit != "" {
		first = rig.ReleasedBinary(t, commit)
	}
	l.cluster = startCluster(t, first, "DMONITOR_LOG_LEVEL=debug") // Only that level says why a connection was closed.
	l.lines.Apart(rig.FarLoss)
	l.judged = time.Now()
}

// upgrade gives one node after the other the tested program. Each mix of versions has an outage.
func (l *life) upgrade(t *testing.T) {
	for _, n := range l.nodes {
		l.without(n, func() {
			n.Stop()
			l.judged = time.Now() // Until now, a node of the last release has run.
			n.Use(l.program)
			n.Start()
		})
		l.outage(t)
	}
}

// restart restarts one node after the other, each as soon as the one before is ready. A host fails while each node starts.
func (l *life) restart(t *testing.T) {
	for _, n := range l.nodes {
		l.without(n, func() {
			n.Stop()
			n.Start()
		})
		l.outage(t)
		awaitReady(t, n)
	}
	rig.Until(t, "the older results are gone, and new ones are kept again", func() bool {
		info, err := rig.Results(t, l.farthest())
		return err == nil && float64(info.State.Bytes) < 0.5*float64(info.Config.MaxBytes) && info.State.Msgs > info.State.NumSubjects
	})
}

// pauseLasts is long enough for the others to take over all that a node leads.
const pauseLasts = 30 * time.Second

// pause freezes the node with the configuration files. A host fails meanwhile, and one afterwards.
func (l *life) pause(t *testing.T) {
	n := l.nodes[0]
	began := time.Now()
	l.without(n, func() {
		n.Freeze()
		defer n.Thaw()
		l.outage(t)
		// This also shows that the judge can read the server's lines.
		rig.Until(t, "the others hang up", func() bool { return l.hungUpOn(n, began) })
		time.Sleep(pauseLasts - time.Since(began))
	})
	l.outage(t)
}

// replace gives the farthest node an empty disk. A host fails while it gets its copies.
func (l *life) replace(t *testing.T) {
	n := l.farthest()
	had := map[string]int64{}
	for _, log := range rig.HistoryLogs {
		had[log] = n.Stored(log)
		if had[log] == 0 {
			t.Fatalf("%s has no copy of %s", n.Name, log)
		}
	}
	l.without(n, func() {
		n.Kill()
		must(t, os.RemoveAll(n.Data()))
		n.Start()
	})
	began := time.Now()
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	watching.Go(func() { wantAddingCopies(ctx, t, n, had) })
	l.outage(t)
	t.Logf("outages took %.1f s", run(t, n, "outages").Seconds())
	for log, size := range had {
		// The oldest entries may have expired.
		rig.Until(t, n.Name+" has its copy of "+log, func() bool { return n.Stored(log) >= size*95/100 })
	}
	t.Logf("%s has its copies after %.0f s: %v bytes", n.Name, time.Since(began).Seconds(), had)
}

// wantAddingCopies asks a node for the status as long as it clearly lacks some of the bytes that its logs had.
func wantAddingCopies(ctx context.Context, t *testing.T, n *rig.Node, had map[string]int64) {
	for answers := 0; ctx.Err() == nil; time.Sleep(time.Second) {
		out, _, _ := n.RunAll("status")
		if !slices.ContainsFunc(rig.HistoryLogs, func(log string) bool { return n.Stored(log) < had[log]*3/4 }) {
			t.Logf("status has said %d times that copies are being added", answers)
			return
		}
		if strings.Contains(out, "1 node may fail") || strings.Contains(out, "too few replicas") {
			t.Errorf("%s while %s gets its copies, status says:\n%s", clock(time.Now()), n.Name, out)
			return
		}
		answers += strings.Count(out, "adding replicas:")
	}
}

// backup makes a backup on the farthest node. A host fails meanwhile.
func (l *life) backup(t *testing.T) {
	var backup sync.WaitGroup
	defer backup.Wait()
	backup.Go(func() {
		took := run(t, l.farthest(), "backup", "-o", filepath.Join(t.TempDir(), "backup"))
		t.Logf("the backup took %.0f s", took.Seconds())
	})
	l.outage(t)
}

// storm lets 100 checks fail at once. The person on call acknowledges them.
func (l *life) storm(t *testing.T) {
	l.wantNotified(t, l.fail(hundred...), "DOWN", hundred...)
	t.Logf("ack took %.1f s", run(t, l.farthest(), "ack", hundredPattern).Seconds())
	l.wantNotified(t, l.mend(), "UP", hundred...)
}

// outage lets a host fail until people are notified, and waits for the mails about its recovery.
func (l *life) outage(t *testing.T) {
	t.Helper()
	host := quick[l.outages%len(quick)]
	l.outages++
	l.wantNotified(t, l.fail(host), "DOWN", host)
	l.wantNotified(t, l.mend(), "UP", host)
}

func (l *life) wantNotified(t *testing.T, since time.Time, state string, names ...string) {
	t.Helper()
	l.awaitMails(t, since, operator, state, names...)
	at := l.awaitMails(t, since, onCall, state, names...)
	t.Logf("%s %d %s, notified after %.1f s", clock(since), len(names), state, at.Sub(since).Seconds())
}

func awaitReady(t testing.TB, n *rig.Node) {
	t.Helper()
	rig.Until(t, n.Name+" is ready", func() bool {
		code, _ := rig.Get("http://"+n.Addr+":8080/readyz", "")
		return code == http.StatusOK
	})
}
