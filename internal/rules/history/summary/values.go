package summary

import (
	"iter"
	"math"
	"slices"
	"strconv"
	"time"
	"unique"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of the values. They bound the memory of a book, the size of its messages, and its share of the history.
const (
	// valueBudget is how many values all checks share equally. Each check has one at least, and events.MaxValues at most.
	valueBudget = 40_000
	maxLabel    = 128 // bytes; a value with a longer label or unit isn't kept
	maxUnit     = 16
	maxRange    = 48    // bytes; a longer threshold isn't kept
	maxValue    = 1e100 // so that no sum overflows
	digits      = 6     // more would only make the messages larger
)

// value has the statistics of one value of the performance data.
type value struct {
	kind          unique.Handle[valueKind] // most checks share it with others
	min, max, sum float64
	last          float64
	count         uint32
	lastAt        uint32 // one more than the seconds into the hour; 0: the last value isn't known
}

type valueKind struct{ label, unit, warn, crit string }

// timings are the labels of values that divide the response time. A summary has that anyway, so any other value displaces them.
var timings = []string{"time", "dns", "connect", "tls", "first_byte"}

func (v value) isTiming() bool { return slices.Contains(timings, v.kind.Value().label) }

// valuesEach returns how many values a check may have in a book of so many checks.
func valuesEach(checks int) int { return min(max(valueBudget/max(checks, 1), 1), events.MaxValues) }

// value returns the statistics of a value, and adds them if they are new. It returns nil if there is no room.
func (p *page) value(kind valueKind, room int) *value {
	if len(kind.warn) > maxRange || len(kind.crit) > maxRange {
		kind.warn, kind.crit = "", ""
	}
	for i := range p.values {
		v := &p.values[i]
		if old := v.kind.Value(); old.label == kind.label && old.unit == kind.unit {
			if old != kind {
				v.kind = unique.Make(kind)
			}
			return v
		}
	}
	timing, full := slices.Contains(timings, kind.label), len(p.values) >= room
	if len(kind.label) > maxLabel || len(kind.unit) > maxUnit || full && (timing || !p.values[len(p.values)-1].isTiming()) {
		return nil
	}
	if full {
		p.values = p.values[:len(p.values)-1]
	}
	at := slices.IndexFunc(p.values, value.isTiming) // They come last.
	if at < 0 || timing {
		at = len(p.values)
	}
	p.values = slices.Insert(p.values, at, value{kind: unique.Make(kind), min: math.Inf(1), max: math.Inf(-1)})
	return &p.values[at]
}

func (v *value) add(count int, least, mean, most float64) {
	v.min, v.max = min(v.min, least), max(v.max, most)
	v.sum, v.count = v.sum+mean*float64(count), v.count+uint32(count)
}

// addPerf counts the performance data of a result.
func (b *Book) addPerf(p *page, perf []events.Perf) {
	for _, one := range perf {
		if math.Abs(one.Value) > maxValue {
			continue
		}
		if v := p.value(valueKind{one.Label, one.Unit, one.Warn, one.Crit}, valuesEach(len(b.checks))); v != nil {
			v.add(1, one.Value, one.Value, one.Value)
			v.last, v.lastAt = one.Value, uint32(b.at.Add(b.waited).Sub(b.from)/time.Second)+1
		}
	}
}

// addValues adds the values of an hour.
func (b *Book) addValues(p *page, values []events.ValueSummary) {
	for _, s := range values {
		if max(-s.Min, s.Max) > maxValue || s.Count > maxCount {
			continue
		}
		if v := p.value(valueKind{s.Label, s.Unit, s.Warn, s.Crit}, valuesEach(len(b.checks))); v != nil {
			v.add(s.Count, s.Min, s.Mean, s.Max)
		}
	}
}

// values returns the values of a check for its summary. The book may have grown since they were added.
func (b *Book) values(p *page) (all []events.ValueSummary) {
	for _, v := range p.values[:min(len(p.values), valuesEach(len(b.checks)))] {
		kind, mean := v.kind.Value(), min(max(v.sum/float64(v.count), v.min), v.max)
		all = append(all, events.ValueSummary{
			Label: kind.label, Unit: kind.unit, Warn: kind.warn, Crit: kind.crit,
			Count: int(v.count), Min: rounded(v.min), Mean: rounded(mean), Max: rounded(v.max),
		})
	}
	return all
}

func rounded(f float64) float64 {
	f, _ = strconv.ParseFloat(strconv.FormatFloat(f, 'e', digits-1, 64), 64) // It reads what it has written.
	return f
}

// Latest is the last number of a value, from any node.
type Latest struct {
	events.Check
	Label, Unit string
	Value       float64
	Time        time.Time
}

// Latest returns the values that results have had in this hour, in any order.
func (b *Book) Latest() iter.Seq[Latest] {
	return func(yield func(Latest) bool) {
		for c, p := range b.checks {
			for _, v := range p.values {
				kind := v.kind.Value()
				if v.lastAt > 0 && !yield(Latest{c, kind.label, kind.unit, v.last, b.from.Add(time.Duration(v.lastAt-1) * time.Second)}) {
					return
				}
			}
		}
	}
}
