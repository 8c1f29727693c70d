package trouble

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Unreached has the recipients who can't be notified, each with the reason. The caller passes it regularly, and only those who have been
// out of reach for long enough.
type Unreached struct{ Recipients map[string]Quote }

func (Unreached) input() {}

// Quote is a reason that has the text of a node's problem.
type Quote struct {
	Reason string
	Of     string // troublecode.Fingerprint
}

// reach is who can't be notified.
type reach struct {
	all     map[string]Quote // by recipient: why
	changed time.Time        // since when there is somebody, or nobody
}

func (s *State) setUnreached(in Unreached, now time.Time) {
	if s.reach.changed.IsZero() || (len(in.Recipients) == 0) != (len(s.reach.all) == 0) {
		s.reach.changed = now
	}
	s.reach.all = in.Recipients
}

func (s *State) dueReach(m *keyState) (time.Time, events.TroubleEvent, bool) {
	open := m.open()
	switch {
	case s.reach.changed.IsZero():
	case open == nil && len(s.reach.all) > 0:
		at := moment.Later(s.reach.changed, s.graceFrom).Add(s.rules.Back)
		return moment.Later(at, s.lastOffline.Add(s.rules.Again)), events.Began, true // Without an uplink, sending fails until a later retry.
	case open != nil && len(s.reach.all) == 0: // The nodes may have been restarted, and find out again whether it is true.
		return moment.Later(s.reach.changed, m.learned).Add(s.rules.Again), events.Ended, true
	case open != nil && len(open.Recipients) < events.MaxList: // An event lists no more, so further ones would be news again and again.
		for r := range s.reach.all {
			if !slices.Contains(open.Recipients, r) {
				return moment.Later(m.learned.Add(s.rules.Back), open.Time.Add(s.rules.Again)), events.Grew, true
			}
		}
	}
	return time.Time{}, "", false
}

func (s *State) describeReach(t *events.Trouble, open *events.Trouble) {
	if t.Event == events.Ended {
		t.Reason = "all recipients can be reached again, after " + lasted(t, t.Time)
		return
	}
	t.Recipients = slices.Sorted(maps.Keys(s.reach.all))
	first := t.Recipients[0]
	if open == nil {
		t.Began = s.clock.Of(s.reach.changed)
	} else {
		for _, r := range t.Recipients {
			if !slices.Contains(open.Recipients, r) {
				first = r // That is the news.
				break
			}
		}
		t.Recipients = append(t.Recipients, open.Recipients...) // Who comes and goes is reported once.
		slices.Sort(t.Recipients)
		t.Recipients = slices.Compact(t.Recipients)
	}
	t.Recipients = t.Recipients[:min(len(t.Recipients), events.MaxList)]
	t.Reason = s.reach.all[first].Reason
	t.Quotes = s.reach.all[first].Of
}
