package alert

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Some requests name a key that several alerts share, such as the resolve of a group. The receiving node asks the arbiters which alerts
// those are, and then sends a report for each. So all arbiters take the same reports, whatever each of them knows.

// Limits of the members of a key in an answer, so that it fits into one message.
const (
	mostTexts   = 100
	mostRefused = 5000 // as many as a request can list

	MostExamples = 4
)

// Question asks about the alerts of some keys.
type Question struct {
	Groups   []string `json:"groups"`             // see Report.Group
	Members  bool     `json:"members,omitempty"`  // not only each key's own alert
	Warnings bool     `json:"warnings,omitempty"` // with the texts of members that are open as warnings: see Inquire
	From     string   `json:"from,omitempty"`     // the first member whose text is wanted

	Named    []string `json:"named,omitempty"`    // these members, with their texts
	Examples bool     `json:"examples,omitempty"` // some of the members that are open
}

// wantsText reports whether an answer should have the text of a member.
func (q Question) wantsText(s State) bool {
	return slices.Contains(q.Named, s.Member) || q.Warnings && s.Warning && s.Member >= q.From
}

// State is how an alert is now.
type State struct {
	Group   string        `json:"group"`
	Member  string        `json:"member,omitempty"`
	Latest  time.Time     `json:"latest"`          // of its reports
	Fired   bool          `json:"fired,omitempty"` // otherwise all its reports are about nothing
	Open    bool          `json:"open,omitempty"`
	Host    string        `json:"host,omitempty"` // this and the rest only if it needs an end
	Warning bool          `json:"warning,omitempty"`
	Expire  time.Duration `json:"expire,omitempty"`
	Alert   *events.Alert `json:"alert,omitempty"` // of the key's own alert, and as the question says

	// Disputed means that it has ended, but an arbiter still has it open. The end may be on one node only, if its sender got an error.
	Disputed bool `json:"-"`
}

// NeedsEnd reports whether a request that ends the alert has to say so.
func (s State) NeedsEnd() bool { return s.Open || s.Disputed }

func (s State) isWarningWithoutText() bool { return s.Open && s.Warning && s.Alert == nil }

// Known is the answer to a Question.
type Known struct {
	Alerts []State `json:"alerts,omitempty"` // also those that have ended within Memory
	Unsure bool    `json:"unsure,omitempty"` // the records couldn't be read, so alerts may be missing

	Refused map[string][]string `json:"refused,omitempty"` // by group: the members that fire, but for which an overflow stands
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

// Unended returns the members of a key that its end has to name. The key's own alert is "".
func (k Known) Unended(group string) []string {
	members := slices.Clone(k.Refused[group])
	for _, s := range k.Of(group, State.NeedsEnd) {
		members = append(members, s.Member)
	}
	slices.Sort(members)
	return slices.Compact(members)
}

// HasFired reports whether an alert of a key has fired, as far as anybody remembers.
func (k Known) HasFired(group string) bool {
	return len(k.Refused[group]) > 0 || len(k.Of(group, func(s State) bool { return s.Fired })) > 0
}

// Inquire asks a question, and asks again for the texts of warnings that didn't fit into the answer. If it can't get them all, the answer
// is unsure.
func Inquire(q Question, ask func(Question) (Known, error)) (Known, error) {
	k, err := ask(q)
	if err != nil || !q.Warnings {
		return k, err
	}
	for i := range k.Alerts {
		s := &k.Alerts[i]
		if !s.isWarningWithoutText() {
			continue
		}
		more, err := ask(Question{Groups: []string{s.Group}, Members: true, Warnings: true, From: s.Member})
		k.complete(more)
		if err != nil || s.isWarningWithoutText() {
			k.Unsure = true
			break
		}
	}
	return k, nil
}

// complete replaces the warnings without a text by what a later answer says about them.
func (k Known) complete(later Known) {
	states := map[[2]string]State{}
	for _, s := range later.Alerts {
		states[[2]string{s.Group, s.Member}] = s
	}
	for i, s := range k.Alerts {
		if now, has := states[[2]string{s.Group, s.Member}]; has && s.isWarningWithoutText() {
			k.Alerts[i] = now
		}
	}
}

// Combine returns what several arbiters know together. For each alert, the one that has the latest report is right.
func Combine(answers []Known) Known {
	all := Known{Unsure: true, Refused: map[string][]string{}}
	var states []State
	for _, k := range answers {
		states = append(states, k.Alerts...)
		all.Unsure = all.Unsure && k.Unsure
		for group, members := range k.Refused {
			all.Refused[group] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(all.Refused[group], members))))
		}
	}
	slices.SortStableFunc(states, func(a, b State) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Member, b.Member), b.Latest.Compare(a.Latest))
	})
	for _, s := range states {
		n := len(all.Alerts)
		if n == 0 || all.Alerts[n-1].Group != s.Group || all.Alerts[n-1].Member != s.Member {
			all.Alerts = append(all.Alerts, s)
			continue
		}
		newest := &all.Alerts[n-1]
		newest.Fired = newest.Fired || s.Fired
		if s.Open && !newest.Open {
			newest.Disputed = true
			newest.Host = s.Host
			newest.Alert = s.Alert
		}
	}
	return all
}
