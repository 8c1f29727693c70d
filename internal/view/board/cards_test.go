package board_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ann has asked to be reminded after an hour. The boss was notified before that, the chief wasn't.
func TestNextCountsFromTheEndOfRemindMe(t *testing.T) {
	t.Parallel()
	b, c, end := known(ssh), catalog(ssh), noon.Add(80*time.Minute)
	c.Recipients = []events.Recipient{
		{Address: "ann@x"}, {Address: "boss@x", After: events.Millis(15 * time.Minute)}, {Address: "chief@x", After: events.Millis(30 * time.Minute)},
	}
	b.Catalog(c)
	b.Outage(opened(ssh, "o", noon))
	b.Delivery(&events.Delivery{Outage: "o", Check: ssh, Event: events.Opened, Recipient: "boss@x", Outcome: events.Sent, Time: noon.Add(15 * time.Minute)})
	b.Remark(events.Remark{ID: "a", Outage: "o", Check: ssh, Kind: events.Acknowledged, Step: 1, Time: end.Add(-time.Hour), Ends: end})
	b.Remark(events.Remark{ID: "u", Outage: "o", Check: ssh, Kind: events.Unacknowledged, Step: 1, Time: end, Ends: end})
	if next := b.Cards(b.Overview(end), 1).First[0].Next; next == nil || next.Who != "chief@x" || !next.Due.Equal(end.Add(30*time.Minute)) {
		t.Errorf("next: %+v", next)
	}
}

func TestNextCountsFromTheEndOfAWait(t *testing.T) {
	t.Parallel()
	b, c, due := known(ssh), catalog(ssh), noon.Add(10*time.Minute)
	c.Recipients = []events.Recipient{{Address: "ann@x"}, {Address: "boss@x", After: events.Millis(15 * time.Minute)}}
	b.Catalog(c)
	b.Outage(opened(ssh, "o", noon))
	wantNext := func(now time.Time, who string, at time.Time) {
		t.Helper()
		if next := b.Cards(b.Overview(now), 1).First[0].Next; next == nil || next.Who != who || !next.Due.Equal(at) {
			t.Errorf("next at %v: %+v", now, next)
		}
	}
	b.Remark(events.Remark{
		ID: "s", Outage: "o", Check: ssh, Kind: events.Suppressed, Step: 1, Event: events.Opened, Cause: events.ByFor, Time: noon, Until: due,
	})
	wantNext(noon, "ann@x", due)
	ended := noon.Add(5 * time.Minute) // after an edit
	b.Remark(events.Remark{ID: "r", Outage: "o", Check: ssh, Kind: events.Reminded, Step: 1, Time: ended})
	b.Remark(events.Remark{ID: "r2", Outage: "o", Check: ssh, Kind: events.Reminded, Step: 2, Time: due})
	wantNext(due, "boss@x", ended.Add(15*time.Minute))
}

func TestCardQuotesThePresentFailure(t *testing.T) {
	t.Parallel()
	for status, want := range map[events.Status]string{events.Fail: "now", events.OK: "at first"} {
		c := board.Card{
			Now:   []events.NodeVote{{Vote: status.Vote(), Status: status, Output: "now"}},
			Votes: []events.NodeVote{{Vote: events.Down, Status: events.Fail, Output: "at first"}},
		}
		if got := c.Output(); got != want {
			t.Errorf("a node reports %s, and the card says %q", status, got)
		}
	}
}
