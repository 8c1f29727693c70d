package moment

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment/momenttest"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func TestStep(t *testing.T) {
	before, now := momenttest.Reading(noon, time.Hour), momenttest.Reading(noon.Add(-6*time.Hour), time.Hour+time.Second)
	if got := Step(before, now); got != -6*time.Hour-time.Second || now.Sub(before) != time.Second || !before.Round(0).Equal(noon) {
		t.Errorf("the clock is set by %v within %v, from %v", got, now.Sub(before), before)
	}
	if got := Step(noon, noon.Add(time.Hour)); got != 0 {
		t.Errorf("without monotonic readings: got %v", got)
	}
}

// Each date is learned at noon, by a clock that may be wrong. A minute later, that clock is right.
func TestDate(t *testing.T) {
	fast, old, unset := noon.Add(6*time.Hour), noon.Add(-6*time.Hour), time.Unix(60, 0)
	for name, c := range map[string]struct {
		date             func(given, now time.Time) Date
		given, own, want time.Time
		unknown          bool
	}{
		"clocks may differ a little":           {Heard, noon.Add(Skew), noon, noon.Add(Skew), false},
		"another clock is ahead":               {Heard, fast, noon, noon, false},
		"another clock is in 1970":             {Heard, unset, noon, noon, false},
		"news may be late":                     {Heard, old, noon, old, false},
		"what is read may be old":              {Read, old, noon, old, false},
		"but not from the future":              {Read, fast, noon, noon, true},
		"nor from 1970":                        {Read, unset, noon, noon, true},
		"this clock was ahead":                 {Heard, fast, fast, noon, false},
		"this clock was in 1970":               {Heard, unset, unset, noon, false},
		"what was read in 1970 keeps its time": {Read, old, unset, old, false},
	} {
		d, now := c.date(c.given, momenttest.Reading(c.own, 0)), momenttest.Reading(noon.Add(time.Minute), time.Minute)
		if got := d.At(now); !got.Equal(c.want) || d.Unknown(now) != c.unknown {
			t.Errorf("%s: got %v, unknown: %v; want %v, %v", name, got, d.Unknown(now), c.want, c.unknown)
		}
	}
}

func TestTheZeroTimeIsNeverWrong(t *testing.T) {
	if d := Read(time.Time{}, noon); d.Wrong(noon) || !d.At(noon).IsZero() {
		t.Errorf("it is at %v", d.At(noon))
	}
	if got := Rebased(time.Time{}, noon); !got.IsZero() {
		t.Errorf("it is rebased to %v", got)
	}
}

func TestNothingHasHappenedInTheFuture(t *testing.T) {
	for name, c := range map[string]struct{ given, past, readFrom time.Time }{
		"an old time is believed":    {noon.Add(-time.Hour), noon.Add(-time.Hour), noon.Add(-time.Hour - time.Minute)},
		"clocks may differ a little": {noon.Add(Skew), noon.Add(Skew), noon.Add(Skew - time.Minute)},
		"a fast clock has dated it":  {noon.Add(Skew + time.Second), noon, time.Time{}},
	} {
		if past, from := Past(c.given, noon), Before(c.given, noon); !past.Equal(c.past) || !from.Equal(c.readFrom) {
			t.Errorf("%s: it happened at %v, and a log is read from %v", name, past, from)
		}
	}
}
