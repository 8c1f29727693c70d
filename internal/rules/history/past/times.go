package past

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Times is a sum of summaries. Time in which no node ran the check is in none of its fields.
type Times struct {
	Up       events.Millis `json:"up_ms"`
	Down     events.Millis `json:"down_ms"`
	Silenced events.Millis `json:"silenced_ms"`
	Blind    events.Millis `json:"blind_ms"`
}

// Of returns the times of a summary.
func Of(s *events.Summary) Times { return Times{s.Up, s.Down, s.Silenced, s.Blind} }

// Public returns the times of a summary for a status page. There a silence hides no outage: only announced maintenance stays silenced.
// announced returns how much of an interval was announced.
func Public(s *events.Summary, announced func(from, until time.Time) time.Duration) Times {
	t := Of(s)
	for _, d := range s.AllDowntimes() {
		hidden := max(d.Silenced-events.Millis(announced(d.From, d.Until)), 0)
		t.Down, t.Silenced = t.Down+hidden, t.Silenced-hidden
	}
	return t
}

// Plus returns the sum.
func (t Times) Plus(o Times) Times {
	return Times{t.Up + o.Up, t.Down + o.Down, t.Silenced + o.Silenced, t.Blind + o.Blind}
}

// Monitored returns the sum of all fields.
func (t Times) Monitored() events.Millis { return t.Up + t.Down + t.Silenced + t.Blind }

// Percent returns the availability with two decimals; nil if no time counts. It is rounded down: only a check that was never down has 100.
func (t Times) Percent() *float64 { return t.PercentFor(0) }

// Rounding is more than the error of a percentage as a float64.
const Rounding = 1e-9

// PercentFor is Percent with the decimals that a target needs.
func (t Times) PercentFor(target float64) *float64 {
	if t.Up+t.Down <= 0 {
		return nil
	}
	scale := math.Pow10(Decimals(target))
	return new(math.Floor(100*scale*(float64(t.Up)/float64(t.Up+t.Down))+Rounding) / scale)
}

// Decimals returns how many decimals a percentage needs next to a target: two, or as many as the target has.
func Decimals(target float64) int {
	_, decimals, _ := strings.Cut(strconv.FormatFloat(target, 'f', -1, 64), ".")
	return min(max(len(decimals), 2), 6)
}
