package scheduler

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// String returns the problems, sorted, one per line. Urgent ones are marked.
// problemList shows its problems as lines.
type problemList struct{ problemtest.List }

func (l *problemList) String() string {
	var lines []string
	for _, p := range l.All() {
		line := p.Text
		if p.Urgent {
			line = "URGENT " + line
		}
		if p.Kind != "config" {
			line = p.Kind + ": " + line
		}
		lines = append(lines, line)
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// A mistake in a file is reported with its effect until it is corrected.
func TestReportFiles(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name    string
		inForce string // hosts whose test ssh is checked
		people  bool
		problem confdir.Problem
		want    string
	}{
		{
			"a new check that can't be read", "a", true,
			confdir.Problem{File: "hosts.d/b/ssh", Message: "permission denied"},
			"/etc/dmonitor/hosts.d/b/ssh: permission denied; b/ssh is not monitored",
		},
		{
			"a check that is still as it was", "a b", true,
			confdir.Problem{File: "hosts.d/b/ssh", Line: 3, Message: "agree: no"},
			"/etc/dmonitor/hosts.d/b/ssh:3: agree: no",
		},
		{
			"the only check there is", "", true,
			confdir.Problem{File: "hosts.d/b/ssh", Message: "permission denied"},
			"URGENT /etc/dmonitor/hosts.d/b/ssh: permission denied; no host is monitored",
		},
		{
			"the only recipient", "a", false,
			confdir.Problem{File: "alert.d/ops@example.com", Message: "permission denied"},
			"URGENT /etc/dmonitor/alert.d/ops@example.com: permission denied; nobody is notified of outages",
		},
		{
			"the whole folder", "", false,
			confdir.Problem{File: ".", Message: "permission denied"},
			"URGENT /etc/dmonitor: permission denied; no host is monitored",
		},
		{
			"a node that never had a folder", "", false,
			confdir.Problem{File: ".", Message: "the directory does not exist"},
			"/etc/dmonitor: the directory does not exist",
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			list := &problemList{}
			r := reporter{to: list, dir: "/etc/dmonitor"}
			c := contribution("tokyo", strings.Fields(tc.inForce)...)
			if tc.people {
				c.Recipients = []events.Recipient{{Address: "ann@example.com"}}
			}
			r.update(confdir.Problems{tc.problem}, events.Merge([]events.Contribution{c}))
			if got := list.String(); got != tc.want {
				t.Errorf("reported:\n%s\nwant:\n%s", got, tc.want)
			}
			r.update(nil, events.Catalog{})
			if got := list.String(); got != "" {
				t.Errorf("still there after the repair: %s", got)
			}
		})
	}
}

// A folder full of mistakes leaves room for other problems.
func TestReportMany(t *testing.T) {
	list := &problemList{}
	r := reporter{to: list, dir: "/etc/dmonitor"}
	many := confdir.Problems{}
	for i := range maxReports + 5 {
		many = append(many, confdir.Problem{File: "hosts.d/a/ssh", Line: i + 1, Message: "no"})
	}
	r.update(many, events.Catalog{})
	if n := len(list.All()); n != maxReports+1 || !strings.Contains(list.String(), "/etc/dmonitor has 5 more problems") {
		t.Errorf("%d problems:\n%s", n, list)
	}
}

// A configuration that can't be published is reported: soon if it never can be, otherwise when that has lasted longer than an
// election.
func TestReportUnpublished(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t)
		b.fail = errors.New("no leader")
		b.setContent("a b")
		time.Sleep(3 * time.Second)
		synctest.Wait()
		const text = "can't publish the configuration in /etc/dmonitor, so changes to its 2 checks don't count: no leader"
		if got := b.reports.String(); got != text {
			t.Errorf("during an election: %q", got)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		if got := b.reports.String(); got != "URGENT "+text {
			t.Errorf("after a minute: %q", got)
		}
		b.mu.Lock()
		b.fail = nil
		b.mu.Unlock()
		time.Sleep(lastRetry)
		synctest.Wait()
		if got := b.reports.String(); got != "" {
			t.Errorf("after it was published: %q", got)
		}

		large := contribution("tokyo", "a")
		for i := range 1000 {
			d := large.Checks[0]
			d.Test = fmt.Sprintf("test%d", i)
			d.Note = strings.Repeat("x", events.MaxNote)
			large.Checks = append(large.Checks, d)
		}
		b.read(confdir.Snapshot{Checks: large.Checks}, nil)
		synctest.Wait()
		if got := b.reports.String(); !strings.HasPrefix(got, "URGENT can't publish") || !strings.Contains(got, "bytes, at most") {
			t.Errorf("what is too large: %q", got)
		}
		b.setContent("a")
		if got := b.reports.String(); got != "" {
			t.Errorf("after the notes were shortened: %q", got)
		}
	})
}

// A new file that is meant to lower a person's rights does nothing while it has a mistake.
func TestReportThatAGroupCountsInstead(t *testing.T) {
	t.Parallel()
	inForce := events.Catalog{Logins: events.Logins{People: []events.Person{{Name: "ops", Group: "ops"}, {Name: "ann"}}}}
	for name, want := range map[string]bool{"zed": true, "ann": false} {
		if p := problemOf("/etc/dmonitor", confdir.Problem{File: "people.d/" + name, Message: "bad"}, inForce); strings.Contains(p.Text, "more rights") != want {
			t.Errorf("%s: %s", name, p.Text)
		}
	}
}
