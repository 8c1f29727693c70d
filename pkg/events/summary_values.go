package events

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// MaxValues is how many values of a check's performance data a Summary has at most.
const MaxValues = 8

// ValueSummary has one value of the performance data in a Summary, from the results of all nodes.
type ValueSummary struct {
	Label string  `json:"label"`
	Unit  string  `json:"unit,omitempty"`
	Warn  string  `json:"warn,omitempty"` // the latest thresholds, as in Perf
	Crit  string  `json:"crit,omitempty"`
	Count int     `json:"count"` // results that had the value
	Min   float64 `json:"min"`
	Mean  float64 `json:"mean"`
	Max   float64 `json:"max"`
}

func validateValues(values []ValueSummary) error {
	if len(values) > MaxValues {
		return fmt.Errorf("values: %d of them, at most %d are allowed", len(values), MaxValues)
	}
	for _, v := range values {
		text := func(s string) error { return validateText("values", s, maxShortText) }
		if err := cmp.Or(text(v.Label), text(v.Unit), text(v.Warn), text(v.Crit)); err != nil {
			return err
		}
		ascending := -math.MaxFloat64 <= v.Min && v.Min <= v.Mean && v.Mean <= v.Max && v.Max <= math.MaxFloat64
		if v.Count < 1 || !ascending {
			return fmt.Errorf("value %q: count %d, min %v, mean %v, max %v: want a count above 0, and ascending numbers", Excerpt(v.Label), v.Count, v.Min, v.Mean, v.Max)
		}
	}
	return nil
}

func tidyValues(values []ValueSummary) []ValueSummary {
	values = omitEmpty(slices.Clone(values))
	for i := range values {
		v := &values[i]
		v.Label, v.Unit = CleanText(v.Label, maxShortText), CleanText(v.Unit, maxShortText)
		v.Warn, v.Crit = CleanText(v.Warn, maxShortText), CleanText(v.Crit, maxShortText)
	}
	return values
}
