package told

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Order is what this mailer has to do about an uncommitted event.
type Order struct {
	events.Uncommitted
	Claim      bool // publish a claim; otherwise notify the recipients now
	Recipients []string
}

// Unread lists the events for which this mailer has to read the log first, because people were notified of something similar,
// sorted by subject. Call Read for each.
func (b *Book) Unread(now time.Time, who func(events.Uncommitted) []string) []events.Uncommitted {
	var out []events.Uncommitted
	for _, about := range b.subjects(now) {
		if m := b.uncommitted[about]; b.unread(m, now, who(m.u)) {
			out = append(out, m.u)
		}
	}
	return out
}

// Read records the log's events on a subject. The zero Log means that it can't be read: then people are notified.
func (b *Book) Read(about string, log Log, now time.Time) {
	if m := b.uncommitted[about]; m != nil {
		m.log, m.read = log, now
	}
}

// open reports whether this mailer has to consider an event now.
func (b *Book) open(m *uncommitted, now time.Time) bool {
	return !m.busy && !m.over && now.Sub(m.heard) <= Fresh && !now.Before(m.next) && (!now.Before(m.turn) || !m.claimed.IsZero())
}

// unread reports whether the log decides who has to be notified, and has not been read lately.
func (b *Book) unread(m *uncommitted, now time.Time, recipients []string) bool {
	if !m.read.IsZero() && now.Sub(m.read) < ReadFor {
		return false
	}
	e := eventOf(m.u)
	return !grew(e.About) && slices.ContainsFunc(recipients, func(r string) bool {
		return !b.handled(e, r, Log{}) && !m.refused[r] && slices.ContainsFunc(b.records[e.About], func(x events.Told) bool { return names(x, r) })
	})
}

// Next lists what this mailer has to do now, sorted by subject. who returns the recipients of an event. Call Done for each
// order that isn't a claim. Events that Unread lists wait.
func (b *Book) Next(now time.Time, who func(events.Uncommitted) []string) []Order {
	var out []Order
	for _, about := range b.subjects(now) {
		m := b.uncommitted[about]
		all := who(m.u)
		to := b.untold(m, all)
		if len(to) == 0 && len(b.uncommitted) > manyUncommitted { // To find that out takes some work.
			m.next = now.Add(Turn)
		}
		if len(to) == 0 || b.unread(m, now, all) {
			continue
		}
		claim, ok := b.turn(m, now)
		if !ok {
			continue
		}
		if claim {
			m.claimed, m.next = now, now.Add(Settle)
		} else {
			m.busy = true
		}
		out = append(out, Order{Uncommitted: m.u, Claim: claim, Recipients: to})
	}
	return out
}

// untold returns the recipients who have not been notified, without those whom the mail server refuses for good.
func (b *Book) untold(m *uncommitted, recipients []string) []string {
	e := eventOf(m.u)
	return slices.DeleteFunc(slices.Clone(recipients), func(r string) bool {
		return b.handled(e, r, m.log) || m.refused[r]
	})
}

func eventOf(u events.Uncommitted) Event {
	if u.Trouble != nil {
		return Event{About: u.About(), ID: u.Trouble.ID, Decided: u.Trouble.Time}
	}
	return Event{About: u.About(), ID: u.Outage.ID, Decided: u.Outage.Time}
}

// turn reports whether it is this mailer's turn, and whether it has to claim first. Turns begin when the event is due, and
// begin again when a claim has run out.
func (b *Book) turn(m *uncommitted, now time.Time) (claim, ok bool) {
	m.turn = moment.Later(m.turn, b.awake)
	if m.claimed.Before(b.resumed) {
		m.claimed = time.Time{}
	}
	if !m.claimed.IsZero() && now.Sub(m.claimed) < ClaimFor {
		return false, true
	}
	if !m.claimed.IsZero() { // The claim has run out: the others go first.
		m.turn, m.claimed = moment.Later(m.turn, m.claimed.Add(ClaimFor)), time.Time{}
		m.tries++
	}
	for _, c := range m.claims {
		m.turn = moment.Later(m.turn, c.arrived.Add(ClaimFor))
	}
	rank, others := b.rank(now)
	return true, !now.Before(m.turn.Add(time.Duration(rank+min(m.tries, 2)*others) * Turn))
}

// rank returns this mailer's place among the nodes that are up, by name, and their number. If its own node isn't among them it
// comes last.
func (b *Book) rank(now time.Time) (rank, all int) {
	self := false
	for node, at := range b.present {
		if now.Sub(at) > events.PresenceTimeout {
			continue
		}
		all++
		if node < b.node {
			rank++
		}
		self = self || node == b.node
	}
	if !self {
		return all, all
	}
	return rank, all
}

// Mine returns the subjects on which this mailer may still notify a recipient. Call it right before each mail, and again before
// its end: by then another mailer may have the claim or have notified the recipient, or the event may be committed.
func (b *Book) Mine(about []string, recipient string, now time.Time) (mine []string) {
	for _, a := range about {
		m := b.uncommitted[a]
		if m != nil && m.busy && !m.over && b.holds(m, now) && len(b.untold(m, []string{recipient})) > 0 {
			mine = append(mine, a)
		}
	}
	return mine
}

// holds reports whether this mailer may rely on its claim.
func (b *Book) holds(m *uncommitted, now time.Time) bool {
	return m.claimed.After(b.resumed) && now.Sub(m.claimed) < ClaimFor-spare
}

// Answered records that the mail server still replies, however slowly. That keeps a claim alive, as an accepted mail does.
func (b *Book) Answered(now time.Time) { b.told = now }

// Renew renews this mailer's claim if it holds, and reports whether it did. It does so only while mails get through: otherwise
// another mailer may have a server that works.
func (b *Book) Renew(about string, now time.Time) bool {
	m := b.uncommitted[about]
	if m == nil || !m.busy || m.over || !b.holds(m, now) || !b.told.After(m.claimed) {
		return false
	}
	m.claimed = now
	return true
}

// Tries returns how often this mailer has tried to notify people of an event.
func (b *Book) Tries(about string) int {
	if m := b.uncommitted[about]; m != nil {
		return m.told
	}
	return 0
}

// Done records the result of an order: whom the mail server refused for good and, if somebody is left, when to try again. Told
// has recorded who was notified.
func (b *Book) Done(about string, refused []string, again time.Time) {
	m := b.uncommitted[about]
	if m == nil {
		return
	}
	m.busy, m.next = false, again
	m.told++
	for _, r := range refused {
		m.refused[r] = true
	}
}

// subjects returns the subjects of the events that this mailer has to consider now, sorted.
func (b *Book) subjects(now time.Time) (all []string) {
	for about, m := range b.uncommitted {
		if b.open(m, now) {
			all = append(all, about)
		}
	}
	slices.Sort(all)
	return all
}
