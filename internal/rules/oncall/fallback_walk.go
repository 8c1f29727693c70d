package oncall

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// walk works out who stands in. It follows everybody who is notified through the failures of her steps (fallback_steps.go). If she has no step
// left, a search goes down her fallback list. Whoever the search notifies is followed in turn.
//
// Here, "somebody" and "who" are a person as person/NAME, or a plain address, which is like a person with one step.
type walk struct {
	Progress
	c              events.Catalog
	now            time.Time
	ignoreAbsences bool

	started  []startedStep
	followed []course
	searches []search // still to do

	standIns      []StandIn
	next          time.Time
	endedAtPerson bool // a search after a missed call or SMS has found somebody who hasn't missed it
}

// search looks for a stand-in for somebody who has no step left.
type search struct {
	who    string
	cause  *Unreached // her address that has failed
	began  time.Time
	at     time.Time // when it came to its present place in the list
	missed bool      // a call or an SMS was missed, so only a person ends it
}

func newWalk(c events.Catalog, p Progress, now time.Time) *walk {
	p.Failed = slices.Clone(p.Failed)
	slices.SortStableFunc(p.Failed, func(a, b Unreached) int { return a.Since.Compare(b.Since) })
	return &walk{Progress: p, c: c, now: now}
}

func (w *walk) run() {
	due := w.dueSteps(w.now)
	for i := range due {
		w.started = append(w.started, startedStep{who: due[i].who(), address: due[i].Address})
	}
	for i := range due {
		w.follow(due[i].who())
	}
	w.searchAll()
	for i := range w.Failed {
		for _, who := range w.formerRecipients(&w.Failed[i]) {
			w.follow(who)
		}
		w.searchAll()
	}
}

// formerRecipients returns as whom an address may have been notified, if nobody who is notified now has it. Ann's turn may have ended
// while her phone rang. A shared channel that fails as Ann's step is no reason to look for a stand-in for Bob.
func (w *walk) formerRecipients(u *Unreached) []string {
	owners := Owners(w.c, u.Address)
	if len(owners) == 0 {
		return []string{u.Address}
	}
	if slices.ContainsFunc(w.followed, func(f course) bool { return slices.Contains(f.failed, u) }) {
		return nil
	}
	return slices.DeleteFunc(append(owners, u.Address), func(who string) bool { return !w.isNamed(who) || w.skips(who) })
}

// isNamed reports whether a recipient is somebody, or a rota that has her.
func (w *walk) isNamed(who string) bool {
	return slices.ContainsFunc(w.Recipients, func(r events.Recipient) bool {
		return events.SameRecipient(r.Address, who) || MayBeOnCall(w.c, r.Address, who)
	})
}

func (w *walk) skips(who string) bool { return !w.ignoreAbsences && isAway(w.c, who, w.now) }

// searchAll takes each search down its list, also those that are added meanwhile. The earliest goes first, because a stand-in's steps count
// from the first search that comes to her.
func (w *walk) searchAll() {
	for len(w.searches) > 0 {
		slices.SortStableFunc(w.searches, func(a, b search) int { return a.began.Compare(b.began) })
		s := w.searches[0]
		w.searches = w.searches[1:]
		for _, place := range w.placesOf(&s) {
			if w.visit(&s, place) {
				w.endedAtPerson = w.endedAtPerson || s.missed
				break
			}
		}
	}
}

// placesOf returns who is notified together at each place of a search's list. It leaves out her own steps, and whoever is away.
func (w *walk) placesOf(s *search) (places [][]string) {
	place := 0
	for _, one := range FallbackList(w.c, w.Recipients, s.who, s.cause.Address, w.now) {
		if one.OwnStep || one.Away && !w.ignoreAbsences {
			continue
		}
		if one.Place != place {
			place = one.Place
			places = append(places, nil)
		}
		places[len(places)-1] = append(places[len(places)-1], one.Recipient)
	}
	return places
}

// visit notifies everybody at one place of a list, and reports whether the search ends there. If somebody there has no step left either,
// the search moves on to the time of that failure.
func (w *walk) visit(s *search, place []string) (ends bool) {
	here := *s
	var newPerson, newAddress, personFailed bool
	for _, who := range place {
		w.startAllSteps(&here, who)
		end := w.follow(who)
		switch {
		case end.isStuck() && (end.missed || w.isPerson(who)):
			personFailed = true
			s.at = moment.Later(s.at, end.at)
			s.missed = s.missed || end.missed
		case !w.isNew(&here, who):
		case w.isPerson(who), isCall(who): // A call that is nobody's step still wakes somebody, or is missed.
			newPerson = true
		default:
			newAddress = true
		}
	}
	addressSuffices := !s.missed && !personFailed
	return newPerson || newAddress && addressSuffices
}

// isNew reports whether a search can bring somebody the outage as news. A chat that Bob shares with Ann, who has failed, is no way to him.
func (w *walk) isNew(s *search, who string) bool {
	shared := Addresses(w.c, s.who)
	working := slices.DeleteFunc(Addresses(w.c, who), func(address string) bool { return has(shared, address) || w.isUseless(s.cause, address) })
	switch {
	case len(working) == 0:
		return false
	case s.missed:
		hasUnsentStep := slices.ContainsFunc(working, func(address string) bool { return !w.hadArrived(address, s.at) })
		return hasUnsentStep && !w.wasDue(who, s.at)
	case w.isPerson(s.who):
		return !w.wasDue(who, s.began)
	default: // If a plain address fails, it is enough that another recipient knows.
		return true
	}
}

func (w *walk) isPerson(who string) bool {
	_, is := w.c.PersonOf(who)
	return is
}

// wasDue reports whether somebody was due at a moment, without any fallback.
func (w *walk) wasDue(who string, at time.Time) bool {
	people, _ := dueAt(w.c, w.Recipients, w.Start, at)
	return slices.ContainsFunc(people, func(p Person) bool { return events.SameRecipient(p.Address, who) })
}

// reachesAnybody reports whether any step has started that works.
func (w *walk) reachesAnybody() bool {
	return slices.ContainsFunc(w.started, func(s startedStep) bool { return !s.useless && w.failure(s.address) == nil })
}

// allMissed returns Relief.AllMissed and LastMiss. It leaves out somebody who is no longer notified, such as because she is away by now.
func (w *walk) allMissed() (people []string, last time.Time) {
	if w.endedAtPerson {
		return nil, last
	}
	missed := slices.DeleteFunc(slices.Clone(w.followed), func(f course) bool { return !f.missed })
	slices.SortStableFunc(missed, func(a, b course) int { return a.at.Compare(b.at) })
	for _, f := range missed {
		if slices.ContainsFunc(w.started, func(s startedStep) bool { return events.SameRecipient(s.who, f.who) }) {
			people = append(people, f.who)
			last = moment.Later(last, f.cause.Since)
		}
	}
	return people, last
}
