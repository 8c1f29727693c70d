package store

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// auditLines returns the audit as sentences, the oldest first.
func auditLines(t *testing.T, b *bus.Bus, f AuditFilter) (all []string) {
	t.Helper()
	entries, err := NewAudit(b).List(t.Context(), f)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range slices.Backward(entries) {
		all = append(all, e.Who()+" "+e.What())
	}
	return all
}

func wantAudit(t *testing.T, b *bus.Bus, f AuditFilter, want ...string) {
	t.Helper()
	if got := auditLines(t, b, f); !slices.Equal(got, want) {
		t.Errorf("the audit has, for %+v:\n%s\nwant:\n%s", f, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// filesOf returns a node's configuration with an ssh check for each host, and its interval in minutes.
func filesOf(minutes map[string]int) []events.Contribution {
	c := events.Contribution{Node: "fra", Time: time.Now()}
	for host, n := range minutes {
		c.Checks = append(c.Checks, events.Definition{
			Host: host, Test: "ssh", Plugin: "ssh", Interval: events.Millis(time.Duration(n) * time.Minute), Edited: c.Time,
		})
	}
	return []events.Contribution{c}
}

func see(t *testing.T, files []events.Contribution, nodes ...*FileAudit) {
	t.Helper()
	var all sync.WaitGroup
	for _, f := range nodes {
		all.Go(func() {
			if err := f.Record(t.Context(), events.Merge(files), time.Now()); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	time.Sleep(time.Millisecond) // The audit is sorted by time.
}

// Each edit is recorded once, whether nodes see it at the same moment, late, together with others, or after a restart.
func TestEditsAreRecordedOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		first := filesOf(map[string]int{"a": 1, "b": 1})
		time.Sleep(time.Second) // The files are older than the nodes.
		node := func(known []events.Contribution) *FileAudit { return NewFileAudit(b, known, time.Now()) }
		one, two, slow, skips := node(nil), node(nil), node(first), node(first)
		see(t, first, one, two)
		steps := []map[string]int{{"a": 2, "b": 1}, {"a": 1, "b": 1}, {"a": 2, "b": 1}, {"a": 2, "c": 1}}
		for _, step := range steps {
			see(t, filesOf(step), one, two)
		}
		for _, step := range steps {
			see(t, filesOf(step), slow)
		}
		see(t, filesOf(steps[3]), node(first), node(nil))
		last := filesOf(map[string]int{"a": 2, "c": 5})
		see(t, last, skips)
		see(t, last, one, two, slow)
		last[0].Checks = append(slices.Clone(last[0].Checks), events.Definition{Host: "by-api", Test: "ssh"})
		for i := range 2 { // Only touched.
			last[0].Checks[i].Edited = last[0].Checks[i].Edited.Add(-time.Hour)
		}
		see(t, last, one)
		const up = "file on fra changed a/ssh: interval from 1m to 2m"
		wantAudit(t, b, AuditFilter{}, up, "file on fra changed a/ssh: interval from 2m to 1m", up,
			"file on fra removed b/ssh", "file on fra added c/ssh", "file on fra changed c/ssh")
	})
}

// The audit names arguments but never shows them, follows people.d, and counts what is too much to list.
func TestWhatEditsSay(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, hosts := faketime.Member(t).Bus(0), map[string]int{"a": 1}
		before, next := filesOf(hosts), filesOf(hosts)
		one, two := NewFileAudit(b, before, time.Now()), NewFileAudit(b, before, time.Now())
		next[0].Checks[0].Args = []string{"--password", "hunter2"}
		next[0].Logins.People = []events.Person{{Name: "ann", Role: events.Editor, Hosts: []string{"@web"}}}
		see(t, next, one, two)
		wantAudit(t, b, AuditFilter{}, "file on fra added people.d/ann: role editor, hosts @web", "file on fra changed a/ssh: arguments")
		for i := range 1000 {
			hosts[fmt.Sprint("h", i)] = 1
		}
		see(t, filesOf(hosts), one)
		see(t, filesOf(hosts), two)
		if got := auditLines(t, b, AuditFilter{}); len(got) != 2+mostEdits+1 || got[2] != "file on fra removed people.d/ann" || !strings.Contains(got[len(got)-1], "802 added") {
			t.Errorf("%d entries, from %q to %q", len(got), got[2], got[len(got)-1])
		}
	})
}

// Silences and acknowledgements are in the audit, whoever stored them, and filters find them.
func TestAuditOfOrders(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ctx := faketime.Member(t).Bus(0), t.Context()
		ok := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		done, err := b.Do(ctx, events.Order{By: "ann", Kind: events.OrderSilence, Pattern: "db*", For: events.Millis(time.Hour), Because: "deploy\nnow"}, nil)
		ok(err)
		_, err = b.Do(ctx, events.Order{By: "bob", Kind: events.OrderLift, Silence: done.Silence.ID}, nil)
		ok(err)
		const outage = "0123456789abcdef"
		ok(b.PutRemark(ctx, events.Remark{
			ID: events.RemarkID(outage, events.Acknowledged, 1), Outage: outage, Host: "www", Test: "ssh", Kind: events.Acknowledged, Step: 1,
			Time: time.Now().Add(time.Second), By: "kim@example.com", Reason: "on it",
		}))
		form := AuditEntry{ID: "x", Time: time.Now().Add(2 * time.Second), Kind: AuditCheck, By: "ann", Action: "added", Target: "db1/ssh", AsFile: true, Detail: "nonsense"}
		ok(NewAudit(b).Record(ctx, form))
		ok(NewAudit(b).Record(ctx, form))
		see(t, filesOf(map[string]int{"db1": 1}), NewFileAudit(b, filesOf(nil), time.Now()))
		silenced, lifted, acked, added := "ann silenced db*: for 1h (deploy now)", "bob removed the silence of db*", "kim@example.com acknowledged www/ssh: on it", "ann added db1/ssh: nonsense"
		wantAudit(t, b, AuditFilter{}, silenced, lifted, acked, added)
		wantAudit(t, b, AuditFilter{By: "ann"}, silenced, added)
		wantAudit(t, b, AuditFilter{Kind: AuditAck}, acked)
		wantAudit(t, b, AuditFilter{Pattern: "db1/ssh"}, silenced, lifted, added)
		wantAudit(t, b, AuditFilter{Pattern: "@web", Groups: events.Groups{"web": {"www": true}}}, acked)
		wantAudit(t, b, AuditFilter{Since: form.Time.Add(-time.Millisecond)}, added)

		ok(NewAudit(b).Record(ctx, AuditEntry{Kind: AuditAlert, By: "ann", Action: "raised the alert", Target: "shop/slow-alert-0123456789ab"}))
		wantAudit(t, b, AuditFilter{Pattern: "shop"}, "ann raised the alert shop/slow-alert-0123456789ab")
		ok(NewAudit(b).Record(ctx, AuditEntry{Kind: AuditAlert, By: "ann", Action: "closed 2 alerts of", Target: "pay*"}))
		wantAudit(t, b, AuditFilter{Pattern: "pay1"}, "ann closed 2 alerts of pay*")
	})
}
