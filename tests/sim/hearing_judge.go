package sim

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/unheard"
)

// The judge of the safety net knows the inboxes, the files and the faults. It uses none of the packages that say who is notified.

const (
	// alarmWithin is how long an outage may be urgent, and neither have reached somebody nor be UNHEARD. The five minutes may begin late,
	// because the check runs once more, or a parent has just recovered.
	alarmWithin = unheard.Patience + 2*time.Minute
	// heardWithin is how long it may take to reach somebody whose channel works.
	heardWithin = 3 * time.Minute
	// A message that has arrived ends UNHEARD within so long. An SMS has to stand for a minute first. After a fault, a message may have to
	// be sent again before the log has it.
	calmEnd, smsEnd, roughEnd = 20 * time.Second, time.Minute, 3 * time.Minute
)

// watched is what the judge has seen of an open outage.
type watched struct {
	free      time.Time // since when nothing has suppressed it, and it wasn't acknowledged; zero: it is
	urgent    time.Time // since when it hasn't waited on purpose; zero: it does
	reachable time.Time // since when somebody has been due whose channel works; zero: nobody is
	excused   time.Time // since when it is suppressed, acknowledged or unwanted; zero: it isn't
	mayBeDue  time.Time // since when somebody may have been due, or nobody was going to be
	hookOnly  time.Time // since when the webhook has had it as its only recipient; zero: that isn't so

	host      *host
	seen      time.Time     // when it was last open
	inherited time.Duration // for how long the outages just before it may have been due, and reached nobody
	unheard   time.Duration // the same, with this one

	hookCounts, hookMayCount bool // it has been so for a while, or for a moment
	counted                  map[string]bool
}

// since keeps the moment at which something began to hold.
func since(at *time.Time, holds bool, now time.Time) {
	if !holds {
		*at = time.Time{}
	} else if at.IsZero() {
		*at = now
	}
}

func (h *Hearing) lasted(since time.Time, d time.Duration) bool {
	return !since.IsZero() && h.now.Sub(since) >= d
}

// verdict checks the promises about each open outage.
func (h *Hearing) verdict() {
	for _, c := range h.hosts {
		if o := h.log.of(c.check); o != nil && o.Event == events.Opened {
			h.checkOutage(c, o, h.watch(c, o))
		}
	}
}

func (h *Hearing) checkOutage(c *host, o *events.Outage, x *watched) {
	person, machine := h.reached(o)
	alarms := h.alarms(o)
	end := calmEnd
	if !h.calm {
		end = roughEnd
	}
	onlyHook := len(h.people(c)) == 0
	since(&x.hookOnly, onlyHook && !machine.IsZero(), h.now)
	x.hookMayCount = x.hookMayCount || !x.hookOnly.IsZero()
	x.hookCounts = x.hookCounts || h.lasted(x.hookOnly, end) && !c.def.NoRecipients
	surelyHeard := h.lasted(person, end) || x.hookCounts && (h.calm || onlyHook) // A node that starts after an edit judges by the new files.
	x.seen = h.now
	switch {
	case surelyHeard:
		x.unheard = 0
	case !x.mayBeDue.IsZero() && x.excused.IsZero():
		x.unheard += judgeEvery
	}
	// Every node has to judge again after a fault, so the time counts from the last one.
	settled := !h.rough.touch(h.now.Add(-alarmWithin), h.now)
	switch {
	case alarms > 0 && surelyHeard:
		h.wrong("%s is UNHEARD, although it has reached somebody", c.name)
	case alarms > 0 && h.lasted(x.excused, end):
		h.wrong("%s is UNHEARD, although it has waited on purpose since %.0f", c.name, second(x.excused))
	case alarms > 0 && !h.lasted(x.mayBeDue, unheard.Patience-4*maxSkew-x.inherited):
		h.wrong("%s is UNHEARD before anybody has been due for five minutes", c.name)
	case !person.IsZero() || x.hookMayCount:
		h.countOnce(x, "outages that reached somebody")
	case settled && !h.wantsOnlyAlarms && h.lasted(x.reachable, heardWithin):
		h.wrong("%s has not reached somebody who has been due since %.0f, and whose channel works", c.name, second(x.reachable))
	case settled && h.lasted(x.urgent, alarmWithin) && alarms < len(h.nodes):
		h.wrong("%s has reached nobody since %.0f, and only %d nodes say UNHEARD", c.name, second(x.urgent), alarms)
	case alarms > 0:
		h.countOnce(x, "unheard outages")
	case x.urgent.IsZero() && h.lasted(o.Opened, 20*time.Minute):
		h.countOnce(x, "outages that waited on purpose")
	}
	if alarms == 0 && !person.IsZero() && x.counted["unheard outages"] {
		h.countOnce(x, "unheard outages that reached somebody later")
	}
}

func (h *Hearing) countOnce(x *watched, what string) {
	if !x.counted[what] {
		x.counted[what] = true
		h.count(what)
	}
}

// alarms counts the nodes that work and say that an outage is UNHEARD.
func (h *Hearing) alarms(o *events.Outage) int {
	return h.alarmsOf(func(u unheard.Outage) bool { return u.ID == o.Outage })
}

func (h *Hearing) alarmsOf(fits func(unheard.Outage) bool) (n int) {
	for i, x := range h.witnesses {
		if x != nil && h.nodes[i].works() && x.life == h.nodes[i].life && slices.ContainsFunc(x.unheard, fits) {
			n++
		}
	}
	return n
}

// reached returns from when on a message about an outage counts that has arrived at a person, and one at a machine; zero: none has.
func (h *Hearing) reached(o *events.Outage) (person, machine time.Time) {
	for _, m := range h.post {
		if m.arrived.Equal(never) || h.undelivered[m.to] || !h.isAbout(m, o) {
			continue
		}
		first, at := &person, m.arrived
		if m.to == hook {
			first = &machine
		} else if strings.HasPrefix(m.to, "twilio/") {
			at = at.Add(smsEnd)
		}
		if first.IsZero() || at.Before(*first) {
			*first = at
		}
	}
	return person, machine
}

// isAbout reports whether a message is about an outage. Without a majority, each arbiter has given the outage an id of its own.
func (h *Hearing) isAbout(m *message, o *events.Outage) bool {
	var downSince time.Time
	for _, down := range h.watched[o.Outage].host.downs {
		if !down.from.After(o.Opened.Add(maxSkew)) {
			downSince = down.from
		}
	}
	isTwin := func(i letter.Item) bool {
		return m.turn && i.Outage.Check == o.Check && i.Outage.Event == events.Opened && i.Outage.Opened.After(downSince.Add(-maxSkew))
	}
	return slices.ContainsFunc(m.items, isTwin) || slices.ContainsFunc(m.Subjects, func(s events.Subject) bool { return s.Outage == o.Outage })
}

// recipients returns the files that name a host or, if there are none, the operators.
func (h *Hearing) recipients(c *host) (all []events.Recipient) {
	for _, r := range h.files.Recipients {
		matches := func(pattern string) bool { ok, _ := path.Match(pattern, c.check.Host); return ok }
		if len(r.Hosts) == 0 || slices.ContainsFunc(r.Hosts, matches) {
			all = append(all, r)
		}
	}
	if len(all) > 0 {
		return all
	}
	return slices.DeleteFunc(slices.Clone(h.files.Recipients), func(r events.Recipient) bool { return !r.Operator })
}

func isHook(r events.Recipient) bool { return r.Address == hook }

// people returns the recipients of a host that are no machines.
func (h *Hearing) people(c *host) []events.Recipient {
	return slices.DeleteFunc(h.recipients(c), isHook)
}

// watch brings the times of an outage up to date.
func (h *Hearing) watch(c *host, o *events.Outage) *watched {
	x := h.watched[o.Outage]
	if x == nil {
		before := h.unheardJustBefore(c)
		x = &watched{host: c, inherited: before, unheard: before, counted: map[string]bool{}}
		h.watched[o.Outage] = x
	}
	held := h.isHeld(c, o, h.now)
	heldAhead := h.isHeld(c, o, h.now.Add(maxSkew)) // by a clock that is ahead
	wanted := !c.def.NoRecipients && len(h.files.Recipients) > 0
	behindParent := c.parent != nil && c.parent.downs.touch(h.now.Add(-2*time.Minute), h.now) // That may suppress it, or not.
	since(&x.excused, held && heldAhead || !wanted, h.now)
	since(&x.free, !held && !heldAhead && !behindParent, h.now)

	counting := h.people(c)
	if len(counting) == 0 {
		counting = h.recipients(c)
	}
	isDue := func(from time.Time) func(events.Recipient) bool {
		return func(r events.Recipient) bool {
			return h.lasted(from, r.After.Duration()) && hours(&r).contain(h.now, h.now)
		}
	}
	free := wanted && !x.free.IsZero()
	since(&x.urgent, free && (len(counting) == 0 || slices.ContainsFunc(counting, isDue(x.free))), h.now)
	since(&x.reachable, free && slices.ContainsFunc(counting, func(r events.Recipient) bool { return isDue(x.free)(r) && h.works(r.Address) }), h.now)
	// Whoever stands in is due before her time, and so is everybody without a majority.
	tried := slices.ContainsFunc(h.post, func(m *message) bool {
		return (m.turn || m.items[0].Instead != "") && m.items[0].Outage.Outage == o.Outage
	})
	if x.mayBeDue.IsZero() && (tried || len(counting) == 0 || slices.ContainsFunc(counting, isDue(o.Opened.Add(-2*maxSkew)))) {
		x.mayBeDue = h.now
	}
	return x
}

// unheardJustBefore returns how much of the five minutes a host's last outage passes on to one that begins now.
func (h *Hearing) unheardJustBefore(c *host) time.Duration {
	last := &watched{}
	for _, x := range h.watched {
		if x.host == c && x.seen.After(last.seen) {
			last = x
		}
	}
	if h.lasted(last.seen, recoveredAfter+2*judgeEvery) {
		return 0
	}
	return last.unheard
}

// isHeld reports whether an outage is acknowledged, silenced or in maintenance.
func (h *Hearing) isHeld(c *host, o *events.Outage, at time.Time) bool {
	acknowledged := false
	for _, r := range h.bus.remarks {
		if r.message.Outage == o.Outage && (r.message.Kind == events.Acknowledged || r.message.Kind == events.Unacknowledged) {
			acknowledged = r.message.Kind == events.Acknowledged
		}
	}
	silenced := slices.ContainsFunc(h.bus.silences, func(s stored[events.Silence]) bool {
		return (s.message.Pattern == "*" || s.message.Pattern == c.name) && span{s.message.From, s.message.Until}.contains(at, at)
	})
	planned := slices.ContainsFunc(h.files.Hosts, func(f events.HostFile) bool {
		return f.Host == c.check.Host && windows(f.Windows).contain(at, at)
	})
	return acknowledged || silenced || planned
}

// works reports whether a recipient can be reached throughout the story. A rota can if somebody in it can who is never away.
func (h *Hearing) works(address string) bool {
	if address != dbRota {
		return !h.undelivered[address] && !slices.ContainsFunc(h.servers, func(f serverFault) bool { return f.concerns(address) })
	}
	return slices.ContainsFunc(dbTeam, func(m member) bool {
		away := slices.ContainsFunc(h.files.Absences, func(a events.Absence) bool { return a.Person == m.name })
		return !away && slices.ContainsFunc(m.steps, func(s events.PersonStep) bool { return h.works(s.To) })
	})
}
