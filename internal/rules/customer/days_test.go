package customer

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// agency has a component for each of two customers, acme and bolt. The check card belongs to acme, and is down from 03:00 to 04:00.
type agency struct{ *world }

// oClock returns the minute of an hour on the first day.
func oClock(hour int) int { return (hour - start.Hour()) * 60 }

func newAgency(t *testing.T) agency {
	a := agency{&world{shop(), t}}
	a.Catalog.Pages[0].Components = []events.Component{{Name: "acme", Checks: []string{"@acme"}}, {Name: "bolt", Checks: []string{"@bolt"}}}
	a.move(-1, "acme")
	a.Outages = []Outage{{ID: "at night", Check: card, From: at(oClock(3)), Until: at(oClock(4))}}
	return a
}

// move puts the check's host into a group.
func (a agency) move(hour int, group string) {
	a.Catalog.Groups = events.Groups{"acme": {"www1": true}, "bolt": {"www2": true}}
	a.Catalog.Groups[group][card.Host] = true
	a.Memberships, _ = a.Memberships.With(a.Catalog.Groups, at(oClock(hour)))
}

func (a agency) pause(from, until int) {
	delete(a.Catalog.Checks, card)
	a.page(oClock(from))
	a.Catalog.Checks[card] = events.Definition{}
	a.page(oClock(until))
}

// A customer reads the same figures on her page and in the report of her group.
func TestPageAndReportAgreeAboutAPausedCheck(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		play func(agency)
		up   time.Duration // on the whole day
	}{
		"it is resumed": {func(a agency) {
			a.page(oClock(0))
			a.pause(4, 10)
		}, 17 * time.Hour},
		"it is paused twice": {func(a agency) {
			a.page(oClock(0))
			a.pause(4, 10)
			a.pause(12, 20)
		}, 9 * time.Hour},
		"it is resumed, and then goes to another customer": {func(a agency) {
			a.page(oClock(0))
			a.pause(4, 10)
			a.move(12, "bolt")
			a.page(oClock(12))
		}, 17 * time.Hour},
		"it stays paused, and goes to another customer before the page is made": {func(a agency) {
			delete(a.Catalog.Checks, card)
			a.move(12, "bolt")
			a.page(oClock(13))
		}, 3 * time.Hour},
		"it isn't paused, but is with another customer in the afternoon": {func(a agency) {
			a.page(oClock(0))
			a.move(12, "bolt")
			a.page(oClock(12))
			a.move(18, "acme")
			a.page(oClock(18))
		}, 23 * time.Hour},
		"it isn't paused, but is with another customer until the next day": {func(a agency) {
			a.page(oClock(0))
			a.move(12, "bolt")
			a.page(oClock(12))
			a.move(24, "acme")
			a.page(oClock(24))
		}, 23 * time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			a := newAgency(t)
			c.play(a)
			down := events.Downtime{From: at(oClock(3)), Until: at(oClock(4)), Down: events.Millis(time.Hour)}
			s := events.Summary{
				Period: events.Day, Check: card, From: at(oClock(0)), Up: events.Millis(c.up), Down: down.Down, Downtimes: []events.Downtime{down},
			}
			a.Summaries, a.Summed = map[events.Check][]events.Summary{www1: nil, www2: nil, card: {s}}, at(oClock(26))
			a.page(oClock(26))
			ledger, err := report.NewLedger(events.MonthOf(start), a.Now)
			if err != nil {
				t.Fatal(err)
			}
			ledger.SetGroups(a.Memberships)
			ledger.AddHour(s)
			var up events.Millis
			for _, component := range a.Records["shop"].Components {
				var want report.Line
				if lines := ledger.Report(a.Catalog, report.Matching(a.Catalog, "@"+component.Key)).Checks; len(lines) > 0 {
					want = lines[0]
				}
				got := component.Days[date(start)]
				if got.Up != want.Up || got.Down != want.Down {
					t.Errorf("%s: the page has %v up and %v down, the report %v and %v", component.Key, got.Up, got.Down, want.Up, want.Down)
				}
				up += got.Up
			}
			if up != s.Up {
				t.Errorf("the customers have %v up together, want %v", up, s.Up)
			}
		})
	}
}
