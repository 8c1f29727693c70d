package alerts

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func count(t *testing.T, b *bus.Bus) map[events.Event]int {
	n := map[events.Event]int{}
	testkit.Eventually(t, "the log is read", func() bool {
		clear(n)
		return b.Outages(t.Context(), time.Time{}, func(c bus.Committed) error { n[c.Event]++; return nil }) == nil
	})
	return n
}

// acceptAhead sends a report through node b, whose clock is fast. An attempt that has timed out may count, so all have the same time.
func acceptAhead(t *testing.T, b *bus.Bus, by time.Duration, r alert.Report) {
	t.Helper()
	future := time.Now().Add(by)
	testkit.Eventually(t, "the node whose clock is ahead accepts", func() bool {
		intake := store.NewIntake(b, "b", func() time.Time { return future })
		return intake.Accept(t.Context(), []alert.Report{r}) == nil
	})
}

func TestThreeNodes(t *testing.T) {
	t.Parallel()
	c, names := bustest.New(t, 3), []string{"a", "b", "c"}
	var nodes []*node
	for i, name := range names {
		nodes = append(nodes, start(t, Options{Bus: c.Bus(i), Node: name, Data: t.TempDir()}, names...))
	}

	const burst = 100
	for i, report := range []func(string) alert.Report{fire, resolve} {
		var all sync.WaitGroup
		var reports []alert.Report
		for key := range burst {
			reports = append(reports, report(fmt.Sprint(key)))
		}
		for _, n := range nodes {
			all.Go(func() { n.accept(reports...) })
		}
		all.Wait()
		event := []events.Event{events.Opened, events.Closed}[i]
		testkit.Eventually(t, "the burst is committed", func() bool { return count(t, c.Bus(0))[event] >= burst })
	}
	for _, n := range nodes {
		n.awaitEvents()
	}
	if n := count(t, c.Bus(0)); n[events.Opened] != burst || n[events.Closed] != burst {
		t.Errorf("a burst at all nodes: %v", n)
	}

	acceptAhead(t, c.Bus(1), time.Minute, fire("skew"))
	awaitHistory(t, c.Bus(0), fire("skew"), events.Opened)
	nodes[0].accept(resolve("skew"))
	awaitHistory(t, c.Bus(0), fire("skew"), events.Opened, events.Closed)

	c.Cut(0)
	for _, when := range []string{"before it knows", "when it knows"} {
		if err := nodes[0].intake.Accept(t.Context(), []alert.Report{fire("cut")}); !errors.Is(err, alert.ErrUnsafe) {
			t.Errorf("a node that is cut off, %s: %v", when, err)
		}
		testkit.Eventually(t, "it notices", func() bool { return len(c.Bus(0).Members()) == 0 })
	}
}

// A single arbiter, as in docker-compose.yml, or one whose disk fails, answers when the bus has the alert.
func TestWithoutASecondJournalTheBusHasIt(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, blocked := faketime.Member(t).Client(t), filepath.Join(t.TempDir(), "file")
		if err := store.NewIntake(b, "page", time.Now).Accept(t.Context(), []alert.Report{fire("a")}); !errors.Is(err, alert.ErrUnsafe) {
			t.Errorf("without an arbiter: %v", err)
		}
		if err := os.WriteFile(blocked, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		for i, data := range []string{t.TempDir(), "", blocked} {
			n, r := start(t, Options{Bus: b, Node: "arbiter", Data: data}), fire(fmt.Sprint(i))
			for marks := 1; marks <= 2; marks++ { // The second one is a repetition.
				n.accept(r)
				if got, _, err := n.records.Newest(t.Context(), r.ID()); err != nil || len(got.Marks) < marks {
					t.Errorf("data %q: the bus has %+v, %v", data, got, err)
				}
			}
			awaitHistory(t, b, r, events.Opened)
			n.stop()
		}
	})
}

func TestAnInvalidReportSpoilsItsBatch(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n, bad := start(t, Options{Bus: faketime.Member(t).Bus(0), Node: "a"}), fire("bad")
		bad.Host = "no host"
		configured := alert.Report{Action: alert.Close, Check: events.Check{Host: "db1", Test: "ssh"}, By: "ann"}
		for _, r := range []alert.Report{bad, configured} {
			if err := n.intake.Accept(t.Context(), []alert.Report{fire("a"), r}); err == nil || errors.Is(err, alert.ErrUnsafe) || n.summary().Known > 0 {
				t.Errorf("%+v: %v, %+v", r, err, n.summary())
			}
		}
		n.accept(fire("good"))
		awaitHistory(t, n.o.Bus, fire("good"), events.Opened)
		if s := n.summary(); s.Known != 1 {
			t.Errorf("after a valid report: %+v", s)
		}
	})
}

func TestARestoredAlertIsOpenAndCanExpire(t *testing.T) {
	t.Parallel()
	b, r, data := bustest.New(t, 1).Bus(0), fire("a"), t.TempDir()
	r.Expire = time.Second
	n := start(t, Options{Bus: b, Node: "a"})
	n.Majority(false) // So it doesn't expire here.
	n.accept(r, fire("b"))
	n.awaitIdle()
	var file bytes.Buffer
	if _, err := b.WriteBackup(t.Context(), &file, bus.Secrecy{}); err != nil {
		t.Fatal(err)
	}
	if _, err := bus.RestoreBackup(t.Context(), bytes.NewReader(file.Bytes()), data, nil, zerolog.Nop()); err != nil {
		t.Fatal(err)
	}
	b = bustest.On(t, data).Bus(0)
	start(t, Options{Bus: b, Node: "a", Data: data}).accept(fire("b"), resolve("b"))
	awaitHistory(t, b, fire("b"), events.Opened, events.Closed)
	awaitHistory(t, b, r, events.Opened, events.Removed)
}

func TestPruningLeavesChecksAndOpenAlerts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		n := start(t, Options{Bus: b, Node: "a"})
		for _, key := range []string{"old", "new"} {
			n.accept(fire(key), resolve(key))
			n.awaitIdle()
		}
		n.accept(fire("open"))
		check, old := awaitHistory(t, b, fire("open"), events.Opened)[0], history(t, b, fire("old"))[0]
		check.Test, check.Alert, check.ReportedBy, check.Note = "ssh", nil, "", "x"+events.AlertMark
		_, err := b.Propose(t.Context(), check, 0)
		for _, o := range []events.Outage{old, history(t, b, fire("new"))[0], check} {
			err = errors.Join(err, b.PutDelivery(t.Context(), events.Delivery{
				Notice: events.NoticeID(o.Outage, o.Event, "ann@example.com"), Outcome: events.Sent, Outage: o.Outage, Event: o.Event, Check: o.Check,
				Recipient: "ann@example.com", Time: time.Now(), Attempts: 1,
			}))
		}
		if err != nil {
			t.Fatal(err)
		}
		n.stop()
		shares := map[string]alert.Share{events.StreamOutages: {Messages: 2, Bytes: 1 << 20}}
		if removed, _, err := store.PruneAlerts(t.Context(), b, shares, time.Now().Add(2*time.Hour)); err != nil || removed != 3 {
			t.Fatalf("removed %d: %v", removed, err)
		}
		n = start(t, Options{Bus: b, Node: "a"})
		testkit.Eventually(t, "the records are read", func() bool { return n.summary().Known == 3 })
		n.awaitIdle()
		if got := count(t, b); got[events.Opened] != 3 || got[events.Closed] != 1 || len(history(t, b, fire("old"))) > 0 {
			t.Errorf("events: %v", got)
		}
	})
}

func TestAResolveComesAfterAFastClocksFiring(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		n := start(t, Options{Bus: b, Node: "a"})
		acceptAhead(t, b, time.Hour, fire("a"))
		n.accept(resolve("a"))
		all := awaitHistory(t, b, fire("a"), events.Opened, events.Closed)
		if gap := all[1].Time.Sub(all[0].Time); gap < alert.Tick {
			t.Errorf("the resolve is dated %v after the firing", gap)
		}
	})
}
