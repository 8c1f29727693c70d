package why_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// waitingFor returns an outage that began at 03:00:07, and has to last an hour.
func waitingFor() why.Evidence {
	e, r := with(declared(), events.Recipient{Address: "ops@example.com"}), suppressed(events.ByFor, "it has to last 1 h (for)")
	r.Until = at(3607)
	e.Remarks = []events.Remark{r}
	return e
}

func endedAt(e why.Evidence, seconds float64, event events.Event, reason string) why.Evidence {
	end := e.Outages[0]
	end.Event, end.Time, end.Reason = event, at(seconds), reason
	e.Outages = append(e.Outages, end)
	e.Now = at(max(seconds, 1800))
	return e
}

func acknowledgedBy(e why.Evidence, by string, ends time.Time) why.Evidence {
	e.Remarks = append(e.Remarks, events.Remark{Outage: "o1", Kind: events.Acknowledged, Step: 1, Time: at(20), By: by, Ends: ends})
	return e
}

// afterOutage returns an outage of a check with `for: 30s` that was notified at once. Another one, of some length, ended 14 s before.
func afterOutage(length float64) why.Evidence {
	e := notified()
	e.Definition.For = events.Millis(30 * time.Second)
	before := events.Outage{Outage: "o0", Event: events.Closed, Check: www, Opened: at(-7 - length), Time: at(-7)}
	e.Outages = append([]events.Outage{before}, e.Outages...)
	return e
}

func TestWhatBecameOfAWait(t *testing.T) {
	t.Parallel()
	const acknowledged = "root acknowledged it at 03:00:20, while it waited"
	alone := waitingFor()
	alone.Unread = []why.Source{why.Notices}
	lastRun, short := endedAt(waitingFor(), 3611, events.Closed, ""), suppressed(events.ByFor, "")
	short.Step, short.Event = 2, events.Closed
	lastRun.Remarks = append(lastRun.Remarks, short)
	edited := afterOutage(36)
	edited.Definition.Edited = at(60)
	for name, c := range map[string]struct {
		why.Evidence
		want, not string
	}{
		"no majority":         {alone, "unclear: nothing can be committed (a disk fails, or too few nodes are up), so it doesn't wait", "waits until"},
		"acknowledged":        {acknowledgedBy(waitingFor(), "root", time.Time{}), acknowledged, "people are notified"},
		"acknowledged, over":  {endedAt(acknowledgedBy(waitingFor(), "root", time.Time{}), 4000, events.Closed, ""), acknowledged, "was due"},
		"for a minute":        {acknowledgedBy(waitingFor(), "root", at(1860)), "people are notified at 04:00:07 if it is still DOWN", "was due"},
		"for longer":          {acknowledgedBy(waitingFor(), "root", at(7200)), "people are notified at 05:00:00 if it is still DOWN", "was due"},
		"up at the last run":  {lastRun, "it was up when the check ran once more", "too short"},
		"expired":             {endedAt(waitingFor(), 300, events.Removed, "it has expired"), "it ended while it waited (it has expired)", "at first"},
		"removed":             {endedAt(acknowledgedBy(waitingFor(), "dmonitor", time.Time{}), 20, events.Removed, "gone"), "while it waited (gone)", "acknowledged"},
		"time has added up":   {afterOutage(36), "it did not wait: the outages just before it had lasted 30 s (for)", "waits"},
		"too little of it":    {afterOutage(29), "to ops@example.com", "did not wait"},
		"for may be of later": {edited, "to ops@example.com", "did not wait"},
	} {
		a := explain(c.Evidence)
		if got := a.Answer + "\n" + a.Gates[6].Why; !strings.Contains(got, c.want) || strings.Contains(got, c.not) {
			t.Errorf("%s: got %s\nwant %q, and not %q", name, got, c.want, c.not)
		}
	}
}
