package oncall

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Unreached is an address that can't be reached.
type Unreached struct {
	Address string
	Since   time.Time         // from then on others stand in; the delays of their own steps count from it
	Useless func(string) bool // reports whether another address can't be reached either; may be nil
}

// StandIn is an address that is notified instead of another one.
type StandIn struct{ Address, Instead string }

// StandIns returns who is notified at now instead of addresses that can't be reached, and when more may be. check is nil for a problem of
// dmonitor itself, and delays count from start.
//
// The fallback of a person's step is her next step. That of her last step, and of any other address, is the first of these that has somebody
// who is neither useless, nor away, nor the same person: the else of the address; the else of the person; the else of the rotas in which she
// is on call, or is reached by next; the operators; the next person in each rota that has her. Only if that leaves nobody at all who can be
// reached, those who are away count, too.
//
// A push message may be slept through. So the search goes on past a person whose last step has failed, and the delays of those behind her
// count from that failure. For a person it also goes on past those who were due anyway. Whoever it passes stands in, too, and gets reminders.
func StandIns(c events.Catalog, check *events.Check, start, now time.Time, failed []Unreached) (all []StandIn, next time.Time) {
	if len(failed) == 0 {
		return nil, time.Time{}
	}
	r := relief{c: c, start: start, now: now, failed: failed, recipients: OperatorSettings(c)}
	if check != nil {
		r.recipients = c.RecipientSettings(*check)
	}
	due := func(at time.Time) ([]Person, time.Time) { return dueAt(c, r.recipients, start, at) }
	people, _ := due(now)
	people, _ = withSteps(c, people, start, now, due)
	for i := range people {
		r.reached = append(r.reached, part{who: people[i].who(), address: people[i].Address})
	}
	r.relieve()
	works := func(p part) bool {
		return !p.useless && !slices.ContainsFunc(failed, func(u Unreached) bool { return events.SameRecipient(u.Address, p.address) })
	}
	if len(c.Absences) > 0 && !slices.ContainsFunc(r.reached, works) {
		r.lastResort = true
		r.relieve()
	}
	for _, a := range c.Absences {
		_, changes := events.Away([]events.Absence{a}, events.PersonRecipient(a.Person), now)
		r.next = moment.Sooner(r.next, changes)
	}
	return r.standIns, r.next
}

// part is what an address is notified as: as the step of a person, or as itself.
type part struct {
	who, address string
	useless      bool
}

// relief works out stand-ins.
type relief struct {
	c          events.Catalog
	recipients []events.Recipient
	start, now time.Time
	failed     []Unreached
	lastResort bool // absences don't count

	reached  []part // what is due, or stands in
	standIns []StandIn
	next     time.Time
}

// relieve finds the stand-ins for each part that an address plays. So a shared channel that fails wakes nobody whom the outage hasn't reached.
func (r *relief) relieve() {
	failed := r.failed
	done := make([][]string, len(failed))
	pass := func(plays func(i int, who string, owners int) bool) (more bool) {
		for i := range failed {
			owners := Owners(r.c, failed[i].Address)
			for _, who := range slices.DeleteFunc(append(owners, failed[i].Address), func(who string) bool { return has(done[i], who) || !plays(i, who, len(owners)) }) {
				done[i], more = append(done[i], who), true
				r.instead(&failed[i], who)
			}
		}
		return more
	}
	due := func(i int, who string, owners int) bool {
		return owners == 0 || slices.ContainsFunc(r.reached, func(p part) bool {
			return events.SameRecipient(p.who, who) && events.SameRecipient(p.address, failed[i].Address)
		})
	}
	early := func(i int, who string, _ int) bool { // It was notified before its time, such as without a majority.
		return len(done[i]) == 0 && slices.ContainsFunc(r.reached, func(p part) bool { return events.SameRecipient(p.who, who) })
	}
	over := func(i int, who string, _ int) bool { // It was due before, such as in a turn that is over.
		return len(done[i]) == 0 && r.names(who) && !r.skips(who)
	}
	for more := true; more; {
		more = pass(due) || pass(early) || pass(over)
	}
}

// names reports whether a recipient is somebody, or a rota that has them.
func (r *relief) names(who string) bool {
	return slices.ContainsFunc(r.recipients, func(e events.Recipient) bool {
		return events.SameRecipient(e.Address, who) || MayBeOnCall(r.c, e.Address, who)
	})
}

func (r *relief) skips(who string) bool { return !r.lastResort && isAway(r.c, who, r.now) }

// instead adds the stand-ins for an address that was notified as itself, or as the step of a person.
func (r *relief) instead(u *Unreached, who string) {
	useless := func(to string) bool { return events.SameRecipient(to, u.Address) || u.Useless != nil && u.Useless(to) }
	add := func(who, to string) bool {
		if r.reached = append(r.reached, part{who, to, useless(to)}); !useless(to) {
			r.standIns = append(r.standIns, StandIn{to, u.Address})
		}
		return !useless(to)
	}
	if file, isPerson := r.c.PersonOf(who); isPerson {
		for _, s := range file.Steps[stepAt(&file, u.Address)+1:] {
			if add(who, s.To) {
				return
			}
		}
	}
	own := Addresses(r.c, who)
	skip := func(other string) bool {
		return r.skips(other) || !slices.ContainsFunc(Addresses(r.c, other), func(to string) bool { return !useless(to) && !has(own, to) })
	}
	for _, h := range r.helpers(u, who, skip) {
		other := h.who
		file, isPerson := r.c.PersonOf(other)
		if !isPerson {
			add(other, other)
		}
		follows := false // a step that is due and useless
		for _, s := range file.Steps {
			if at := h.since.Add(s.After.Duration()); s.After > 0 && !follows && at.After(r.now) {
				r.next = moment.Sooner(r.next, at)
			} else {
				follows = !add(other, s.To)
			}
		}
	}
}

// Fallback returns who is notified at once if an address can't be reached, as StandIns decides. check is nil for a problem of dmonitor
// itself. useless may be nil.
func Fallback(c events.Catalog, check *events.Check, person string, at time.Time, useless func(string) bool) (to []string) {
	all, _ := StandIns(c, check, at, at, []Unreached{{Address: person, Since: at, Useless: useless}})
	for _, s := range all {
		to = append(to, s.Address)
	}
	return Once(to)
}
