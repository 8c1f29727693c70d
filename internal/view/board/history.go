package board

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/past"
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
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
	past.Times
}

// Share returns the part of the slot's known time in which the check was down, from 0 to 1.
func (s Slot) Share() float64 {
	all := s.Monitored()
	if all == 0 {
		return 0
	}
	return float64(s.Down+s.Silenced) / float64(all)
}

// Past has the data of one check from the logs.
type Past struct {
	past.Series
	Outages []Span
}

// Strip returns a strip of n slots. The last one is the present period.
func (p *Past) Strip(name string, of events.Period, n int, now time.Time) Strip {
	all, first, slots := p.Hours, past.First(of, n, now), make([]past.Times, n)
	if of == events.Day {
		all = p.Counting()
	}
	past.AddUp(slots, of, first, all, past.Of)
	s, sum := Strip{Name: name}, past.Times{}
	for i, t := range slots {
		from := first.Add(time.Duration(i) * of.Length())
		s.Slots, sum = append(s.Slots, Slot{from, from.Add(of.Length()), t}), sum.Plus(t)
	}
	s.Available = sum.Percent()
	return s
}
