// Package told decides which mailer notifies people of events that can't be committed or whose notices can't be queued, and remembers
// who was notified without a record in the logs. It is pure: messages and the time go in, and turns come out. Package outbox sends.
//
// Guarantees among mailers that reach each other:
//
//   - One of them notifies people. It first publishes a claim, and renews it while it goes on. The others wait, each for its
//     turn, and take over after ClaimFor if nobody was notified. The owner stops relying on its claim some seconds before that.
//   - Nobody is notified of the same thing twice, whichever mailer does it and whatever id the event has, until the opposite
//     was decided: after an "opened", people are notified of the next "opened" only if a "closed" lies between them, in the log
//     or among the notifications. The log's order counts, not the arbiters' clocks. An event that never reached the log counts
//     for an hour (SameFor). If the log can't be read, people are notified.
//
// Mailers on two sides of a network split don't receive each other's messages: then people may be notified twice. So they may
// beyond 500,000 records, when the oldest tenth is forgotten.
package told

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Durations and bounds.
const (
	Turn     = 5 * time.Second  // how long the others wait for each mailer in turn
	ClaimFor = time.Minute      // how long others trust a claim
	spare    = 10 * time.Second // its owner stops relying on it this long before, because a mail takes a moment
	Settle   = time.Second      // between a claim and the first mail: time for another mailer's claim to arrive
	Fresh    = 20 * time.Second // an arbiter repeats every 5 s what it can't commit; after so much silence it has been committed

	ReadFor = 10 * time.Second // how long a reading of the log is valid

	Telling  = 20 * time.Second // how long a notice from the queue waits for a mailer that has claimed the same event
	keepDone = time.Hour        // how long a commit is remembered

	KeepFor         = 30 * 24 * time.Hour // how long it is remembered who was notified
	maxRecords      = 500_000
	maxUncommitted  = 250_000
	manyUncommitted = 1000
	maxNodes        = 1000
)

// Book is what one mailer knows. It is not safe for concurrent use.
type Book struct {
	node        string
	present     map[string]time.Time    // when the latest presence of each node arrived
	uncommitted map[string]*uncommitted // by subject
	settled     map[string]settled      // committed since, by subject
	claimed     map[string]time.Time    // when another mailer's claim last arrived, by subject; its event may be unknown here
	records     map[string][]events.Told
	count       int       // of records
	told        time.Time // when this mailer last notified anybody
	resumed     time.Time // see Resume
	awake       time.Time // when the wait after that ends
}

// uncommitted is an event that can't be committed.
type uncommitted struct {
	u       events.Uncommitted
	heard   time.Time        // when an arbiter last reported an event on this subject
	said    time.Time        // when one last reported this very event
	claims  map[string]claim // the latest of each other mailer
	claimed time.Time        // when this mailer claimed it; zero: it didn't
	tries   int              // claims of this mailer that ran out
	told    int              // how often this mailer has tried to notify people
	turn    time.Time        // when the first turn began
	next    time.Time        // when it may be tried again
	busy    bool             // this mailer is notifying people of it
	over    bool             // it was committed
	refused map[string]bool  // recipients whom the mail server refuses for good
	log     Log              // the log's events on the subject
	read    time.Time        // when that was read; zero: never
}

// claim is another mailer's claim. A repetition has the same date, and puts off nobody's turn.
type claim struct{ date, arrived time.Time }

// settled is an event that was committed after all.
type settled struct {
	id string    // of the event as the arbiter reported it
	at time.Time // by this mailer's clock
}

// New makes an empty book for the mailer on a node.
func New(node string) *Book {
	return &Book{
		node: node, present: map[string]time.Time{}, uncommitted: map[string]*uncommitted{},
		settled: map[string]settled{}, claimed: map[string]time.Time{}, records: map[string][]events.Told{},
	}
}

// Resume records that the process has started, or has stood still for long. It has no claim any more, and it may take a while to reach the
// others and learn what they have done. So no event is due before it has waited.
func (b *Book) Resume(now time.Time, wait time.Duration) {
	b.resumed, b.awake = now, moment.Later(b.awake, now.Add(wait))
}

// Present records that a node is up, or stops.
func (b *Book) Present(node string, leaving bool, now time.Time) {
	if leaving {
		delete(b.present, node)
	} else if _, ok := b.present[node]; ok || len(b.present) < maxNodes {
		b.present[node] = now
	}
}

// Uncommitted records an event that an arbiter can't commit. If two arbiters report events on the same subject the first one
// counts, as long as its arbiter repeats it: people are notified of both as one.
func (b *Book) Uncommitted(u events.Uncommitted, now time.Time) {
	about, id := u.About(), eventOf(u).ID
	if b.isOutdated(about, id, u.Since, now) {
		return
	}
	m := b.uncommitted[about]
	if m == nil {
		if len(b.uncommitted) >= maxUncommitted {
			return
		}
		m = b.newUncommitted(u, now)
		b.uncommitted[about] = m
	}
	// It was decided again after a commit, or the arbiter of the event so far no longer repeats it.
	if said := eventOf(m.u).ID; m.over || id != said && now.Sub(m.said) > Fresh {
		busy := m.busy
		*m = *b.newUncommitted(u, now)
		m.busy = busy
	}
	m.heard = now
	if id == eventOf(m.u).ID {
		m.said = now
	}
}

func (b *Book) newUncommitted(u events.Uncommitted, now time.Time) *uncommitted {
	m := &uncommitted{u: u, turn: due(u, now), said: now, claims: map[string]claim{}, refused: map[string]bool{}}
	if at, heard := b.claimed[u.About()]; heard && now.Sub(at) < Turn { // A claim has overtaken the announcement.
		m.claims[""] = claim{arrived: at}
	}
	return m
}

// isOutdated reports whether an event was committed, and its arbiter doesn't know that yet. For a moment after a commit, all
// events on the subject count as outdated, later only this very event. There is one exception: a mailer may report the event
// again because its notices can't be queued. It uses a later time each time, so that the report counts even if its clock is
// behind.
func (b *Book) isOutdated(about, id string, since, now time.Time) bool {
	s, ok := b.settled[about]
	return ok && (now.Sub(s.at) < Fresh || id == s.id && !since.After(s.at))
}

// due returns when people have to be notified. Even if the arbiter's clock is wrong, they don't wait longer than for an event
// that was decided just now. The wait is at least long enough to hear the claim of a mailer that knew of the event earlier.
func due(u events.Uncommitted, first time.Time) time.Time {
	at := moment.Later(u.Since.Add(events.UncommittedAfter), first.Add(2*events.PresenceInterval))
	if latest := first.Add(events.UncommittedAfter); at.After(latest) {
		return latest
	}
	return at
}

// Told records a claim or a notification of any mailer, this one included, or that one has taken them from the queue. It reports
// whether it is a new notification, for the journal.
func (b *Book) Told(t events.Told, now time.Time) (news bool) {
	if t.Claim {
		if _, known := b.claimed[t.About]; t.By != b.node && (known || len(b.claimed) < maxUncommitted) {
			b.claimed[t.About] = now
		}
		if m := b.uncommitted[t.About]; m != nil && t.By != b.node {
			if t.Time.IsZero() || !t.Time.Equal(m.claims[t.By].date) {
				m.claims[t.By] = claim{t.Time, now}
			}
			if t.By < b.node { // Both claimed at the same time, or one did not receive the other's claim.
				m.claimed = time.Time{}
			}
		}
		return false
	}
	guessed := isMisdated(t, now)
	t = Dated(t, now)
	if isAhead(t.Time, now) || now.Sub(t.Time) > KeepFor { // It is still ahead if this mailer's own clock shows 1970.
		return false
	}
	if t.By == b.node && t.Time.After(b.told) {
		b.told = t.Time
	}
	return b.merge(t, guessed) && !t.Queued
}

// toChannels reports whether a record is about recipients that are no mail addresses. They are kept apart, because such a record
// has another version.
func toChannels(t events.Told) bool {
	return slices.ContainsFunc(t.Recipients, func(r string) bool { channel, _ := events.ChannelOf(r); return channel != "" })
}

// merge adds a record, or adds its recipients to the existing one. If its time is guessed, a repetition only seems to be later.
func (b *Book) merge(t events.Told, guessed bool) (news bool) {
	all := b.records[t.About]
	for i, r := range all {
		if r.Event != t.Event || toChannels(r) != toChannels(t) || r.Queued != t.Queued {
			continue
		}
		union := slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Recipients, t.Recipients))))
		later := !guessed && t.Time.After(r.Time)
		again := len(union) == len(t.Recipients) && later // All were notified once more: the last time counts.
		if len(union) == len(r.Recipients) && !again || len(union) > events.MaxTold {
			return false
		}
		all[i].Recipients = union
		if again {
			all[i].Time = t.Time
		}
		return true
	}
	b.records[t.About] = append(all, t)
	b.count++
	if b.count > maxRecords {
		b.forgetOldest()
	}
	return true
}

// forgetOldest drops a tenth of the records, so that it is seldom needed.
func (b *Book) forgetOldest() {
	var times []time.Time
	for _, all := range b.records {
		for _, r := range all {
			times = append(times, r.Time)
		}
	}
	slices.SortFunc(times, time.Time.Compare)
	b.forgetUntil(times[len(times)/10])
}

// Forget drops what is no longer needed. Call it now and then.
func (b *Book) Forget(now time.Time) {
	b.forgetUntil(now.Add(-KeepFor - 1))
	maps.DeleteFunc(b.settled, func(_ string, s settled) bool { return now.Sub(s.at) > keepDone })
	maps.DeleteFunc(b.claimed, func(_ string, at time.Time) bool { return now.Sub(at) >= Telling })
	b.ForgetEvents(now)
}

func (b *Book) forgetUntil(last time.Time) {
	for about, all := range b.records {
		kept := slices.DeleteFunc(all, func(r events.Told) bool { return !r.Time.After(last) })
		b.count -= len(all) - len(kept)
		b.records[about] = kept
		if len(kept) == 0 {
			delete(b.records, about)
		}
	}
}

// ForgetEvents drops the uncommitted events that nobody announces any more.
func (b *Book) ForgetEvents(now time.Time) {
	for about, m := range b.uncommitted {
		if now.Sub(m.heard) > ClaimFor && !m.busy {
			delete(b.uncommitted, about)
		}
	}
}

// Len returns the number of records.
func (b *Book) Len() int { return b.count }

// To lists the notifications on a subject to a recipient; without one, to anybody.
func (b *Book) To(about, recipient string) []events.Told {
	return slices.DeleteFunc(slices.Clone(b.records[about]), func(r events.Told) bool { return r.Queued || recipient != "" && !names(r, recipient) })
}

// Recipients lists who was notified of anything on an event's subject.
func (b *Book) Recipients(e Event) (all []string) {
	for _, r := range b.To(e.About, "") {
		all = append(all, r.Recipients...)
	}
	return all
}

// Records lists all notifications, the newest first, without those that were only queued.
func (b *Book) Records() []events.Told {
	var all []events.Told
	for _, rs := range b.records {
		for _, r := range rs {
			if !r.Queued {
				all = append(all, r)
			}
		}
	}
	slices.SortFunc(all, func(x, y events.Told) int {
		return cmp.Or(y.Time.Compare(x.Time), strings.Compare(x.About, y.About), strings.Compare(x.Event, y.Event))
	})
	return all
}

// Committed records that an event was committed after all, so that this mailer need not notify anybody of it. Mails that are
// under way go on.
func (b *Book) Committed(about string, now time.Time) {
	m := b.uncommitted[about]
	if m == nil {
		return
	}
	if _, known := b.settled[about]; known || len(b.settled) < maxUncommitted {
		b.settled[about] = settled{eventOf(m.u).ID, now}
	}
	m.over = true
}

// IsIdle reports whether there is no uncommitted event, so that Next needs no call before the next one.
func (b *Book) IsIdle() bool { return len(b.uncommitted) == 0 }

// Claimed reports whether a mailer is notifying people of this right now, as far as is known.
func (b *Book) Claimed(about string, now time.Time) bool {
	m := b.uncommitted[about]
	return b.ClaimedByOthers(about, now) || m != nil && m.busy
}

// ClaimedByOthers is Claimed without this mailer.
func (b *Book) ClaimedByOthers(about string, now time.Time) bool {
	at, heard := b.claimed[about]
	return heard && now.Sub(at) < Telling
}

// OwnClaim returns when this mailer made or last renewed its claim; the zero time: it has none.
func (b *Book) OwnClaim(about string) time.Time {
	if m := b.uncommitted[about]; m != nil {
		return m.claimed
	}
	return time.Time{}
}
