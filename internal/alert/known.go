package alert

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Some requests name a key that several alerts share, such as the resolve of a group. The receiving node asks the arbiters which alerts
// those are, and then sends a report for each. So all arbiters take the same reports, whatever each of them knows.

// mostTexts is how many texts of members an answer has, so that it fits into one message.
const mostTexts = 100

// Question asks about the alerts of some keys.
type Question struct {
	Groups   []string `json:"groups"`             // see Report.Group
	Members  bool     `json:"members,omitempty"`  // not only each key's own alert
	Warnings bool     `json:"warnings,omitempty"` // with the texts of members that are open as warnings
}

// State is how an alert is now.
type State struct {
	Group   string        `json:"group"`
	Member  string        `json:"member,omitempty"`
	Latest  time.Time     `json:"latest"` // of its reports
	Open    bool          `json:"open,omitempty"`
	Host    string        `json:"host,omitempty"` // this and the rest only if it is open
	Warning bool          `json:"warning,omitempty"`
	Expire  time.Duration `json:"expire,omitempty"`
	Alert   *events.Alert `json:"alert,omitempty"` // of the key's own alert, and as the question says

	// Disputed means that it has ended, but an arbiter still has it open. The end may be on one node only, if its sender got an error.
	Disputed bool `json:"-"`
}

// NeedsEnd reports whether a request that ends the alert has to say so.
func (s State) NeedsEnd() bool { return s.Open || s.Disputed }

// Known is the answer to a Question.
type Known struct {
	Alerts []State `json:"alerts,omitempty"` // also those that have ended within Memory
	Older  bool    `json:"older,omitempty"`  // some node takes all alerts of a key for one
	Unsure bool    `json:"unsure,omitempty"` // the records couldn't be read, so alerts may be missing
}

// Own returns a key's own alert, or the zero value.
func (k Known) Own(group string) State {
	for _, s := range k.Alerts {
		if s.Group == group && s.Member == "" {
			return s
		}
	}
	return State{}
}

// Of returns the alerts of a key that meet a condition, its own one included.
func (k Known) Of(group string, meets func(State) bool) []State {
	return slices.DeleteFunc(slices.Clone(k.Alerts), func(s State) bool { return s.Group != group || !meets(s) })
}

// Open returns the open alerts of a key.
func (k Known) Open(group string) []State {
	return k.Of(group, func(s State) bool { return s.Open })
}

// Combine returns what several arbiters know together. For each alert, the one that has the latest report is right.
func Combine(answers []Known) Known {
	all := Known{Unsure: true}
	var states []State
	for _, k := range answers {
		states = append(states, k.Alerts...)
		all.Older = all.Older || k.Older
		all.Unsure = all.Unsure && k.Unsure
	}
	slices.SortStableFunc(states, func(a, b State) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Member, b.Member), b.Latest.Compare(a.Latest))
	})
	for _, s := range states {
		n := len(all.Alerts)
		if n == 0 || all.Alerts[n-1].Group != s.Group || all.Alerts[n-1].Member != s.Member {
			all.Alerts = append(all.Alerts, s)
		} else if newest := &all.Alerts[n-1]; s.Open && !newest.Open {
			newest.Disputed, newest.Host = true, s.Host
		}
	}
	return all
}

// Answer returns what the book knows. Nobody may change the texts.
func (b *Book) Answer(q Question) Known {
	known, texts := Known{Older: b.oldest < exactFormat}, 0
	for _, group := range q.Groups {
		if e := b.entries[group]; e != nil {
			known.Alerts = append(known.Alerts, e.now(group))
		}
		if !q.Members {
			continue
		}
		for _, id := range slices.Sorted(maps.Keys(b.members[group])) {
			s := b.members[group][id].now(group)
			if q.Warnings && s.Warning && texts < mostTexts {
				texts++
			} else {
				s.Alert = nil
			}
			known.Alerts = append(known.Alerts, s)
		}
	}
	return known
}

// now returns the state of an entry. If its record is lost, the log says it.
func (e *entry) now(group string) State {
	s := State{Group: group, Member: e.member, Latest: e.view.Latest, Open: e.open()}
	if last := e.state.last; e.state.on() {
		s.Host, s.Warning, s.Expire, s.Alert = e.view.check(last).Host, last.Warning, last.Expire, e.view.text(last)
		return s
	}
	for _, logged := range e.slots {
		if s.Open && logged.outage != nil {
			s.Host, s.Alert, s.Latest = logged.check.Host, logged.outage.Alert, logged.at
		}
	}
	return s
}

// enrol notes the group of an entry, once its record names one.
func (b *Book) enrol(e *entry) {
	if e.group != "" || e.view.Group == "" {
		return
	}
	e.group, e.member = e.view.Group, e.view.Member
	if b.members[e.group] == nil {
		b.members[e.group] = map[string]*entry{}
	}
	b.members[e.group][e.view.ID] = e
}

// dismiss undoes enrol.
func (b *Book) dismiss(e *entry) {
	delete(b.members[e.group], e.view.ID)
	if len(b.members[e.group]) == 0 {
		delete(b.members, e.group)
	}
}
