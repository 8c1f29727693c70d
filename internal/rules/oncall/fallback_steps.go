package oncall

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// This is the part of a walk that stays with one person: which of her steps start, and when she has none left.

// startedStep is an address that is notified as somebody's step.
type startedStep struct {
	who, address string
	at           time.Time // when a fallback started it; zero: it is due anyway
	useless      bool      // it can't be reached
}

// course is what became of somebody's steps.
type course struct {
	who    string
	failed []*Unreached // the failures of her steps, the earliest first
	cause  *Unreached   // after this one she had no step left; nil: she still has one
	at     time.Time    // when that was
	missed bool         // she had missed a call or an SMS by then
}

func (f *course) isStuck() bool { return f.cause != nil }

// follow returns what became of somebody's steps. If she has no step left, it adds the searches for a stand-in.
func (w *walk) follow(who string) course {
	if i := slices.IndexFunc(w.followed, func(f course) bool { return events.SameRecipient(f.who, who) }); i >= 0 {
		return w.followed[i]
	}
	f := w.courseOf(who)
	w.followed = append(w.followed, f)
	if !f.isStuck() {
		return f
	}
	w.addSearch(&f, f.cause)
	for _, u := range f.failed { // Her push message has failed, and then her call. Each of the two addresses may have an else.
		if u.Address != f.cause.Address && !w.anyWorks(u, w.laterSteps(who, u.Address)) {
			w.addSearch(&f, u)
		}
	}
	return f
}

func (w *walk) addSearch(f *course, cause *Unreached) {
	w.searches = append(w.searches, search{who: f.who, cause: cause, began: f.at, at: f.at, missed: f.missed})
}

// courseOf takes somebody through the failures of her steps. Each one starts later steps of hers, if there are any.
func (w *walk) courseOf(who string) course {
	f := course{who: who}
	missed := false
	for i := range w.Failed {
		u := &w.Failed[i]
		at, concerns := w.failedFor(who, u)
		if !concerns {
			continue
		}
		f.failed = append(f.failed, u)
		missed = missed || IsPhone(u.Address)
		if w.startLaterSteps(who, u, at) || w.awaitsCall(who, u, at) {
			continue
		}
		// The first time counts, so that her stand-in's delays don't begin anew. But a missed call asks for more than a refused mail did.
		if !f.isStuck() || missed && !f.missed {
			f.cause = u
			f.at = at
			f.missed = missed
		}
	}
	return f
}

// failedFor returns when a failure began to concern somebody. If a chat fails as Ann's step, that concerns Bob only when the chat starts as
// his step, too. A step that has started for nobody was sent before its time, such as without a majority, and concerns everybody who has it.
func (w *walk) failedFor(who string, u *Unreached) (at time.Time, concerns bool) {
	if !has(Addresses(w.c, who), u.Address) {
		return time.Time{}, false
	}
	startedForOthers := false
	for _, s := range w.started {
		if !events.SameRecipient(s.address, u.Address) {
			continue
		}
		if events.SameRecipient(s.who, who) {
			return moment.Later(u.Since, s.at), true
		}
		startedForOthers = true
	}
	return u.Since, !startedForOthers
}

// laterSteps returns the beginning of a fallback list: somebody's own steps after an address.
func (w *walk) laterSteps(who, address string) (steps []string) {
	for _, one := range FallbackList(w.c, w.Recipients, who, address, w.now) {
		if one.OwnStep {
			steps = append(steps, one.Recipient)
		}
	}
	return steps
}

// startLaterSteps starts what follows a failure among somebody's later steps, and reports whether there is anything. After a call or an SMS
// that is each step that wasn't sent yet. Otherwise it is the next step.
func (w *walk) startLaterSteps(who string, u *Unreached, at time.Time) (some bool) {
	missed := IsPhone(u.Address)
	for _, address := range w.laterSteps(who, u.Address) {
		if missed && w.wasSent(address, at) {
			continue
		}
		w.startStep(who, address, u, at)
		some = some || !w.wasUseless(u, address, at)
		if some && !missed {
			break
		}
	}
	return some
}

// awaitsCall reports whether somebody had another call under way when she missed a call or an SMS. Then that one decides.
func (w *walk) awaitsCall(who string, u *Unreached, at time.Time) bool {
	if w.EndsAfter == nil || !IsPhone(u.Address) {
		return false
	}
	return slices.ContainsFunc(Addresses(w.c, who), func(address string) bool {
		return isCall(address) && !w.wasUseless(u, address, at) && w.wasSent(address, at) && w.EndsAfter(address, at)
	})
}

// startAllSteps starts the steps of somebody whom a search has come to, each after its delay. If the mail server is known to be down, the
// step after a mail doesn't wait.
func (w *walk) startAllSteps(s *search, who string) {
	steps := []events.PersonStep{{To: who}}
	if file, isPerson := w.c.PersonOf(who); isPerson {
		steps = file.Steps
	}
	at := s.at
	waits := true
	for _, step := range steps {
		if waits {
			at = s.at.Add(step.After.Duration())
		}
		if waits && step.After > 0 && at.After(w.now) {
			w.next = moment.Sooner(w.next, at)
			continue
		}
		w.startStep(who, step.To, s.cause, at)
		futile := w.isUseless(s.cause, step.To) && w.failure(step.To) == nil
		waits = !futile
	}
}

// startStep starts a step because of a failure.
func (w *walk) startStep(who, address string, cause *Unreached, at time.Time) {
	useless := w.isUseless(cause, address)
	w.started = append(w.started, startedStep{who: who, address: address, at: at, useless: useless})
	if !useless {
		w.standIns = append(w.standIns, StandIn{Address: address, Instead: cause.Address})
	}
}

// failure returns the failure of an address; nil if it has none.
func (w *walk) failure(address string) *Unreached {
	if i := slices.IndexFunc(w.Failed, func(u Unreached) bool { return events.SameRecipient(u.Address, address) }); i >= 0 {
		return &w.Failed[i]
	}
	return nil
}

// isUseless reports whether an address has failed, or would fail for the same reason as cause.
func (w *walk) isUseless(cause *Unreached, address string) bool {
	return w.failure(address) != nil || cause.Useless != nil && cause.Useless(address)
}

func (w *walk) anyWorks(cause *Unreached, addresses []string) bool {
	return slices.ContainsFunc(addresses, func(address string) bool { return !w.isUseless(cause, address) })
}

// wasUseless is isUseless as it was known at a moment.
func (w *walk) wasUseless(cause *Unreached, address string, at time.Time) bool {
	if own := w.failure(address); own != nil {
		return !own.Since.After(at)
	}
	return w.isUseless(cause, address)
}

// wasSent reports whether an address had its message by a moment, or that was on its way.
func (w *walk) wasSent(address string, by time.Time) bool {
	stoodIn := slices.ContainsFunc(w.started, func(s startedStep) bool {
		return events.SameRecipient(s.address, address) && !s.at.IsZero() && !s.at.After(by)
	})
	wasDue := slices.ContainsFunc(w.dueSteps(by), func(p Person) bool { return events.SameRecipient(p.Address, address) })
	return stoodIn || wasDue || w.hadArrived(address, by)
}

func (w *walk) hadArrived(address string, by time.Time) bool {
	if w.Arrived == nil {
		return false
	}
	at := w.Arrived(address)
	return !at.IsZero() && at.Before(by)
}

// dueSteps is DueNow, but has an address once for each way in which it is due: a chat may be due as itself, and as the step of two people.
func (w *walk) dueSteps(at time.Time) []Person {
	due := func(at time.Time) ([]Person, time.Time) { return dueAt(w.c, w.Recipients, w.Start, at) }
	people, _ := due(at)
	steps, _ := withSteps(w.c, people, w.Start, at, due)
	return steps
}
