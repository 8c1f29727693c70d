package board

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Strip is the history of a check over some time, in slots of equal length.
type Strip struct {
	Name      string   `json:"name"`              // "24 hours"
	Available *float64 `json:"available_percent"` // null: no time counts
	Slots     []Slot   `json:"slots"`
}

// Slot is one hour or one day. The durations don't add up to its length if no node ran the check for some time, or if the slot hasn't
// ended yet.
type Slot struct {
	From     time.Time     `json:"from"`
	Until    time.Time     `json:"until"`
	Up       events.Millis `json:"up_ms"`
	Down     events.Millis `json:"down_ms"`
	Silenced events.Millis `json:"silenced_ms"`
	Blind    events.Millis `json:"blind_ms"`
}

// Seen reports whether there is any data for the slot.
func (s Slot) Seen() bool { return s.Up+s.Down+s.Silenced+s.Blind > 0 }

// Share returns the part of the slot's known time in which the check was down, from 0 to 1.
func (s Slot) Share() float64 {
	all := s.Up + s.Down + s.Silenced + s.Blind
	if all == 0 {
		return 0
	}
	return float64(s.Down+s.Silenced) / float64(all)
}

// Past has the data of one check from the logs.
type Past struct {
	Hours, Days []events.Summary
	Outages     []Span
}

// Strip returns a strip of n slots. The last one is the present period.
func (p *Past) Strip(name string, of events.Period, n int, now time.Time) Strip {
	s := Strip{Name: name}
	last := now.UTC().Truncate(of.Length())
	var up, down events.Millis
	for i := range n {
		slot := p.slot(of, last.Add(-time.Duration(n-1-i)*of.Length()))
		s.Slots = append(s.Slots, slot)
		up, down = up+slot.Up, down+slot.Down
	}
	if percent, ok := events.Available(up, down); ok {
		s.Available = &percent
	}
	return s
}

// slot returns one hour or day. Time that no arbiter has counted is neither up nor down, because no node ran the check. A day without a
// summary is the sum of its hours.
func (p *Past) slot(of events.Period, from time.Time) Slot {
	slot := Slot{From: from, Until: from.Add(of.Length())}
	add := func(s events.Summary) {
		slot.Up, slot.Down, slot.Silenced, slot.Blind = slot.Up+s.Up, slot.Down+s.Down, slot.Silenced+s.Silenced, slot.Blind+s.Blind
	}
	if of == events.Day {
		if i := slices.IndexFunc(p.Days, func(s events.Summary) bool { return s.From.Equal(from) }); i >= 0 {
			add(p.Days[i])
			return slot
		}
	}
	for _, h := range p.Hours {
		if !h.From.Before(from) && h.From.Before(slot.Until) {
			add(h)
		}
	}
	return slot
}
