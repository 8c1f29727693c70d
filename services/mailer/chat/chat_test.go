package chat

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func change(host, by string, kind events.RemarkKind, ends time.Time) Change {
	check := events.Check{Host: host, Test: "ssh"}
	return Change{ID: events.RemarkID(host, kind, 1), Outage: host, Check: check, Kind: kind, By: by, Ends: ends}
}

var (
	noon    = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	taken   = change("www", "ann", events.Acknowledged, time.Time{})
	undone  = change("www", "ann", events.Unacknowledged, time.Time{})
	forHour = change("db", "bob", events.Acknowledged, noon)
	runOut  = change("db", "fra", events.Unacknowledged, noon)
)

func TestUnshown(t *testing.T) {
	heard := []events.Remark{taken.Remark, forHour.Remark, undone.Remark}
	for shown, want := range map[string][]events.Remark{"older": heard[1:], forHour.ID: heard[2:], undone.ID: nil} {
		if got := Unshown(heard, shown); !slices.Equal(got, want) {
			t.Errorf("after %s: %v, want %v", shown, got, want)
		}
	}
}

func TestLine(t *testing.T) {
	pressed := taken
	pressed.Code = remarkcode.Button
	pressed.By = "slack/ops"
	pressed.Reason = "Ann pressed the button"
	for want, changes := range map[string][]Change{
		"Ann pressed the button and acknowledged ssh on www": {pressed},
		"":                                     {runOut},
		"ann acknowledged Disk is full on www": {{Remark: taken.Remark, Title: "Disk is\nfull"}},
		"ann undid the acknowledgement of ssh on www":                                   {undone, runOut},
		"ann acknowledged ssh on www; bob acknowledged ssh on db until 1 Mar 12:00 UTC": {taken, forHour},
		"ann acknowledged 30 outages: ssh on www, ssh on www, ssh on www and 27 more":   slices.Repeat([]Change{taken}, 30),
	} {
		if n, ok := Line("slack/ops", changes, time.UTC); n.Title != want || ok != (want != "") {
			t.Errorf("%q, want %q", n.Title, want)
		}
	}
}

func TestNeedsLine(t *testing.T) {
	var catalog events.Catalog
	catalog.Logins.People = []events.Person{{Name: "eve", Steps: []events.PersonStep{{To: "signal/eve"}}}}
	for _, c := range []struct {
		rule, to     string
		change       Change
		edited, want bool
	}{
		{"an edit is enough", "slack/ops", taken, true, false},
		{"a line replaces the edit", "slack/ops", taken, false, true},
		{"reminders hide the edit", "slack/ops", Change{Remark: taken.Remark, Reminded: true}, true, true},
		{"undoing is news", "slack/ops", undone, true, true},
		{"the reminder says that the hour is over", "slack/ops", runOut, false, false},
		{"a person isn't woken", "signal/eve", taken, false, false},
	} {
		if got := NeedsLine(catalog, c.to, []Change{c.change}, map[string]bool{c.change.Outage: c.edited}); got != c.want {
			t.Errorf("%s: got %v", c.rule, got)
		}
	}
}

func TestAnEditCoversNoLaterOutage(t *testing.T) {
	open := []letter.Open{{Opened: noon.Add(time.Second)}, {Opened: noon.Add(-time.Second)}}
	if got := (Change{Sent: noon}).Earlier(open); !slices.Equal(got, open[1:]) {
		t.Errorf("got %v", got)
	}
}
