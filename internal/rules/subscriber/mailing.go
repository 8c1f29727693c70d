package subscriber

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a mailing.
const (
	BeginWithin = 6 * time.Hour      // an older update is sent only if one before it was
	EndWithin   = 7 * 24 * time.Hour // then an update is given up

	keptPositions = 100  // also when they are finished and old, so that a clock that was wrong repeats no update
	mostRetries   = 5000 // of all positions
)

// Update is the latest thing that a page has said about an incident, maintenance or a month.
type Update struct {
	events.Bulletin
	Topic  string // the same for the updates that replace each other
	Number int    // is higher for a later one of them
	Rank   Rank

	WhileOff bool // it is older than the page's subscribe: mail, and may be from a time when the page was private
}

// Rank says which updates go first.
type Rank int

// The ranks, the most urgent first.
const (
	OpenIncident Rank = iota
	EndedIncident
	Maintenance
	Report
)

// Mailing is how far a page has come with its updates, as it is stored. It has no address.
type Mailing struct {
	Positions []Position `json:"positions,omitempty"` // in the order in which their updates came
	Failure   Failure    `json:"failure,omitzero"`
	Loss      Loss       `json:"loss,omitzero"`
	Gone      int        `json:"gone,omitempty"` // addresses that were set aside since an update was last accepted

	Probed  time.Time `json:"probed,omitzero"`    // when the account was last tried without a mail
	AtLogin bool      `json:"at_login,omitempty"` // a probe would meet Failure, too, and so can end it
	Suspect ID        `json:"suspect,omitempty"`  // the first address that has failed since a mail was accepted
	Skipped time.Time `json:"skipped,omitzero"`   // up to this time, skip counts no further update
}

func (m *Mailing) index(topic string) int {
	return slices.IndexFunc(m.Positions, func(p Position) bool { return p.Topic == topic })
}

// Advance gives new updates their positions, and ends what is over. It returns how many mails it has given up.
func (m *Mailing) Advance(updates []Update, l List, now time.Time) (givenUp int) {
	givenUp = m.skip(updates, l, now)
	for _, u := range updates {
		m.take(u, l, now)
	}
	retries := 0
	for i := range slices.Backward(m.Positions) {
		p := &m.Positions[i]
		maps.DeleteFunc(p.Retries, func(id ID, _ Retry) bool { return !l.Find(id).Subscribed() })
		p.Done = len(first(1, p.ahead(l, now))) == 0
		if now.Sub(p.Time).Abs() > EndWithin {
			givenUp += p.waiting(l, now)
			p.Done = true
			p.Retries = nil
		}
		givenUp += p.keepRetries(mostRetries - retries)
		retries += len(p.Retries)
	}
	m.forget(now)
	m.Loss.expire(now)
	m.Loss.Add(givenUp, "", now)
	if len(l) == 0 && !m.LoginFails() { // No mail is left that could end the failure.
		m.works()
	}
	return givenUp
}

// skip returns the number of mails that nobody gets, because no node saw their updates in time. It counts each update once.
func (m *Mailing) skip(updates []Update, l List, now time.Time) (mails int) {
	if m.Probed.IsZero() { // The record may be new, as after a restore. Then nobody knows what was sent.
		return 0
	}
	seen := m.Skipped // An update up to this time may lack a position because forget has dropped it.
	for _, p := range m.Positions {
		seen = moment.Later(seen, p.Time)
	}
	for _, u := range updates {
		isTooOld := now.Sub(u.Time) >= BeginWithin && m.index(u.Topic) < 0
		if !isTooOld || !u.Time.After(seen) {
			continue
		}
		unsent := Position{Time: u.Time, Done: u.WhileOff}
		if n := unsent.waiting(l, now); n > 0 {
			mails += n
			m.Skipped = moment.Later(m.Skipped, u.Time)
		}
	}
	return mails
}

// take gives an update its position, unless it has one.
func (m *Mailing) take(u Update, l List, now time.Time) {
	next := Position{Topic: u.Topic, Key: u.Key, Number: u.Number, Time: u.Time, Done: u.WhileOff}
	i := m.index(u.Topic)
	if i < 0 {
		if now.Sub(u.Time) < BeginWithin && next.waiting(l, now) > 0 {
			m.Positions = append(m.Positions, next)
		}
		return
	}
	old := m.Positions[i]
	isNewer := u.Key != old.Key && u.Number > old.Number // This node may not have read the latest one yet.
	wasTurnedOff := u.Key == old.Key && u.WhileOff && !old.finished()
	if isNewer || wasTurnedOff {
		next.Start = cmp.Or(old.Last, old.Start)
		m.Positions = append(slices.Delete(m.Positions, i, i+1), next) // At the end, so that frequent updates starve no other incident.
	}
}

// keepRetries gives up the retries beyond a number, and returns how many those are.
func (p *Position) keepRetries(most int) (givenUp int) {
	if len(p.Retries) <= most {
		return 0
	}
	beyond := slices.Sorted(maps.Keys(p.Retries))[most:]
	for _, id := range beyond {
		delete(p.Retries, id)
	}
	return len(beyond)
}

// forget drops old positions whose updates would not begin again.
func (m *Mailing) forget(now time.Time) {
	spare := len(m.Positions) - keptPositions
	m.Positions = slices.DeleteFunc(m.Positions, func(p Position) bool {
		spare--
		return spare >= 0 && p.finished() && now.Sub(p.Time) > 2*BeginWithin
	})
}

// Busy reports whether an update or a link has yet to be sent, now or later.
func (m *Mailing) Busy(l List, now time.Time) bool {
	return slices.ContainsFunc(m.Positions, func(p Position) bool { return !p.finished() }) ||
		slices.ContainsFunc(l, func(e Entry) bool { return e.awaitsLink(now) })
}

// Waiting returns how many mails with updates have yet to be sent.
func (m *Mailing) Waiting(l List, now time.Time) (n int) {
	for _, p := range m.Positions {
		n += p.waiting(l, now)
	}
	return n
}

// Batch is some mails with one update.
type Batch struct {
	Update Update
	To     []Entry
}

// Next returns the mails to send now, at most so many. Updates that don't thrive come last. The caller has called Advance.
func (m *Mailing) Next(updates []Update, l List, most int, now time.Time) (Batch, bool) {
	if !m.Failure.Since.IsZero() {
		most = 1
	}
	underWay := m.underWay(updates)
	for _, makesProgress := range []bool{true, false} {
		for _, u := range underWay {
			p := &m.Positions[m.index(u.Topic)]
			if p.makesProgress() != makesProgress {
				continue
			}
			if to := p.next(l, most, now); len(to) > 0 {
				return Batch{u, to}, true
			}
		}
	}
	return Batch{}, false
}

// underWay returns the updates that somebody waits for, the most urgent first.
func (m *Mailing) underWay(updates []Update) (all []Update) {
	for _, p := range m.Positions {
		i := slices.IndexFunc(updates, func(u Update) bool { return u.Topic == p.Topic && u.Key == p.Key })
		if i >= 0 && !p.finished() {
			all = append(all, updates[i])
		}
	}
	slices.SortStableFunc(all, func(a, b Update) int { return cmp.Compare(a.Rank, b.Rank) })
	return all
}
