package cover

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWaitingGoesByTheLastRemark(t *testing.T) {
	suppressed := func(step int, e events.Event, why events.Cause) events.Remark {
		return events.Remark{Outage: "x", Kind: events.Suppressed, Step: step, Event: e, Cause: why}
	}
	waits, short := suppressed(2, events.Opened, events.ByFor), suppressed(3, events.Closed, events.ByFor)
	for name, c := range map[string]struct {
		other events.Remark
		want  bool
	}{
		"after a silence":            {suppressed(1, events.Opened, events.BySilence), true},
		"a silence has taken over":   {suppressed(3, events.Opened, events.BySilence), false},
		"it was too short":           {short, false},
		"it has lasted long enough":  {events.Remark{Outage: "x", Kind: events.Reminded, Step: 1}, false},
		"it has brought FLAPPING":    {events.Remark{Outage: "x", Kind: events.Flapping, Step: 1}, false},
		"it is acknowledged":         {events.Remark{Outage: "x", Kind: events.Acknowledged, Step: 3}, false},
		"another outage is reminded": {events.Remark{Outage: "y", Kind: events.Reminded, Step: 1}, true},
	} {
		for _, all := range [][]events.Remark{{waits, c.other}, {c.other, waits}} {
			if got := Waiting("x", all) != nil; got != c.want {
				t.Errorf("%s: it waits: %v", name, got)
			}
		}
	}
	if Waiting("x", nil) != nil {
		t.Error("an outage without remarks waits")
	}
	silenced := suppressed(2, events.Closed, events.BySilence)
	if !SaysTooShort(&short) || SaysTooShort(&waits) || SaysTooShort(&silenced) {
		t.Error("only the suppressed end of an outage that waited says that it was too short")
	}
}

// An acknowledgement explains why nobody was notified only if the outage has never left its wait.
func TestAnAcknowledgementKeepsOnlyAWaitingOutageQuiet(t *testing.T) {
	waits := events.Remark{Outage: "x", Kind: events.Suppressed, Step: 1, Event: events.Opened, Cause: events.ByFor}
	byAnn := events.Remark{Outage: "x", Kind: events.Acknowledged, Step: 1, By: "ann"}
	reminded := events.Remark{Outage: "x", Kind: events.Reminded, Step: 1}
	for name, c := range map[string]struct {
		remarks []events.Remark
		want    string
	}{
		"acknowledged while it waits": {[]events.Remark{waits, byAnn}, "ann"},
		"nobody has acknowledged it":  {[]events.Remark{waits}, ""},
		"it has never waited":         {[]events.Remark{byAnn}, ""},
		"its wait is over":            {[]events.Remark{waits, reminded, byAnn}, ""},
	} {
		got := ""
		if r := AcknowledgedInWait("x", c.remarks); r != nil {
			got = r.By
		}
		if got != c.want {
			t.Errorf("%s: kept quiet by %q, want %q", name, got, c.want)
		}
	}
}
