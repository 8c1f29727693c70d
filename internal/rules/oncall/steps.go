package oncall

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Own says which of a person's own steps an address is. It is zero for an address that is notified as itself.
type Own struct {
	Name   string        // of the person's file
	Number int           // of the step, from 1
	Wait   time.Duration // from when the outage reaches the person
}

// withSteps replaces each person by those of her steps that are due at now, and returns when more may be. due returns who is due at a moment.
// A step with a delay is due if she was also due that long ago, so nobody has to remember when the outage reached her.
func withSteps(c events.Catalog, people []Person, start, now time.Time, due func(at time.Time) ([]Person, time.Time)) (all []Person, next time.Time) {
	if !slices.ContainsFunc(people, func(p Person) bool { return events.PersonName(p.Address) != "" }) {
		return people, time.Time{}
	}
	for _, p := range people {
		file, isPerson := c.PersonOf(p.Address)
		if !isPerson {
			all = append(all, p)
			continue
		}
		for i, s := range file.Steps {
			step := p
			step.Address, step.Own = s.To, Own{Name: file.Name, Number: i + 1, Wait: s.After.Duration()}
			switch then := now.Add(-step.Wait); {
			case step.Wait == 0:
				all = append(all, step)
			case then.Before(start):
				next = moment.Sooner(next, start.Add(step.Wait))
			default:
				before, changes := due(then)
				if slices.ContainsFunc(before, func(b Person) bool { return events.SameRecipient(b.Address, p.Address) }) {
					all = append(all, step)
				} else if !changes.IsZero() {
					next = moment.Sooner(next, changes.Add(step.Wait))
				}
			}
		}
	}
	return all, next
}

// Addresses returns recipients with each person replaced by all her steps, each once and sorted.
func Addresses(c events.Catalog, people ...string) []string {
	return Once(within(c, people, events.MaxAfter))
}

// within replaces each person by her steps whose delay is over after some time.
func within(c events.Catalog, people []string, passed time.Duration) (to []string) {
	for _, p := range people {
		file, isPerson := c.PersonOf(p)
		if !isPerson {
			to = append(to, p)
		}
		for _, s := range file.Steps {
			if s.After.Duration() <= max(passed, 0) {
				to = append(to, s.To)
			}
		}
	}
	return to
}

// lastWait returns the delay of a person's last step; 0 for any other recipient.
func lastWait(c events.Catalog, recipient string) time.Duration {
	if file, isPerson := c.PersonOf(recipient); isPerson {
		return file.Steps[len(file.Steps)-1].After.Duration()
	}
	return 0
}

// stepAt returns the index of an address among the steps of a person; -1 if it is none of them.
func stepAt(p *events.Person, address string) int {
	return slices.IndexFunc(p.Steps, func(s events.PersonStep) bool { return events.SameRecipient(s.To, address) })
}

// Owners returns the people who have an address among their steps, as person/NAME.
func Owners(c events.Catalog, address string) (all []string) {
	for i := range c.Logins.People {
		if p := &c.Logins.People[i]; stepAt(p, address) >= 0 {
			all = append(all, events.PersonRecipient(p.Name))
		}
	}
	return all
}

// isAway reports whether a recipient is a person who is away at a moment, or an address that is only her step.
func isAway(c events.Catalog, recipient string, at time.Time) bool {
	away, _ := absent(c, recipient, at)
	return away
}

// absent is isAway, and also returns when that may change; zero: never.
func absent(c events.Catalog, recipient string, at time.Time) (away bool, next time.Time) {
	if len(c.Absences) == 0 {
		return false, next
	}
	return events.Away(c.Absences, c.Whose(recipient), at)
}
