package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nothing can be sent to an included channel without its file in alert.d. If a notice fails and the file is missing, the notice gets its
// last attempt after Timing.Removed instead of a day. It is given up like all others, so the fallback applies.
//
// The file may come back, for example after a revert. Then the channel hears of what still lasts, and of the end of what it knows. An
// outage that is over, and of which it has heard nothing, stays untold. The end of flapping can't be sent a second time, so it is tried for
// a day.

// returnSteps is added to the steps of the reminders for a channel that has come back. No stored reminder and no repeated round has them.
const returnSteps = 1_010_000

// lacksFile reports whether a recipient needs a file that the configuration doesn't have. A configuration without any checks, senders and
// recipients says nothing: every new cluster begins like that.
func (s *State) lacksFile(to string) bool {
	c := s.catalog
	isKnown := c != nil && len(c.Checks)+len(c.Inbound)+len(c.Recipients) > 0
	return isKnown && s.Traits(to).NeedsFile && !s.hasFile(to)
}

func (s *State) hasFile(to string) bool {
	return slices.ContainsFunc(s.catalog.Recipients, func(r events.Recipient) bool { return events.SameRecipient(r.Address, to) })
}

// learnRemovals plans the last attempts anew after a change of the configuration.
func (s *State) learnRemovals() {
	var changed []string
	for id, r := range s.rows {
		if r.final() || r.tried.IsZero() {
			continue
		}
		before := r.fileless
		s.noteFile(r)
		if r.group != nil && !r.claimed && !r.fileless.Equal(before) {
			changed = append(changed, id)
		}
	}
	slices.Sort(changed)
	for _, id := range changed {
		s.planLastAttempt(s.rows[id].group, s.rows[id])
	}
}

// noteFile records whether the recipient of a row that has failed lacks its file.
func (s *State) noteFile(r *row) {
	switch {
	case !s.lacksFile(r.to), r.role() == stopsFlapping:
		r.fileless = time.Time{}
	case r.fileless.IsZero():
		r.fileless = s.now
	}
}

// removedAt returns from when on the recipient of a row counts as removed; the zero time: it has its file, or needs none.
func (s *State) removedAt(r *row) time.Time {
	if r.fileless.IsZero() {
		return time.Time{}
	}
	return r.fileless.Add(s.Timing.Removed)
}

func (s *State) isRemoved(r *row) bool {
	at := s.removedAt(r)
	return !at.IsZero() && !at.After(s.now)
}

// wasGivenUpAsRemoved reports whether a notice was given up because its recipient had no file.
func (s *State) wasGivenUpAsRemoved(id string) bool {
	r := s.rows[id]
	return r != nil && r.state == failed && r.answer.Code == delivery.CodeRemoved
}

// missedWhileRemoved reports whether a recipient has come back after all its notices that a story lasts were given up.
func (o *owing) missedWhileRemoved(x *story, to string, flapping bool) bool {
	missed := false
	for _, r := range o.line(to) {
		isAbout := r.story == x || flapping && o.sameEpisode(r.story, x)
		if !isAbout || !r.role().opens() || r.state == absent {
			continue
		}
		if !o.wasGivenUpAsRemoved(r.id) {
			return false
		}
		missed = true
	}
	return missed && o.hasFile(to)
}

// lastsAfterReturn adds the notice that a story lasts for a recipient that has come back. For a check it is a reminder that is never
// stored, like that of a repeated round. Troubles have no such reminders.
func (o *owing) lastsAfterReturn(w want) {
	x := w.story
	w.due = o.now
	if !o.t.isCheck() {
		o.repeat(w)
		return
	}
	for step := returnSteps + 1; w.id == "" || o.wasGivenUpAsRemoved(w.id); step++ {
		w.about = &events.Remark{
			ID: events.RemarkID(x.id, events.Reminded, step), Outage: x.id, Check: o.t.check, Kind: events.Reminded,
			Step: step, Time: o.now, By: o.Node, Code: remarkcode.Plain, Reason: "it is still down, and nobody has acknowledged it",
		}
		w.remark = w.about.ID
		w.id = events.RemarkNoticeID(w.remark, w.to)
	}
	o.want(w, false)
}

// endAfterReturn adds an end that was given up, if its recipient has come back and still believes that the story lasts.
func (o *owing) endAfterReturn(w want) {
	if !o.wasGivenUpAsRemoved(w.id) || !gotBeginning(o.rows[w.id]) || !o.hasFile(w.to) {
		return
	}
	knowsLater := slices.ContainsFunc(o.line(w.to), func(r *row) bool { return r.story.place > w.story.place && r.arrived() })
	if !knowsLater {
		o.repeat(w)
	}
}

// repeat adds the notice of an event once more. It needs a new id, so it has that of a correction, but names no stale story.
func (o *owing) repeat(w want) {
	first := w.story.noticeID(w.step, w.to)
	for w.id = first; w.corrects == "" || o.wasGivenUpAsRemoved(w.id); {
		w.corrects = w.id
		w.id = events.CorrectionNoticeID(first, w.corrects)
	}
	o.want(w, false)
}
