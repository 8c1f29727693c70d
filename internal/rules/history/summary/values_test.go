package summary

import (
	"encoding/json"
	"maps"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// bookOf returns an hour in which the checks h0/t, h1/t and so on have this performance data, one result for each list.
func bookOf(from time.Time, checks int, results ...[]events.Perf) *Book {
	all := map[events.Check]Standing{}
	for i := range checks {
		all[events.Check{Host: "h" + strconv.Itoa(i), Test: "t"}] = Up
	}
	b := NewHour(from).Pass(from.Add(time.Second), maps.All(all))
	for c := range all {
		for _, perf := range results {
			b.AddResult(&events.Result{Check: c, Node: "fra", Status: events.OK, Perf: perf})
		}
	}
	return b
}

var (
	valuesFrom = time.Date(2026, 1, 1, 3, 0, 0, 0, time.UTC)
	valued     = events.Check{Host: "h0", Test: "t"}
)

func labelled(labels string) (perf []events.Perf) {
	for label := range strings.FieldsSeq(labels) {
		perf = append(perf, events.Perf{Label: label, Value: 1.0 / 3})
	}
	return perf
}

func TestValuesAddUpToADay(t *testing.T) {
	queue := func(n float64, warn string) []events.Perf {
		return []events.Perf{{Label: "queue", Value: n, Warn: warn}}
	}
	day := NewDay(valuesFrom)
	for _, b := range []*Book{
		bookOf(valuesFrom, 1, queue(-2, "9"), queue(4, "9"), queue(1e300, "9"), queue(10, "9")),
		bookOf(valuesFrom.Add(time.Hour), 1, queue(20, "100")).Clone(),
	} {
		hour, _ := b.Summary(valued, "fra")
		day.Add(hour)
	}
	got, _ := day.Summary(valued, "fra")
	if want := []events.ValueSummary{{Label: "queue", Warn: "100", Count: 4, Min: -2, Mean: 8, Max: 20}}; !reflect.DeepEqual(got.Values, want) {
		t.Errorf("got %+v, want %+v", got.Values, want)
	}
}

func TestWhichValuesAreKept(t *testing.T) {
	for _, c := range []struct {
		rule       string
		checks     int
		perf, want string
	}{
		{"the first eight", 1, "a b c d e f g h i", "a b c d e f g h"},
		{"parts of the response time come last", 1, "time dns connect tls first_byte a b c d e", "a b c d e time dns connect"},
		{"no long label", 1, strings.Repeat("x", maxLabel+1) + " a", "a"},
		{"many checks have fewer", valueBudget / 2, "time a b c", "a b"},
	} {
		s, _ := bookOf(valuesFrom, c.checks, labelled(c.perf), labelled(c.perf)).Summary(valued, "fra")
		var got []string
		for _, v := range s.Values {
			if got = append(got, v.Label); v.Count != 2 {
				t.Errorf("%s: %+v", c.rule, v)
			}
		}
		if err := s.Validate(); err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v, want %s; %v", c.rule, got, c.want, err)
		}
	}
}

// Whatever the number of checks, the values take a small part of a message.
func TestValuesFitInAMessage(t *testing.T) {
	long := strings.Repeat("9", maxRange)
	one, _ := json.Marshal(events.ValueSummary{
		Label: strings.Repeat("x", maxLabel), Unit: long[:maxUnit], Warn: long, Crit: long, Count: maxCount, Min: -1.23456e-10, Mean: 1.23456e-10, Max: 1.23456e99,
	})
	for _, checks := range []int{1, 5000, 5001, 20_000, 100_000} {
		if size := checks * valuesEach(checks) * len(one) / events.SummaryParts; size > events.MaxMessage/6 {
			t.Errorf("%d checks: %d bytes", checks, size)
		}
	}
}
