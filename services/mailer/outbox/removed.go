package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/internal/reach"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// If somebody removes a recipient that can't be reached, its notices get their last attempt after Timing.Removed instead of a day. Until
// then its file may come back, from another source or because this mailer's configuration was behind. They are given up like all others,
// so the fallback applies.

// removals knows who has left the configuration. Its keys are recipients in lower case.
type removals struct {
	named        map[string]bool      // by the configuration; nil until an attempt fails
	unnamedSince map[string]time.Time // of recipients with a failed attempt
	lostFile     map[string]time.Time // of channels that need their file. A check may still name them.
}

func newRemovals() removals {
	return removals{unnamedSince: map[string]time.Time{}, lostFile: map[string]time.Time{}}
}

// learnRemovals compares the configuration with the one before, which may be nil, and plans the last attempts anew.
func (s *State) learnRemovals(before *events.Catalog) {
	s.named = nil
	maps.DeleteFunc(s.unnamedSince, func(key string, _ time.Time) bool { return s.isNamed(key) })
	if before != nil {
		for _, r := range before.Recipients {
			if s.Traits(r.Address).NeedsFile {
				s.lostFile[fold(r.Address)] = s.now
			}
		}
	}
	for _, r := range s.catalog.Recipients {
		delete(s.lostFile, fold(r.Address))
	}
	var failing []string
	for id, r := range s.rows {
		if r.group != nil && !r.claimed && !r.tried.IsZero() {
			failing = append(failing, id)
		}
	}
	slices.Sort(failing)
	for _, id := range failing {
		s.planLastAttempt(s.rows[id].group, s.rows[id])
	}
}

// forgetRemovals drops the removals after which no notice from before can wait any more.
func (s *State) forgetRemovals() {
	isOld := func(_ string, since time.Time) bool { return s.now.Sub(since) > s.Timing.GiveUp }
	maps.DeleteFunc(s.unnamedSince, isOld)
	maps.DeleteFunc(s.lostFile, isOld)
	s.named = nil
}

func (s *State) isNamed(key string) bool {
	if s.named == nil {
		s.named = map[string]bool{}
		for _, recipient := range reach.Named(*s.catalog) {
			s.named[fold(recipient)] = true
		}
	}
	return s.named[key]
}

// removedAt returns from when on the recipient of a row counts as removed; the zero time: it hasn't left. A configuration without any
// checks, senders and recipients says nothing: every new cluster begins like that.
func (s *State) removedAt(r *row) time.Time {
	c := s.catalog
	if c == nil || len(c.Checks)+len(c.Inbound)+len(c.Recipients) == 0 {
		return time.Time{}
	}
	if since, lost := s.lostFile[r.key]; lost {
		return since.Add(s.Timing.Removed)
	}
	isRecipient := func(to string) bool { return events.SameRecipient(to, r.to) }
	if s.isNamed(r.key) || slices.ContainsFunc(s.alerts[r.story.topic.check].Recipients, isRecipient) {
		return time.Time{}
	}
	if s.unnamedSince[r.key].IsZero() {
		s.unnamedSince[r.key] = s.now
	}
	return s.unnamedSince[r.key].Add(s.Timing.Removed)
}

func (s *State) isRemoved(r *row) bool {
	at := s.removedAt(r)
	return !at.IsZero() && !at.After(s.now)
}

// lastAttemptAt returns when a row that waits is tried for the last time.
func (s *State) lastAttemptAt(r *row) time.Time {
	usual := r.since.Add(s.Timing.GiveUp)
	if r.tried.IsZero() {
		return usual
	}
	return moment.Sooner(usual, s.removedAt(r))
}
