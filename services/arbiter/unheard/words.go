package unheard

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/reach"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/oncall"
)

const (
	// mostListed is how many unheard outages are a problem each. One more problem counts the others.
	mostListed = 5
	// mostNamed is how many recipients a reason names.
	mostNamed = 3
	// longestFailure is how many bytes of a service's answer a reason has.
	longestFailure = 200
)

// Problems returns the unheard outages as problems of dmonitor itself, by keys that last and sort as the outages do. Every node has the
// same words for an outage, so people read each once.
func (j *Judgement) Problems() map[string]events.Problem {
	all := map[string]events.Problem{}
	listed := j.Unheard[:min(len(j.Unheard), mostListed)]
	for _, o := range listed {
		all[fmt.Sprintf("%s %d %s", events.ProblemUnheard, o.opened.Unix(), o.ID)] = o.Problem
	}
	if more := j.Unheard[len(listed):]; len(more) > 0 {
		all[events.ProblemUnheard+" more"] = events.Problem{
			Kind: events.ProblemUnheard, Urgent: true,
			Text: "nobody has heard of " + events.Count(len(more), "more outage") + " either", Remedy: "dmonitor status lists all that are down",
		}
	}
	return all
}

// problem says that an outage is unheard, why, and what to do.
func (c *outageCase) problem(s *story, now time.Time) events.Problem {
	name := c.Check.String()
	if c.alert != nil {
		name = fmt.Sprintf("%s (%s)", name, events.Excerpt(c.alert.Title))
	}
	remedy := fmt.Sprintf("if you are dealing with it: dmonitor ack %s; ", c.Check)
	if reach.Orphan(c.catalog, c.Check) {
		remedy += reach.OrphanRemedy(c.catalog, c.Check)
	} else {
		remedy += "to see what was tried: dmonitor why " + c.Check.String()
	}
	return events.Problem{
		Kind: events.ProblemUnheard, Urgent: true, Remedy: remedy,
		Text: fmt.Sprintf("nobody has heard that %s is down: %s", name, c.reason(s, now)),
	}
}

// reason says what became of the notifications.
func (c *outageCase) reason(s *story, now time.Time) string {
	if len(c.recipients) == 0 {
		return "it has no recipients, and no file in alert.d is an operator's"
	}
	failures, machines := map[string]verdict{}, map[string]verdict{}
	for _, v := range slices.SortedFunc(maps.Values(s.verdicts), func(a, b verdict) int { return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.failure, b.failure)) }) {
		switch {
		case v.accepted && reach.IsMachine(v.to):
			machines[v.to] = v
		case v.failure != "":
			failures[v.to] = v
		}
	}
	var parts []string
	if failed := slices.Sorted(maps.Keys(failures)); len(failed) > 0 {
		parts = append(parts, fmt.Sprintf("the notification to %s has failed (%s)", few(failed), failures[failed[0]].failure))
	} else if people := slices.DeleteFunc(oncall.All(c.catalog, c.recipients, now), func(to string) bool { return !c.counts(to, now) }); len(people) > 0 {
		parts = append(parts, "no notification to "+few(people)+" has been accepted")
	}
	if len(machines) > 0 {
		parts = append(parts, "it has only reached "+few(slices.Sorted(maps.Keys(machines)))+", which wakes nobody")
	}
	return cmp.Or(strings.Join(parts, "; "), "its recipients stand for nobody")
}

func few(names []string) string {
	if len(names) <= mostNamed {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:mostNamed], ", "), len(names)-mostNamed)
}
