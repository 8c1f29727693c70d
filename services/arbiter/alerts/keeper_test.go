package alerts

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// node is a keeper that runs, and an intake beside it.
type node struct {
	*Keeper
	t      *testing.T
	intake *store.Intake
	stop   func()
}

// start runs a keeper. It believes that there is a majority, and that the peers have arbiters.
func start(t *testing.T, o Options, peers ...string) *node {
	t.Helper()
	logs := &testkit.Log{}
	o.Log = zerolog.New(logs)
	ctx, cancel := context.WithCancel(context.Background())
	var tasks sync.WaitGroup
	n := &node{New(o), t, store.NewIntake(o.Bus, o.Node, time.Now), func() { cancel(); tasks.Wait() }}
	n.Majority(true)
	for _, p := range peers {
		n.Peer(p, true)
	}
	t.Cleanup(func() {
		if n.stop(); t.Failed() {
			t.Logf("log of %s:\n%s", o.Node, logs)
		}
	})
	if err := n.Start(ctx, &tasks); err != nil {
		t.Fatal(err)
	}
	return n
}

// accept tries as senders do.
func (n *node) accept(reports ...alert.Report) {
	n.t.Helper()
	testkit.Eventually(n.t, "the reports are accepted", func() bool { return n.intake.Accept(n.t.Context(), reports) == nil })
}

func (n *node) summary() (s alert.Summary) {
	n.locked(func(now time.Time) { s = n.book.Summary(now) })
	return s
}

func (n *node) awaitIdle() {
	n.t.Helper()
	testkit.Eventually(n.t, "all is written", func() bool { return n.summary().Waiting == 0 })
}

// awaitEvents waits until the node has no event left to commit. Unlike awaitIdle, it doesn't wait the minute for which a repeated report
// may stay in the journal.
func (n *node) awaitEvents() {
	n.t.Helper()
	testkit.Eventually(n.t, "all events are committed", func() bool {
		var later alert.Summary // By then, each event that waits now is late.
		n.locked(func(now time.Time) { later = n.book.Summary(now.Add(events.UncommittedAfter)) })
		return later.Late == 0
	})
}

func fire(key string) alert.Report {
	return alert.Report{
		Sender: "prom", Key: key, Action: alert.Fire, Host: "db1", Name: "DiskFull", Alert: events.Alert{Title: "The disk is full"},
	}
}

func resolve(key string) alert.Report {
	return alert.Report{Sender: "prom", Key: key, Action: alert.Resolve}
}

func history(t *testing.T, b *bus.Bus, r alert.Report) (all []events.Outage) {
	t.Helper()
	_ = b.OutagesOf(t.Context(), alert.CheckOf(r), time.Time{}, func(c bus.Committed) error { all = append(all, c.Outage); return nil })
	return all
}

// awaitHistory waits until an alert has these events.
func awaitHistory(t *testing.T, b *bus.Bus, r alert.Report, want ...events.Event) (all []events.Outage) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprintf("%s has the events %v", r.Key, want), func() bool { all = history(t, b, r); return len(all) >= len(want) })
	var got []events.Event
	for _, o := range all {
		got = append(got, o.Event)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("events of %s: got %v, want %v", r.Key, got, want)
	}
	return all
}

func TestReportsBecomeEventsAndWarnings(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		n, r := start(t, Options{Bus: b, Node: "fra", Data: t.TempDir()}), fire("a")
		n.accept(resolve("unknown"), r, r, alert.Report{Sender: "prom", Key: "a", Action: alert.Acknowledge, By: "Ann B."})
		o := awaitHistory(t, b, r, events.Opened)[0]
		if o.Agree != 1 || len(o.Votes) != 1 || o.Votes[0].Node != "fra" || o.ReportedBy != "prom" || o.Alert.Title != r.Alert.Title {
			t.Errorf("opened: %+v", o)
		}
		n.awaitIdle()
		var remarks []events.Remark
		_ = b.Remarks(t.Context(), time.Time{}, func(r events.Remark) error { remarks = append(remarks, r); return nil })
		if by := events.AcknowledgedBy(o.Outage, remarks); by == nil || by.By != "Ann B." || len(remarks) != 1 {
			t.Errorf("remarks: %+v", remarks)
		}

		r.Warning = true
		n.accept(resolve("a"), r)
		n.awaitIdle()
		awaitHistory(t, b, r, events.Opened, events.Closed)
		if f, err := b.LastFinding(t.Context(), events.FindingWarning, o.Check); err != nil || !f.Ended.IsZero() || f.ReportedBy != "prom" {
			t.Errorf("warning: %+v, %v", f, err)
		}
		if open, err := openAlerts(t.Context(), b); err != nil || open["prom"] != 1 {
			t.Errorf("open alerts: %v, %v", open, err)
		}

		r.Warning = false
		n.accept(r, resolve("a"), r, alert.Report{Action: alert.Close, Check: o.Check, By: "bob", Reason: "known"})
		n.awaitIdle()
		all := awaitHistory(t, b, r, events.Opened, events.Closed, events.Opened, events.Closed, events.Opened, events.Removed)
		if got := all[5].Reason; got != "closed by bob: known" {
			t.Errorf("reason: %q", got)
		}
		if open, err := openAlerts(t.Context(), b); err != nil || len(open) != 0 {
			t.Errorf("open alerts: %v, %v", open, err)
		}
	})
}

// openAlerts counts the open outages and warnings of each file in inbound.d.
func openAlerts(ctx context.Context, b *bus.Bus) (map[string]int, error) {
	last, err := b.LastOutages(ctx)
	if err != nil {
		return nil, err
	}
	open := map[string]int{}
	for _, o := range last {
		if o.Event == events.Opened && o.Alert != nil && !o.Alert.Manual {
			open[o.ReportedBy]++
		}
	}
	findings, err := b.Findings(ctx)
	for _, f := range findings {
		if f.Ended.IsZero() && f.Alert != nil && !f.Alert.Manual {
			open[f.ReportedBy]++
		}
	}
	return open, err
}

func TestWaitingSinceLastsUntilTheAlertIsCommitted(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		log, err := b.JetStream().Stream(t.Context(), events.StreamOutages)
		if err == nil {
			err = b.JetStream().DeleteStream(t.Context(), events.StreamOutages)
		}
		if err != nil {
			t.Fatal(err)
		}
		n := start(t, Options{Bus: b, Node: "a", Data: t.TempDir()})
		n.accept(fire("a"))
		testkit.Eventually(t, "the alert waits", func() bool { return !n.WaitingSince().IsZero() })
		if _, err := b.JetStream().CreateStream(t.Context(), log.CachedInfo().Config); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "no alert waits", func() bool { return n.WaitingSince().IsZero() })
	})
}
