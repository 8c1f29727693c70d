package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// Package quiet decides how long an outage waits because of `for`, and owed_lasting.go notifies people afterwards. But that needs a
// majority, and turns are only for events. So the beginning of such an outage stays news for as long as its notices are to come: each
// mailer probes the bus, and asks for turns if that fails. The notices have the same ids either way, so nobody gets both.
// Only if another cover came last does the queue have a reminder instead, and that waits for the turn.

// watchWait follows the outage of a topic that waits, and reports whether there is one. It returns when to look again.
func (s *State) watchWait(t *topic) (next time.Time, waits bool) {
	for _, x := range t.stories {
		if x.wait != nil && !s.book.Waits(t.check, x.id, s.now) && !s.isUnsent(x.wait) {
			s.recordTurns(x.wait)
			x.wait = nil
		}
	}
	x := t.last()
	if x == nil || x.over() {
		return next, false
	}
	if x.wait == nil && x.forWait != nil && s.book.Waits(t.check, x.id, s.now) {
		x.opening = x.forWait
		x.wait = &news{Event: *x.opening, story: x}
	}
	if x.wait == nil {
		return next, false
	}
	failing := s.waitFailsSince(t)
	if failing.IsZero() {
		return next, true
	}
	// An election must not end the wait, so the bus has all of Timing.Stuck, however long the outage has waited.
	if at := moment.Later(failing.Add(s.Timing.Stuck), x.wait.turnAsked.Add(told.Turn)); s.now.Before(at) {
		return at, true
	}
	return s.askForTurns(x.wait), true
}

// waitFailsSince returns since when the bus fails the probe, or refuses what is owed about a topic; the zero time: it works.
func (s *State) waitFailsSince(t *topic) time.Time {
	if t.failing.IsZero() || t.failing.Before(s.gap) {
		return s.failing
	}
	owedSince := moment.Sooner(t.failing, t.waking) // t.failing begins anew whenever the leaders answer.
	return moment.Sooner(s.failing, moment.Later(owedSince, s.gap))
}

// comesTooSoon reports whether a remark would end a wait although one of the notices may be nowhere: another mailer was only heard
// offering it, or a turn has it. After that remark, nobody would owe that notice any more.
func (t *topic) comesTooSoon(remark *events.Remark) bool {
	x := t.story(remark.Outage)
	if remark.Kind != events.Reminded || x == nil || x.wait == nil {
		return false
	}
	return slices.ContainsFunc(x.wait.own(), func(r *row) bool { return r.pending() && !r.sure })
}

// isFirstReminder reports whether a row in hand is the reminder by which people first hear of an outage.
func (r *row) isFirstReminder() bool {
	word := r.hand.notice.Remark
	return word != nil && remarkcode.IsFirst(word)
}

// whenDue returns the moment whose hours and rotas say who is notified of an event by turn. An outage may have waited for an hour.
func (s *State) whenDue(x *story, e Event) time.Time {
	if x.wait != nil {
		return s.now
	}
	return s.whenDecided(x, e)
}

// missedAfterWait returns who gets WAS DOWN about a story that has lasted long enough while no mailer could notify anybody.
func (s *State) missedAfterWait(x *story) []string {
	due, missed := s.book.Missed(x.topic.check, x.id)
	if !missed {
		return nil
	}
	return oncall.AtOnce(*s.catalog, x.recipients(s.catalog), due)
}

// hostWaitAfterFor returns until when the first notice of an outage that has waited goes on waiting for its host; the zero time: it
// doesn't. As without `for`, the first news of a host is sent at once: a record needs a majority.
func (s *State) hostWaitAfterFor(r *row, others []batch.Sibling) time.Time {
	last := s.lastAbout(others, r.key)
	isOnItsWay := func(x batch.Sibling) bool {
		first := s.firstNoticeOf(x, r.to)
		return first != nil && (first.state == owed || first.state == queued)
	}
	if slices.ContainsFunc(s.Timing.Host.Before(r.hand.notice.Outage, others), isOnItsWay) {
		last = s.now
	}
	if s.now.Sub(last) >= s.Timing.Host.Follow {
		return time.Time{}
	}
	return s.Timing.Host.Late(others, last, s.now)
}
