package unheard

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// mostListed is how many unheard outages are a problem each. The last of them names up to mostOthers more.
	mostListed, mostOthers = 3, 12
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
	for i, o := range listed {
		if i == len(listed)-1 {
			rest := others(j.Unheard[len(listed):])
			o.Problem.Text += rest
			o.Problem.Cause += rest
		}
		all[fmt.Sprintf("%s %d %s", events.ProblemUnheard, o.opened.Unix(), o.Check)] = o.Problem
	}
	return all
}

// others returns a sentence that names the unheard outages which are no problem of their own.
func others(all []Outage) string {
	if len(all) == 0 {
		return ""
	}
	var names []string
	for _, o := range all {
		names = append(names, o.Check.String())
	}
	return fmt.Sprintf(". Nobody has heard of %s either: %s", events.Count(len(all), "more outage"), phrase.Few(names, mostOthers))
}

// problem says that an outage is unheard, why, and what to do.
func (c *outageCase) problem(reason string) events.Problem {
	name := c.Check.String()
	if c.alert != nil {
		name = fmt.Sprintf("%s (%s)", name, events.Excerpt(c.alert.Title))
	}
	remedy := fmt.Sprintf("if you are dealing with it: dmonitor ack %s; ", c.Check)
	if oncall.Orphan(c.catalog, c.Check) {
		remedy += oncall.OrphanRemedy(c.catalog, c.Check)
	} else {
		remedy += "to see what was tried: dmonitor why " + c.Check.String()
	}
	state := "is down"
	if c.repeated {
		state = "is down again and again"
	}
	return problem.New(problem.OutageUnheard, events.Problem{
		Subject: c.Check.String(), Cause: reason,
		Urgent: true, Remedy: remedy,
		Text: fmt.Sprintf("nobody has heard that %s %s: %s", name, state, reason),
	})
}

// reason says what became of the notifications.
func (w *Witness) reason(c *outageCase, s *story, now time.Time) string {
	if len(c.recipients) == 0 {
		return "it has no recipients, and there is no operator"
	}
	verdicts := w.verdictsOf(c, s)
	hasCopy := slices.ContainsFunc(verdicts, func(v verdict) bool { return v.accepted && isPerson(v.to) })
	if hasCopy && c.sleptThrough() {
		return "every call was missed or has failed (" + phrase.Few(c.calls.inVain, mostNamed) + "), and nobody has acknowledged another message"
	}
	failed, machines := byAddress(verdicts)
	text := c.nothingAccepted(now)
	if r := s.suppression; r != nil && r.Cause == events.ByFlapping && now.Before(r.Until) {
		text = "it is flapping, and the notification about that has reached nobody"
	}
	if len(failed) > 0 {
		text = failureText(failed)
	}
	if len(machines) > 0 {
		text += "; it has only reached " + phrase.Few(machines, mostNamed) + ", which wakes nobody"
	}
	return text
}

// byAddress returns the last failure of each address that has one, and the machines that have accepted a message. Both are sorted by address.
func byAddress(verdicts []verdict) (failed []verdict, machines []string) {
	for _, v := range verdicts {
		switch {
		case v.accepted && oncall.IsMachine(v.to):
			machines = append(machines, v.to)
		case v.failure != "":
			failed = append(failed, v)
		}
	}
	slices.SortFunc(failed, func(a, b verdict) int {
		return cmp.Or(cmp.Compare(a.to, b.to), b.at.Compare(a.at), cmp.Compare(a.failure, b.failure))
	})
	return slices.CompactFunc(failed, func(a, b verdict) bool { return a.to == b.to }), oncall.Once(machines)
}

func (c *outageCase) nothingAccepted(now time.Time) string {
	people := slices.DeleteFunc(oncall.All(c.catalog, c.recipients, now), func(to string) bool { return !c.counts(to, now) })
	if len(people) == 0 {
		people = oncall.AsConfigured(c.recipients)
	}
	return "no notification to " + phrase.Few(people, mostNamed) + " has been accepted"
}

// failureText gives the reason of the first failure, and names the others.
func failureText(failed []verdict) string {
	text := fmt.Sprintf("the notification to %s has failed (%s)", failed[0].to, failed[0].failure)
	var rest []string
	for _, v := range failed[1:] {
		rest = append(rest, v.to)
	}
	if len(rest) > 0 {
		text += "; not reached either: " + phrase.Few(rest, mostNamed)
	}
	return text
}
