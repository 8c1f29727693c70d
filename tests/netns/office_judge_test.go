//go:build netns

package netns

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// resultLog has the results of a node, in the order of their arrival.
type resultLog struct {
	mu  sync.Mutex
	all []events.Result
}

func (l *resultLog) add(r events.Result) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, r)
}

func (l *resultLog) since(start int) []events.Result {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.all[start:]
}

func isUp(r events.Result) bool    { return r.Status.Vote() == events.Up }
func isNotUp(r events.Result) bool { return !isUp(r) }

// awaitRuns waits until each target has had n more regular runs with a certain result.
func (o *office) awaitRuns(n int, result string, matches func(events.Result) bool, targets []target) {
	o.t.Helper()
	start := len(o.results.since(0))
	rig.Until(o.t, fmt.Sprintf("%d checks are %s in %d more runs", len(targets), result, n), func() bool {
		runs := map[events.Check]int{}
		for _, r := range o.results.since(start) {
			if isRegular := r.Confirms == ""; isRegular && matches(r) {
				runs[r.Check]++
			}
		}
		return !slices.ContainsFunc(targets, func(t target) bool { return runs[t.Check] < n })
	})
}

// history returns the events of all stored outages, the oldest first.
func (o *office) history() (all []events.Outage) {
	o.t.Helper()
	var out string
	rig.Until(o.t, "the history can be read", func() bool {
		var code int
		out, _, code = o.node.RunAll("outages", "--json")
		return code == 0
	})
	for line := range strings.Lines(out) {
		var event events.Outage
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			o.t.Fatalf("outages --json printed %q: %v", line, err)
		}
		all = append(all, event)
	}
	return all
}

// subjects returns the subjects of the mails that contain a text.
func (o *office) subjects(text string) (found []string) {
	for _, m := range o.inbox.Mails() {
		if strings.Contains(m.Subject, text) {
			found = append(found, m.Subject)
		}
	}
	return found
}

func (o *office) allSubjects() []string { return o.subjects("") }

// wantNobodyBlamed ends the test if an outage is stored, or if a mail says that a check is down or blind.
func (o *office) wantNobodyBlamed() {
	o.t.Helper()
	var blamed []string
	for _, event := range o.history() {
		if event.Event == events.Opened {
			blamed = append(blamed, event.Check.String())
		}
	}
	alarms := slices.Concat(o.subjects("DOWN"), o.subjects("BLIND"))
	if len(blamed)+len(alarms) > 0 {
		mails := o.allSubjects()
		o.t.Fatalf("%d false outages and %d mails, although all hosts were up\noutages: %v\nmails: %q", len(blamed), len(mails), blamed, mails)
	}
}

func (o *office) wantMailsAtMost(limit int) {
	o.t.Helper()
	if mails := o.allSubjects(); len(mails) > limit {
		o.t.Fatalf("she got %d mails, want %d at most: %q", len(mails), limit, mails)
	}
}

// awaitNotified waits until a DOWN mail has named each target. Their outages must be stored, and still be open.
func (o *office) awaitNotified(targets []target) {
	o.t.Helper()
	for _, target := range targets {
		rig.Until(o.t, "a DOWN mail about "+target.String(), func() bool { return o.mailedDown(target) })
	}
	last := map[events.Check]events.Event{}
	for _, event := range o.history() {
		last[event.Check] = event.Event
	}
	for _, target := range targets {
		if last[target.Check] != events.Opened {
			o.t.Errorf("%s is down, but its last event in the history is %q", target.Check, last[target.Check])
		}
	}
}

func (o *office) mailedDown(t target) bool {
	about := inbox.Header{Name: "X-Dmonitor-Check", Value: t.String()}
	return slices.ContainsFunc(o.inbox.Mails(), func(m inbox.Mail) bool {
		return strings.HasPrefix(m.Subject, "DOWN") && slices.Contains(m.Headers, about)
	})
}
