package told

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var in1970 = time.Unix(3600, 0)

// A record of a wrong clock counts from when it was first heard, however often it is repeated. So it expires like any other.
func TestRecordOfAWrongClock(t *testing.T) {
	for _, wrong := range []time.Time{at(3600), noon.AddDate(3, 0, 0), in1970} {
		b := New("fra")
		record := toldBy("nyc", decision(events.Opened, "r", wrong), false, wrong, "a@example.com")
		if !b.Told(record, noon) {
			t.Fatalf("%v: the record is ignored", wrong)
		}
		if b.Told(record, at(60)) {
			t.Errorf("%v: a repetition is news", wrong)
		}
		if got := b.Records()[0].Time; !got.Equal(noon) {
			t.Errorf("%v: the record is dated %v", wrong, got)
		}
	}
}

// A real outage may begin at the time that a fast clock has given to an earlier one. People are notified of it.
func TestRecordOfAFastClockCoversOnlyItsEvent(t *testing.T) {
	b := New("fra")
	evening := noon.Add(6 * time.Hour)
	first := decision(events.Opened, "first", evening)
	b.Told(toldBy("nyc", first, false, evening, "a@example.com"), noon)
	for round, want := range map[string]bool{"first": true, "second": false} {
		e := eventOf(decision(events.Opened, round, evening))
		if _, got := b.Covered(e, "a@example.com", Log{Known: true}); got != want {
			t.Errorf("the %s outage is covered: %v", round, got)
		}
	}
}

// A mailer whose clock shows 1970 gives that date to no record: later, the notifications of a month would all seem new.
func TestClockIn1970DatesNothing(t *testing.T) {
	if New("fra").Told(toldBy("nyc", decision(events.Opened, "r", noon), false, noon, "a@example.com"), in1970) {
		t.Error("it took the record")
	}
}

// A clock that is set back gives all records the same time. An outage that began again after its end still needs the committed end.
func TestRedatedRecordsKeepTheirOrder(t *testing.T) {
	for _, c := range []struct {
		opened, setTo float64
		again         bool
	}{{30, -3600, false}, {90, -3600, true}, {90, -525, true}} { // In the last case, the end keeps its time.
		b := New("fra")
		end := decision(events.Closed, "first", at(60))
		b.Told(toldBy("nyc", end, false, at(60), "a@example.com"), at(100))
		b.Told(toldBy("nyc", decision(events.Opened, "other", at(c.opened)), false, at(c.opened), "a@example.com"), at(100))
		b.ClockWasSet(at(c.setTo))
		committed := eventOf(end)
		if got := b.undone(committed, "a@example.com", Log{Known: true, Events: []Logged{{ID: committed.ID, Seq: 1}}}); got != c.again {
			t.Errorf("%+v: the end is sent again: %v", c, got)
		}
	}
}
