package oncall

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxMoments limits how many changes of hours and turns Escalation follows.
const maxMoments = 5000

// Escalation returns the steps in which DueNow reaches people if nobody acknowledges an outage, the earliest first.
//
// Hand-overs go on for ever, so the list needs an end. That is until, or later if a recipient is first due later, or is next in a rota.
// If the outage has reached Ann by then and her call comes five minutes later, the list goes on up to that call.
func Escalation(c events.Catalog, recipients []events.Recipient, start, until time.Time) (all []Step) {
	reachedBy := lastStep(c, recipients, start, until)
	end := reachedBy // or the last step of somebody who is reached by then
	seen := map[string]bool{}
	at := start
	for range maxMoments {
		if at.IsZero() || at.After(end) {
			break
		}
		due, next := DueNow(c, recipients, start, at)
		newlyDue := slices.DeleteFunc(due, func(p Person) bool { return seen[strings.ToLower(p.Address)] })
		for _, p := range newlyDue {
			seen[strings.ToLower(p.Address)] = true
		}
		if !at.After(reachedBy) {
			end = moment.Later(end, lastOwnStep(c, newlyDue, at))
		}
		sortByRecipient(newlyDue, recipients)
		all = appendSteps(all, c, newlyDue, start, at)
		at = next
	}
	return all
}

// lastOwnStep returns when the people who become due at a moment will have had all their own steps.
func lastOwnStep(c events.Catalog, people []Person, at time.Time) time.Time {
	last := at
	for _, p := range people {
		stillToWait := lastWait(c, events.PersonRecipient(p.Name)) - p.Wait // 0 for an address that is nobody's step
		last = moment.Later(last, at.Add(stillToWait))
	}
	return last
}

// sortByRecipient puts people into the order of the recipients through which they are due, and those who share a step side by side.
func sortByRecipient(people []Person, recipients []events.Recipient) {
	place := func(p Person) int {
		return slices.IndexFunc(recipients, func(r events.Recipient) bool { return r.Address == p.Recipient.Address })
	}
	slices.SortStableFunc(people, func(a, b Person) int {
		return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a.Delay, b.Delay), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Number, b.Number))
	})
}

// appendSteps appends the steps of people who become due at a moment. They are in the order of sortByRecipient.
func appendSteps(all []Step, c events.Catalog, people []Person, start, at time.Time) []Step {
	for i := range people {
		p := &people[i]
		if i == 0 || !shareStep(&people[i-1], p) {
			all = append(all, stepOf(c, p, start, at))
		}
		step := &all[len(all)-1]
		step.To = append(step.To, p.Address)
	}
	return all
}

// shareStep reports whether two addresses are due for the same reason, such as two that are on call together. The step of a person is
// hers alone.
func shareStep(a, b *Person) bool {
	return a.Recipient.Address == b.Recipient.Address && a.Delay == b.Delay && a.Own == b.Own
}

// stepOf returns a step without people, for somebody who becomes due at a moment.
func stepOf(c events.Catalog, p *Person, start, at time.Time) Step {
	s := Step{Recipient: p.Recipient, Due: at, Delay: p.Delay, Own: p.Own}
	at = at.Add(-p.Wait)
	_, s.Shift = People(c, p.Recipient.Address, at)
	s.HandOver = s.Shift != nil && !s.Follows() && at.After(firstDue(&p.Recipient, start))
	return s
}

// Follows reports whether the people of a step are notified because they are next in a rota.
func (s *Step) Follows() bool { return s.Delay > s.Recipient.After.Duration() }

// lastStep returns when the last person becomes due without a hand-over, or least if that is later.
func lastStep(c events.Catalog, recipients []events.Recipient, start, least time.Time) time.Time {
	all := []time.Time{start, least}
	for i := range recipients {
		r := &recipients[i]
		at := firstDue(r, start)
		if _, ok := Due(*r, start); !ok && !Over(recipients, start) {
			continue
		}
		all = append(all, at)
		if r.Next > 0 {
			at, _ = nextHour(r, at.Add(time.Duration(len(Following(c, r.Address, at)))*r.Next.Duration()))
			all = append(all, at)
		}
	}
	return slices.MaxFunc(all, time.Time.Compare)
}

// maxCovers limits how many silences and maintenance windows in a row Uncovered follows. Daily windows may leave no gap.
const maxCovers = 400

// Uncovered returns the first moment from at on at which neither a silence nor one of these maintenance windows covers a check.
func Uncovered(c events.Catalog, silences []events.Silence, windows []events.Window, check events.Check, at time.Time) time.Time {
	for range maxCovers {
		end := at
		for i := range silences {
			if s := &silences[i]; c.Silenced(s, check, at) && s.Until.After(end) {
				end = s.Until
			}
		}
		for i := range windows {
			if until, in := windows[i].Covers(at); in && until.After(end) {
				end = until
			}
		}
		if end.Equal(at) {
			break
		}
		at = end
	}
	return at
}

// Postponed returns steps as silences and maintenance windows delay them: each is due when they end and its hours begin.
func Postponed(c events.Catalog, silences []events.Silence, windows []events.Window, check events.Check, steps []Step) []Step {
	steps = slices.Clone(steps)
	for i := range steps {
		s := &steps[i]
		for range maxCovers {
			free := Uncovered(c, silences, windows, check, s.Due)
			if free.Equal(s.Due) {
				break
			}
			s.Due = free
			if at, ok := nextHour(&s.Recipient, free); ok {
				s.Due = at
			}
		}
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return a.Due.Compare(b.Due) })
	return steps
}
