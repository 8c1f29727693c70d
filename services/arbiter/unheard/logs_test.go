package unheard

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The logs are read again, once, for an open outage in the safety net that becomes known over half an hour after its beginning.
func TestOverlooked(t *testing.T) {
	for name, c := range map[string]struct {
		age    time.Duration
		format int
		event  events.Event
		want   bool
	}{
		"it is recent":              {30 * minute, events.Format, events.Opened, false},
		"it is old":                 {31 * minute, events.Format, events.Opened, true},
		"it is over":                {31 * minute, events.Format, events.Closed, false},
		"it is from before the net": {31 * minute, 5, events.Opened, false},
	} {
		w := New()
		w.Committed(&events.Outage{Outage: "o", Event: c.event, Check: www, Opened: noon, Time: noon, Format: c.format}, 1)
		if first, second := w.Overlooked(noon.Add(c.age)), w.Overlooked(noon.Add(c.age)); first != c.want || second {
			t.Errorf("%s: got %t and then %t", name, first, second)
		}
	}
}

func TestTheLogsAreWatchedWhileAnOutageIsOpen(t *testing.T) {
	w := newWorld(t, to(ann))
	w.down(www)
	if !w.Watches() {
		t.Error("it doesn't watch")
	}
	w.up(www)
	if w.Watches() {
		t.Error("it still watches")
	}
}

// A node that starts reads deliveries of any age. They count for an open outage, and aren't kept for any other.
func TestOldDeliveries(t *testing.T) {
	w := newWorld(t, to(ann))
	w.down(www)
	open := w.events[www].Outage
	for id, age := range map[string]time.Duration{open: 9 * hour, "recent": strayFor, "old": strayFor + step} {
		w.Delivered(&events.Delivery{Notice: id, Outage: id, Event: events.Opened, Check: www, Recipient: ann, Outcome: events.Sent, Time: noon.Add(-age)}, noon)
	}
	w.want(6 * minute)
	if w.stories["recent"] == nil || w.stories["old"] != nil {
		t.Errorf("the stories are %v", w.stories)
	}
}

// Ann's hours begin at 13:00. A failure would prove that she was due before, but not that of a message about an end.
func TestOnlyDeliveriesOfTheBeginningCount(t *testing.T) {
	w := newWorld(t, events.Recipient{Address: ann, When: between(hour, 2*hour)})
	w.down(www)
	w.Delivered(&events.Delivery{Outage: w.events[www].Outage, Event: events.Closed, Check: www, Recipient: ann, Outcome: events.Failed, Time: noon}, noon)
	w.deliver(www, hook, events.Failed, "a webhook is nobody")
	w.want(10 * minute)
}

// Events come from the bus and from the log, in any order. The one that is later in the log counts.
func TestTheLaterEventCounts(t *testing.T) {
	opened := &events.Outage{Outage: "o", Event: events.Opened, Check: www, Opened: noon, Time: noon, Format: events.Format}
	closed := &events.Outage{Outage: "o", Event: events.Closed, Check: www, Opened: noon, Time: noon}
	other := &events.Outage{Event: events.Closed, Check: gw, Time: noon}
	type copyOfLog = map[events.Check]Logged
	for name, c := range map[string]struct {
		happens func(*world)
		open    bool
	}{
		"a new end":                      {func(w *world) { w.ReadNew(Logged{closed, 6}) }, false},
		"an old end":                     {func(w *world) { w.ReadNew(Logged{closed, 5}) }, true},
		"its beginning is logged again":  {func(w *world) { w.Committed(opened, 7); w.Committed(opened, 5); w.ReadNew(Logged{closed, 6}) }, true},
		"a copy has its end":             {func(w *world) { w.Read(copyOfLog{www: {closed, 5}}) }, false},
		"a copy is behind":               {func(w *world) { w.Read(copyOfLog{www: {closed, 4}}) }, true},
		"a copy has it":                  {func(w *world) { w.Read(copyOfLog{www: {opened, 5}}) }, true},
		"a copy that is as new lacks it": {func(w *world) { w.Read(copyOfLog{gw: {other, 5}}) }, false},
	} {
		w := newWorld(t, to(ann))
		w.ReadNew(Logged{opened, 5})
		c.happens(w)
		if w.Watches() != c.open {
			t.Errorf("%s: open is %t", name, !c.open)
		}
	}
}

func TestAnEventThatComesAgainLeavesTheClockRunning(t *testing.T) {
	w := newWorld(t, to(ann))
	w.down(www)
	w.until(3 * minute)
	w.commit(w.events[www])
	w.want(6*minute, "5m0s www")
}

func TestMajorityIsLostAfterHalfAMinute(t *testing.T) {
	w := New()
	got := []bool{w.Majority(true, noon), w.Majority(false, noon), w.Majority(false, noon.Add(lostAfter)), w.Majority(true, noon.Add(hour))}
	if !slices.Equal(got, []bool{false, false, true, false}) {
		t.Errorf("got %v", got)
	}
}

func TestAnErasedRecordIsForgotten(t *testing.T) {
	w := newWorld(t, to(ann))
	w.Recorded("over")
	w.Erased("over")
	if j := w.Judge(noon); len(j.Erase) > 0 {
		t.Errorf("it erases %v again", j.Erase)
	}
}

// A silence is kept for eight days after its end, and the news of flapping while its check has an event.
func TestWhatIsForgotten(t *testing.T) {
	w := newWorld(t, to(ann))
	w.silence(-hour, 0)
	w.flapped(events.Sent, "", noon)
	w.Judge(noon.Add(silencesFor))
	if len(w.silences) != 1 || len(w.flapping) != 1 { // No event is known yet, so the log may still be unread.
		t.Errorf("it has only %v and %v", w.silences, w.flapping)
	}
	w.down(gw)
	w.Judge(noon.Add(silencesFor + step))
	if len(w.silences)+len(w.flapping) > 0 {
		t.Errorf("it still has %v and %v", w.silences, w.flapping)
	}
}

func TestTheClockBeginsAnewWhenSomebodyIsWantedAgain(t *testing.T) {
	w := newWorld(t, to(ann))
	w.down(www)
	w.until(6 * minute)
	w.edit(func(c *events.Contribution) { c.Checks[0].NoRecipients = true })
	w.until(7 * minute)
	w.edit(func(c *events.Contribution) { c.Checks[0].NoRecipients = false })
	w.want(11*minute, "5m0s www", "6m0s")
}

// Outages are stored as heard exactly when no service can take their messages back, and records are erased after Patience.
func TestWhenRecordsChange(t *testing.T) {
	w := newWorld(t, to(ann))
	for _, c := range []events.Check{www, gw} {
		w.down(c)
		w.deliver(c, ann, events.Sent, "")
	}
	for range 20 { // The order of a map differs each time.
		if got := w.Judge(noon.Add(finalAfter)).Record; !slices.Equal(got, []string{"o0", "o1"}) {
			t.Fatalf("records to store: %v", got)
		}
	}
	fresh := New()
	fresh.Recorded("over")
	fresh.Majority(true, noon)
	if got := fresh.Judge(noon.Add(Patience)).Erase; len(got) != 1 {
		t.Errorf("records to delete: %v", got)
	}
}

func TestASecondAcknowledgementCounts(t *testing.T) {
	w := newWorld(t, to(ann))
	w.down(www)
	w.remark(events.Remark{Kind: events.Acknowledged})
	w.remark(events.Remark{Kind: events.Unacknowledged})
	w.Remarked(&events.Remark{Check: www, Outage: w.events[www].Outage, Kind: events.Acknowledged, Step: 2, Time: noon}, noon)
	w.want(6 * minute)
}

// Only the suppression of an outage's first notification delays its recipients.
func TestASuppressedEndDelaysNobody(t *testing.T) {
	w := newWorld(t, after(2*minute, ann))
	w.down(www)
	r := events.Remark{Check: www, Outage: w.events[www].Outage, Kind: events.Suppressed, Event: events.Closed, Time: noon}
	r.Cause, r.Until = events.BySilence, noon.Add(minute)
	w.Remarked(&r, noon)
	w.want(9*minute, "7m0s www")
}
