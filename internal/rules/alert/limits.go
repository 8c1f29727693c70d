package alert

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// Count is a number of alerts: those that are open, and those that began in the last 24 hours.
type Count struct{ Open, Daily int }

func (c Count) below(limit Count) bool { return c.Open < limit.Open && c.Daily < limit.Daily }

// Limits say how many alerts a source may have. A source is a file in inbound.d, or all people together. Its outages and its warnings are
// counted apart, so that warnings never take the room of outages.
type Limits struct {
	Each  Count
	All   Count // beyond this, or with too much of the history, a source has only Sure
	Sure  Count
	Flaps int // an alert that began so often in 24 hours may begin once in calmAfter; that leaves the others most of even Sure
}

// DefaultLimits bound how many records 100 files can have in RECORDS, but not their bytes. 15,000 open outages have a record each, and as many
// open warnings a record and a finding. 60,000 alerts that have ended keep their record for a day, and 210,000 warnings their finding for a
// week. With usual sizes, that is about 300 MiB of 1 GiB. The longest text makes each open one take 9 KiB, which doubles the sum. Up to 32
// marks in a record, and what JSON has to escape, come on top. So senders who keep to these limits can still fill the stream.
var DefaultLimits = Limits{Each: Count{2000, 5000}, All: Count{10_000, 20_000}, Sure: Count{50, 100}, Flaps: 50}

// people is the source of all alerts that people report. No file can have this name.
const people = "(people)"

// lane is the outages or the warnings of a source.
type lane struct {
	name    string
	warning bool
}

func (l lane) compare(o lane) int {
	return cmp.Or(cmp.Compare(l.name, o.name), cmp.Compare(kind(l.warning), kind(o.warning)))
}

func kind(warning bool) string {
	if warning {
		return "warning"
	}
	return "alert"
}

// source is what an arbiter knows about a lane.
type source struct {
	pace
	lane
	overflowID  string
	open, known int
	hours       [24]struct{ hour, began int64 }
	queue       []*entry  // whose jobs are due
	begun       []*entry  // likewise, but the pace has let their events pass, so they go first
	beyond      *beyond   // nil: this arbiter has refused nothing for the present overflow
	missing     time.Time // since when the configuration lacks the file
}

func (s *source) count(now time.Time) Count {
	c := Count{Open: s.open}
	for _, h := range s.hours {
		if age := now.Unix()/3600 - h.hour; age >= -1 && age < int64(len(s.hours)) { // The clock may have been set back.
			c.Daily += int(h.began)
		}
	}
	return c
}

func (b *Book) source(sender string, manual, warning bool) *source {
	l := lane{sender, warning}
	if manual || sender == "" {
		l.name = people
	}
	if b.sources[l] == nil {
		b.sources[l] = &source{lane: l, overflowID: new(l.overflow()).ID()}
	}
	return b.sources[l]
}

// count updates the numbers of an entry's source. began is when the alert began before its latest change.
func (b *Book) count(e *entry, began, now time.Time) {
	s := b.source(e.view.Sender, e.view.Manual, e.state.first.Warning)
	if e.owner != nil {
		e.owner.known--
	}
	e.owner = s
	s.known++
	if e.counted != nil {
		e.counted.open--
	}
	e.counted = nil
	if e.open() && e.view.ID != s.overflowID {
		e.counted = s
		s.open++
	}
	if at := e.state.first.At; at.After(began) && now.Sub(at) < Memory && e.view.ID != s.overflowID {
		e.begins = append(e.begins, moment.Past(at, now))
		e.begins = e.begins[max(0, len(e.begins)-b.limits.Flaps):]
		hour := now.Unix() / 3600
		h := &s.hours[hour%int64(len(s.hours))]
		if h.hour != hour {
			h.hour, h.began = hour, 0
		}
		h.began++
	}
}

func (b *Book) hasRoom(s *source, now time.Time) bool {
	own, all := s.count(now), Count{}
	if own.below(b.limits.Sure) || !own.below(b.limits.Each) {
		return own.below(b.limits.Each)
	}
	for _, other := range b.sources {
		if other.warning == s.warning {
			c := other.count(now)
			all.Open, all.Daily = all.Open+c.Open, all.Daily+c.Daily
		}
	}
	return all.below(b.limits.All) && (s.warning || !slices.Contains(b.full, s.name)) // Warnings leave no deliveries.
}

// Pruned takes the sources that hold too much of the history, from History.Excess.
func (b *Book) Pruned(full []string) { b.full = full }

// flaps reports whether an alert, which may be nil, has begun too often to begin again now.
func (b *Book) flaps(e *entry, now time.Time) bool {
	return e != nil && len(e.begins) > 0 && len(e.begins) == b.limits.Flaps &&
		now.Sub(e.begins[0]) < Memory && now.Sub(e.begins[len(e.begins)-1]) < calmAfter
}

// admits reports whether a report is within the limits of its source.
func (b *Book) admits(s *source, r *Report, now time.Time) bool {
	e := b.entries[r.ID()]
	switch {
	case r.Action != Fire: // It opens nothing. But if its alert is unknown, it takes a record.
		return e != nil || b.canRemember(s)
	case e == nil:
		return b.hasRoom(s, now)
	case !e.wouldBegin(r): // A repetition or a stale firing begins nothing, so it needs no room.
		return true
	case b.flaps(e, now):
		return false
	}
	// If an open alert begins anew, it has its place among the open ones already.
	keepsItsPlace := e.counted == s && s.count(now).Daily < b.limits.Each.Daily
	return keepsItsPlace || b.hasRoom(s, now)
}

// canRemember reports whether the book may keep one more alert of which it has no firing. A few always fit. Beyond those, the book keeps
// no more alerts than firings could have left in it: those that are open, and those of the last 24 hours.
func (b *Book) canRemember(s *source) bool {
	l := b.limits
	if s.known < l.Sure.Daily {
		return true
	}
	const kinds = 2 // Outages and warnings each have the limits for themselves.
	sourceHasRoom := s.known < l.Each.Open+l.Each.Daily
	bookHasRoom := len(b.entries) < kinds*(l.All.Open+l.All.Daily)
	return sourceHasRoom && bookHasRoom
}

// wouldBegin reports whether a firing would begin an outage or a warning, at once or after its wait as a late firing.
func (e *entry) wouldBegin(firing *Report) bool {
	after := e.state.with(firing.record().Marks[0])
	beginsNow := !after.first.At.Equal(e.state.first.At)
	beginsToWait := after.waits() && !e.state.waits()
	return beginsNow || beginsToWait
}

// tendSource lets more events pass, notes whether a source's file is missing, and ends its overflow when that is over.
func (b *Book) tendSource(s *source, now time.Time) {
	s.tick()
	if _, has := b.catalog.Inbound[s.name]; has || b.catalog.Inbound == nil || s.name == people {
		s.missing = time.Time{}
	} else {
		s.missing = cmp.Or(s.missing, now)
	}
	if e := b.entries[s.overflowID]; e != nil && e.state.on() {
		b.widen(e, now)
		b.tendOverflow(s, e, now)
	} else {
		s.beyond = nil
		if s.known == 0 && s.jobs() == 0 {
			delete(b.sources, s.lane)
		}
	}
}
