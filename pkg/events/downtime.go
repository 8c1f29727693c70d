package events

import (
	"fmt"
	"slices"
	"time"
)

// MaxDowntimes is how many downtimes a Summary or a MonthTotal has at most.
const MaxDowntimes = 64

// Downtime is an interval in which an outage was open, and how its time counted when it happened. Usually all of it is down, or all of
// it is silenced. If a check has more than MaxDowntimes, neighbours are joined, and the two times add up to less than the interval.
type Downtime struct {
	From     time.Time `json:"from"`
	Until    time.Time `json:"until"`
	Down     Millis    `json:"down_ms,omitempty"`
	Silenced Millis    `json:"silenced_ms,omitempty"`
}

// AddDowntime adds a downtime to a list that is sorted by time. It keeps the sums of Down and of Silenced, and changes the list in place.
func AddDowntime(all []Downtime, d Downtime) []Downtime {
	if d.Down+d.Silenced == 0 {
		return all
	}
	i, _ := slices.BinarySearchFunc(all, d, func(a, b Downtime) int { return a.From.Compare(b.From) })
	all = slices.Insert(all, i, d)
	if i > 0 && all[i-1].apart(d) <= 0 {
		return joinDowntimes(all, i)
	}
	if len(all) <= MaxDowntimes {
		return all
	}
	nearest := 1
	for i := 2; i < len(all); i++ {
		if all[i-1].apart(all[i]) < all[nearest-1].apart(all[nearest]) {
			nearest = i
		}
	}
	return joinDowntimes(all, nearest)
}

// apart returns the time from one downtime to the next. It adds a year if they count differently, so that such are joined last.
func (d Downtime) apart(next Downtime) time.Duration {
	if d.Down+next.Down > 0 && d.Silenced+next.Silenced > 0 {
		return next.From.Sub(d.Until) + 365*Day.Length()
	}
	return next.From.Sub(d.Until)
}

// joinDowntimes joins a downtime to the one before it.
func joinDowntimes(all []Downtime, i int) []Downtime {
	first := &all[i-1]
	first.Down, first.Silenced = first.Down+all[i].Down, first.Silenced+all[i].Silenced
	if all[i].Until.After(first.Until) {
		first.Until = all[i].Until
	}
	return slices.Delete(all, i, i+1)
}

// DowntimesOr returns the downtimes of a period if they add up to its times. Older versions stored only the times: then it returns the
// whole period.
func DowntimesOr(all []Downtime, period Downtime) []Downtime {
	down, silenced := period.Down, period.Silenced
	for _, d := range all {
		down, silenced = down-d.Down, silenced-d.Silenced
	}
	if down != 0 || silenced != 0 {
		return []Downtime{period}
	}
	return all
}

// AllDowntimes returns the intervals that Down and Silenced are the sums of.
func (s *Summary) AllDowntimes() []Downtime {
	return DowntimesOr(s.Downtimes, Downtime{From: s.From, Until: s.From.Add(s.Period.Length()), Down: s.Down, Silenced: s.Silenced})
}

func validateDowntimes(all []Downtime, from, to time.Time) error {
	if len(all) > MaxDowntimes {
		return fmt.Errorf("downtimes: %d of them, at most %d are allowed", len(all), MaxDowntimes)
	}
	for _, d := range all {
		if d.From.Before(from) || d.Until.Before(d.From) || d.Until.After(to) {
			return fmt.Errorf("downtime from %v until %v: want two moments in the period, the earlier first", d.From, d.Until)
		}
		if min(d.Down, d.Silenced) < 0 || max(d.Down, d.Silenced).Duration() > to.Sub(from) {
			return fmt.Errorf("downtime from %v: %v down and %v silenced don't fit into the period", d.From, d.Down, d.Silenced)
		}
	}
	return nil
}

func tidyDowntimes(all []Downtime) (out []Downtime) {
	for _, d := range all {
		out = append(out, Downtime{From: stamp(d.From), Until: stamp(d.Until), Down: d.Down.round(), Silenced: d.Silenced.round()})
	}
	return out
}
