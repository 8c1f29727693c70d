package oncall

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Durations for steps that aren't done in time.
const (
	// Grace is how long to wait for the notifications to those who are due at the beginning: they are usually on their way.
	Grace = 30 * time.Second
	// late is how long after its time a step is done as if it were on time. After that, its hours may be over, or somebody else on call.
	late = 10 * time.Minute
	// old is how long before an edit a step was due if the edit doesn't bring it back. It is long, because a program may write the files every
	// few minutes without changing anything, and a silence may have delayed the step.
	old = 24 * time.Hour
)

// Later returns the steps of timed recipients. Steps that were due long before their recipient was configured like this are left out: nobody
// is notified of old outages because of a new file. since is when the check's own list of recipients was edited.
func Later(c events.Catalog, recipients []events.Recipient, since, began time.Time) []Step {
	return slices.DeleteFunc(StepsFor(c, recipients, began), func(s Step) bool {
		return !Timed(s.Recipient) || s.Due.Add(old).Before(s.edited(c)) || s.Due.Add(old).Before(since)
	})
}

// edited returns when the files that a step follows from were last changed.
func (s *Step) edited(c events.Catalog) time.Time {
	if rota, ok := rotaOf(c, s.Recipient.Address); ok && rota.Edited.After(s.Recipient.Edited) {
		return rota.Edited
	}
	return s.Recipient.Edited
}

// Sure reports whether the people of a step are those who were due then. Otherwise its files have changed since, and it may have been others.
func (s *Step) Sure(c events.Catalog) bool { return !s.edited(c).After(s.Due) }

// Missing returns the people of a step who are to be notified now. If it isn't time, next is when to ask again; zero: no need to. notified
// returns when somebody was notified of the outage; the zero time: not yet.
func (s *Step) Missing(c events.Catalog, began, now time.Time, notified func(person string) time.Time) (to []string, next time.Time) {
	left := func(people []string) []string {
		return slices.DeleteFunc(slices.Clone(people), func(p string) bool { return !notified(p).IsZero() })
	}
	due := s.Due
	if !due.After(began) {
		due = due.Add(Grace)
	}
	to = left(s.To)
	switch {
	case len(to) == 0:
		return nil, time.Time{}
	case now.Before(due):
		return nil, due
	case now.Sub(s.Due) < late:
		return to, time.Time{}
	}
	r := s.Recipient // Something covered the outage when the step was due, or no mailer was running.
	r.After = 0
	if _, ok := Due(r, s.Due); !ok { // See Over.
		r.When = nil
	}
	if at, ok := Due(r, now); !ok || at.After(now) {
		return nil, at
	}
	_, shift := People(c, r.Address, s.Due)
	if shift == nil || shift.Until.IsZero() || shift.Until.After(now) {
		return to, time.Time{}
	}
	rota, _ := rotaOf(c, r.Address)
	if slices.ContainsFunc(rota.Everybody(), func(p string) bool { at := notified(p); return !at.IsZero() && !at.Before(s.Due) }) {
		return nil, time.Time{} // Whoever was on call then knows of it.
	}
	people, _ := People(c, r.Address, now)
	return left(within(c, people, 0)), time.Time{}
}

// Next returns the first moment from now on at which somebody is notified of something that began earlier; ok is false if there is none.
func Next(recipients []events.Recipient, began, now time.Time) (next time.Time, ok bool) {
	for _, r := range recipients {
		from := began.Add(r.After.Duration())
		if from.Before(now) {
			from = now
		}
		r.After = 0
		if at, some := Due(r, from); some && (!ok || at.Before(next)) {
			next, ok = at, true
		}
	}
	return next, ok
}
