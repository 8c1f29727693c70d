package letter

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestARecoveryEndsWithHerOtherOutages(t *testing.T) {
	now := time.Date(2026, 3, 3, 3, 0, 0, 0, time.UTC)
	item := func(host string, e events.Event) Item {
		o := events.Outage{Outage: host, Host: host, Test: "ssh", Event: e, Opened: now.Add(-time.Hour), Time: now}
		return Item{ID: host, Recipient: "ntfy/ann", Outage: o}
	}
	open := []Open{
		{Host: "a", Test: "ssh", Outage: "a", Hers: true, Opened: now},
		{Host: "customer", Test: "ssh", Outage: "customer", Opened: now},
		{Host: "a", Test: "ping", Outage: "a2", Hers: true},
		{Host: "pay", Test: "health", Outage: "pay", Hers: true, Acknowledged: &events.Remark{By: "ann"}},
	}
	for i := range 4 {
		host := fmt.Sprint("h", i)
		open = append(open, Open{Host: host, Test: "ssh", Outage: host, Hers: true, Opened: now.Add(time.Duration(i-9) * time.Second)})
	}
	c := &events.Catalog{Checks: map[events.Check]events.Definition{}}
	for _, x := range open {
		c.Checks[x.Check] = events.Definition{}
	}
	open = append(open, Open{Host: "removed", Test: "ssh", Outage: "removed", Hers: true})
	const want = "Still down: a/ping, pay/health (ann has it), h3/ssh, and 3 more"
	for _, items := range [][]Item{{item("a", events.Closed)}, {item("a", events.Closed), item("b", events.Opened)}} {
		o := Options{Now: now, StillDown: StillDown(c, items, open)}
		whole := Notify(items, o, nil)
		news, _, _ := strings.Cut(whole.Text, "\n\n")
		push := Short(whole, items, c, o).Text
		if !strings.HasSuffix(news, want) || !strings.HasSuffix(push, want) || !strings.Contains(WriteGroup(items, o).HTML, want) {
			t.Errorf("the mail begins\n%s\nthe push is\n%s", news, push)
		}
	}
	if got := StillDown(c, []Item{item("a", events.Opened)}, open) + StillDown(c, []Item{item("a", events.Closed)}, open[:2]); got != "" {
		t.Errorf("without a recovery, or with nothing left: %q", got)
	}
}

// An alert of another tool is in no catalog, as a check that was removed isn't. But it goes on.
func TestStillDownHasAlerts(t *testing.T) {
	ended := events.Outage{Outage: "a", Host: "a", Test: "ssh", Event: events.Closed}
	alert := events.Check{Host: "db", Test: "disk" + events.AlertMark + strings.Repeat("a", events.AlertDigits)}
	open := []Open{{Check: alert, Outage: "db", Hers: true, Title: "Disk is full"}}
	if got := StillDown(&events.Catalog{}, []Item{{ID: "a", Outage: ended}}, open); got != "Still down: db: Disk is full" {
		t.Errorf("got %q", got)
	}
}

func TestTheEndOfBlindNamesSilencedChecks(t *testing.T) {
	s := describeBlind(events.Trouble{Code: string(troublecode.Covered)}, true)
	if !strings.Contains(s.Title, "except on silenced checks") {
		t.Errorf("the subject is %q", s.Title)
	}
}

// A service may cut the end of a long text.
func TestStillDownComesBeforeNotes(t *testing.T) {
	c, items, _ := group(2)
	items[1].Outage.Note = "Restart the gateway."
	items = append(ends(items[:1], time.Hour), items[1])
	o := linking()
	o.StillDown = "Still down: pay/health"
	text := Short(Notify(items, o, nil), items, c, o).Text
	if before, _, found := strings.Cut(text, "Restart the gateway."); !found || !strings.Contains(before, o.StillDown) {
		t.Errorf("the push is\n%s", text)
	}
}
