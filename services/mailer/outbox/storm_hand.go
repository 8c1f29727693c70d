package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// A notice that waits for a pause as a record costs three more writes, and a search. So in a large storm only the first ones do. Each mailer
// keeps the tasks of the others, and sends them in a message of its own: when the pause is over, or as soon as that message is full.

const (
	mostKept  = 2000               // rows of all storms
	leastKept = batch.MostHeld / 2 // if there is no more room, so many are worth a message
	// If messages are slow, their rows stay in hand. With fullHands the mailer takes no more events, and with mostInHand it keeps no more
	// rows: it must have room for the tasks of other recipients.
	fullHands  = 2500
	mostInHand = 3000
	// hangsAfter is how long other channels may wait for a message. After that its server hangs.
	hangsAfter = 10 * time.Second
)

// HasHandsFull reports whether this mailer should take no more events until it has sent some messages.
func (s *State) HasHandsFull() bool {
	for _, m := range s.sending {
		if s.now.Sub(m.began) > hangsAfter {
			return false
		}
	}
	return s.hands > fullHands
}

// kept is the rows of one storm that this mailer has in hand.
type kept struct {
	storing int     // on their way into records
	parcel  *parcel // those that wait in hand; nil: none do
	counted int     // of them in keptRows; later notices about their checks may have joined them
	alarm   alarm
}

func (s *State) keptOf(k groupKey) *kept {
	if s.kept[k] == nil {
		s.kept[k] = new(kept)
	}
	return s.kept[k]
}

func (s *State) forgetKept() {
	maps.DeleteFunc(s.kept, func(_ groupKey, k *kept) bool { return k.storing == 0 && k.parcel == nil })
}

// keepInHand makes a parcel wait in hand until a moment, and reports whether it did.
func (s *State) keepInHand(key groupKey, p *parcel, until time.Time) bool {
	k := s.keptOf(key)
	records := k.storing
	if g := s.groups[key]; g != nil {
		records += g.rows.Len()
	}
	if k.parcel == nil && records < s.Limits.Records || slices.ContainsFunc(p.rows, s.needsRecord) || s.hands > mostInHand {
		return false
	}
	most := batch.MostHeld
	if s.keptRows >= mostKept {
		most = leastKept
		if k.counted+len(p.rows) < most {
			return false
		}
	}
	if k.parcel == nil {
		k.parcel = &parcel{since: s.now, ready: true, endsPause: true}
	}
	for _, r := range p.rows {
		r.hand.parcel = k.parcel
	}
	k.parcel.rows = append(k.parcel.rows, p.rows...)
	s.keptRows += len(p.rows)
	k.counted += len(p.rows)
	if len(k.parcel.rows) >= most {
		s.sendFull(k)
		return true
	}
	if p.rows[0].hand.tasks[0].Attempt > 1 { // It may have waited in another hand.
		until = moment.Earlier(until, s.now.Add(s.Timing.Storm.First))
	}
	// If this mailer claims the storm's records, it does so a moment earlier, and takes these rows along.
	s.set(&k.alarm, moment.Sooner(k.alarm.when(), until.Add(s.Timing.retry()/4)), func() { s.endPause(k) })
	return true
}

// needsRecord reports whether a row can't wait in hand. A claim would need renewals.
//
// Suppose the queue has handed a task to a second mailer after an election, and then the first one gives it back. Then a third one gets it,
// too. Only a record shows that to the second.
func (s *State) needsRecord(r *row) bool {
	mayHaveTwoHolders := s.others && slices.ContainsFunc(r.hand.tasks, func(t Task) bool { return t.Attempt > 2 })
	return r.hand.claims() || mayHaveTwoHolders
}

// takeKept ends the wait of a storm's rows, and returns their parcel.
func (s *State) takeKept(k *kept) *parcel {
	p := k.parcel
	s.unset(&k.alarm)
	s.keptRows -= k.counted
	k.parcel, k.counted, p.ready = nil, 0, false
	return p
}

// sendFull sends the rows without asking the leaders, unless messages were missed meanwhile. The queue has just handed out the last one, so it
// has extended the others.
func (s *State) sendFull(k *kept) {
	if k.parcel.since.Before(s.gap) {
		s.endPause(k)
		return
	}
	p := s.takeKept(k)
	for _, r := range p.rows {
		r.hand.taken = s.now
	}
	s.after(0, func() { s.enter(p) }) // The lane may be in the middle of beginning its messages.
	p.ready = true
}

// endPause prepares the rows once more, as those of records are.
func (s *State) endPause(k *kept) {
	if p := s.takeKept(k); len(p.rows) > 0 {
		p.since = s.now
		s.touch(p.rows[0].story.topic)
	}
}

// takeAlong adds the rows that wait in hand to the parcel of a storm's records, if they fit.
func (s *State) takeAlong(key groupKey, p *parcel) {
	k := s.kept[key]
	if k == nil || k.parcel == nil || len(p.rows)+len(k.parcel.rows) > batch.MostHeld {
		return
	}
	for _, r := range s.takeKept(k).rows {
		r.hand.parcel, p.rows = p, append(p.rows, r)
	}
}
