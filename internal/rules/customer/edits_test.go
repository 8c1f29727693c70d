package customer

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (w *world) remove(minute int, c events.Check) {
	w.Catalog.Checks = maps.Clone(w.Catalog.Checks)
	delete(w.Catalog.Checks, c)
	w.page(minute)
	if i := slices.IndexFunc(w.Outages, func(o Outage) bool { return o.Check == c && o.Until.IsZero() }); i >= 0 {
		w.Outages[i].Until, w.Outages[i].Removed = at(minute+1), true
	}
}

// However an incident loses its checks, it stays on the page, and its end claims no recovery.
func TestIncidentLosesItsChecks(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(*world){
		"the standby takes over":    func(w *world) { w.component(1).Checks = []string{"www2"} },
		"the check is removed":      func(w *world) { w.remove(9, card) },
		"the host leaves its group": func(w *world) { w.Catalog.Groups = events.Groups{"pay": {"www2": true}} },
		"only people set its state": func(w *world) { w.component(1).Checks = nil },
		"the component is replaced": func(w *world) { *w.component(1) = events.Component{Name: "Search", Checks: []string{"www2"}} },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			if strings.Contains(name, "group") {
				w.Catalog.Groups, w.component(1).Checks = events.Groups{"pay": {"pay": true}}, []string{"@pay"}
				w.page(-1)
			}
			w.down(0, card)
			before := w.page(5).Incidents[0]
			edit(w)
			w.page(10)
			i := w.page(20).Incidents[0]
			if i.ID != before.ID || i.Ending != Closed || !i.Ended.Equal(at(10)) || i.Affected[0].Worst != Major || strings.Contains(i.Entries[0].Text, "over") {
				t.Errorf("%+v", i)
			}
			w.wantMails("Detected: Problem with Cards (Pay)", "Closed: Problem with Cards (Pay)")
			w.write(21, Request{Incident: i.ID, Stage: Resolved})
			if i = w.page(21).Incidents[0]; i.Ending != "" || !i.Ended.Equal(at(10)) {
				t.Errorf("after a person has resolved it: %+v", i)
			}
		})
	}
}

func TestEditsKeepAnIncidentWhoseChecksAreDown(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(*world){
		"another key":    func(w *world) { w.component(1).Name = "Checkout" },
		"another name":   func(w *world) { w.component(1).Title = "Visa/Mastercard" },
		"a longer after": func(w *world) { w.Catalog.Pages[0].After = events.Millis(time.Hour) },
		"another group, and another pattern": func(w *world) {
			*w.component(1) = events.Component{Name: "Money/Cards", Checks: []string{"pay"}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.down(0, card)
			id := w.page(5).Components[1].ID
			edit(w)
			if p := w.want(6, "operational major; open detected@2"); len(p.Components) != 2 || p.Components[1].ID != id {
				t.Errorf("components: %+v", p.Components)
			}
			w.up(8, card)
			w.page(60)
			w.wantMails("Detected: Problem with Cards (Pay)", "Resolved: Problem with Cards (Pay)")
		})
	}
}

// An edit brings no past onto the page. An outage that goes on appears from the edit on.
func TestEditsChangeOnlyTheFuture(t *testing.T) {
	w := newWorld(t)
	db := events.Check{Host: "db", Test: "sql"}
	w.Catalog.Checks[db] = events.Definition{}
	w.down(0, db)
	w.up(10, db)
	w.down(20, card)
	w.up(21, card)
	w.down(30, db)
	w.page(39)
	w.Catalog.Pages[0].After, w.component(0).Checks = 0, []string{"db"}
	if p := w.want(40, "major operational; open detected@40"); !p.Incidents[0].Began.Equal(at(40)) {
		t.Errorf("it began at %v", p.Incidents[0].Began)
	}
}

// What a person has declared stays on the page until she ends it, even if its component is gone.
func TestDeclaredStateOutlastsItsComponent(t *testing.T) {
	w := newWorld(t)
	u, _ := w.write(0, Request{Page: "shop", Title: "Cards fail", Components: []string{"Pay/Cards"}, Impact: Major})
	w.page(0)
	w.Catalog.Pages[0].Components = w.Catalog.Pages[0].Components[:1]
	if p := w.want(1, "operational major; open investigating@0"); p.State != Partial {
		t.Errorf("page: %s", p.State)
	}
	w.write(2, Request{Incident: u.Incident, Text: "Better.", Impact: Operational})
	if p := w.page(2); len(p.Components) != 1 || p.State != InIncident {
		t.Errorf("page: %s with %+v", p.State, p.Components)
	}
}

func TestComponentWithoutACheck(t *testing.T) {
	w := newWorld(t)
	*w.component(1), w.States = events.Component{Name: "Phone", Title: "Support/Sales"}, nil
	if c := w.want(0, "unknown operational").Components[1]; c.Available != nil || c.Days[Days-1].State != Operational || c.Days[0].State != Unknown {
		t.Errorf("%+v", c)
	}
	w.write(1, Request{Page: "shop", Title: "No calls", Components: []string{"support/sales"}})
	w.want(1, "unknown partial; open investigating@1")
}

func TestFlappingIsOneIncident(t *testing.T) {
	w := newWorld(t)
	minute := 0
	for _, up := range []int{1, 5, 15, 25, 25} { // After each relapse, it must stay up for longer.
		w.down(minute, card)
		w.page(minute + 3)
		w.up(minute+4, card)
		if p := w.page(minute + 4); p.State != InIncident || p.Incidents[0].Stage != Monitoring {
			t.Errorf("at minute %d: %s, %s", minute+4, p.State, p.Incidents[0].Stage)
		}
		minute += 4 + up
	}
	if p := w.want(minute+5, "operational operational; over detected@2 resolved@96"); !p.Incidents[0].Ended.Equal(at(66)) {
		t.Errorf("it ended at %v", p.Incidents[0].Ended)
	}
	w.down(200, card) // That is forgotten.
	w.up(205, card)
	w.want(207, "operational operational; over detected@2 resolved@96; over detected@202 resolved@207")
}

func (w *world) sum(c events.Check, day time.Time, down ...interval) {
	s := events.Summary{Period: events.Day, From: day, Up: events.Millis(24 * time.Hour)}
	for _, i := range down {
		d := events.Millis(i.length())
		s.Up, s.Down, s.Downtimes = s.Up-d, s.Down+d, append(s.Downtimes, events.Downtime{From: i.from, Until: i.until, Down: d})
	}
	if w.Summaries == nil {
		w.Summaries = map[events.Check][]events.Summary{www1: nil, www2: nil, card: nil}
	}
	w.Summaries[c] = append(w.Summaries[c], s)
}

// A day counts with the checks that the component had at each moment. Once it is stored, only a withdrawal changes it.
func TestAvailabilityIsStored(t *testing.T) {
	w := newWorld(t)
	const next = 22 * 60 // one o'clock on the next day
	w.down(0, card)
	w.up(144, card)
	id := w.page(170).Incidents[0].ID
	w.down(180, card)
	w.up(181, card)
	w.component(1).Checks = []string{"www2"}
	w.page(9 * 60)
	w.sum(card, start.Truncate(day), interval{at(0).Add(time.Second), at(144).Add(time.Second)}, interval{at(180), at(181)}, interval{at(600), at(700)})
	w.sum(www2, start.Truncate(day), interval{at(300), at(400)})
	want := func(minute int, percent float64, state State) {
		t.Helper()
		if c := w.page(minute).Components[1]; *c.Available != percent || c.Days[Days-2].State != state {
			t.Errorf("at minute %d: %v %%, %+v", minute, *c.Available, c.Days[Days-2])
		}
	}
	want(next-1, 89.93, Major)
	w.Summed = at(next)
	want(next, 89.93, Major)
	w.Summaries, w.Outages, w.component(1).Checks = nil, nil, []string{"www1"}
	want(next+1, 89.93, Major)
	w.write(next+2, Request{Incident: id, Stage: Withdraw})
	want(next+2, 99.92, Operational)
	if _, why := w.write(next+3, Request{Incident: id, Stage: Monitoring, Text: "x"}); why != refusal.Invalid || w.page(next + 3).Incidents[0].Ending != Withdrawn {
		t.Errorf("an update after the withdrawal: %q", why)
	}
	w.wantMails("Withdrawn: Problem with Cards (Pay)")
	if p := w.page(next + 91*24*60); len(p.Incidents) > 0 { // Its updates are still stored.
		t.Errorf("after 90 days: %+v", p.Incidents)
	}
	w.want(next+92*24*60, "operational operational")
}

// Without a majority nothing is stored. The page shows the states, but no entry that may not last.
func TestOnlyStoredEntriesAreShown(t *testing.T) {
	w := newWorld(t)
	w.down(0, card)
	w.Now = at(5)
	if p := w.Pages()[0]; p.Components[1].State != Major || len(p.Incidents)+len(w.Notices()) > 0 {
		t.Errorf("%+v", p)
	}
	w.page(5)
	w.Outages, w.States = nil, nil
	if p := w.Pages()[0]; p.Components[1].State != Major || p.Incidents[0].Affected[0].Now != Major {
		t.Errorf("when nothing else is known: %+v", p)
	}
	w.Records, w.Unread = nil, true
	if p := w.Pages()[0]; p.State != Unknown || !p.Unread {
		t.Errorf("when nothing could be read: %+v", p)
	}
}

// A person writes about an incident that no node has stored yet, and an edit takes its check away at once.
func TestUpdateOfAnIncidentThatWasNeverStored(t *testing.T) {
	w := newWorld(t)
	w.down(0, card)
	w.Now = at(3)
	w.write(3, Request{Incident: w.Advanced().Pages()[0].Incidents[0].ID, Stage: Identified, Text: "We switch to the standby."})
	w.component(1).Checks = []string{"www2"}
	w.want(10, "operational operational; over identified@3 closed@5")
}

// The end follows from the outages that were in the incident, whatever else the edit changes.
func TestWhichEnding(t *testing.T) {
	w := newWorld(t)
	w.down(0, www1)
	w.page(3)
	w.up(10, www1)
	w.Catalog.Checks[events.Check{Host: "www3", Test: "https"}] = events.Definition{}
	w.page(11)
	w.down(100, www1)
	w.down(100, www2)
	w.page(103)
	w.component(0).Checks = []string{"www2"}
	w.page(104)
	w.up(105, www2)
	w.want(120, "operational operational; over detected@2 resolved@12; over detected@102 closed@107")
}

// Outages that are too short for an incident still keep one open.
func TestNoEndWhileChecksFail(t *testing.T) {
	w := newWorld(t)
	w.down(0, card)
	for minute := 4; minute < 100; minute += 2 {
		w.up(minute, card)
		w.page(minute)
		w.down(minute+1, card)
	}
	w.want(100, "operational major; open detected@2")
}

func TestSecondComponentSoonAfterTheFirst(t *testing.T) {
	w := newWorld(t)
	w.down(0, www1)
	w.down(1, card)
	w.page(2)
	w.want(3, "partial major; open detected@2 detected@3")
	w.wantMails("Detected: Problem with Web", "Detected: Problem with Web and Cards (Pay)")
}

func TestSplittingAComponentKeepsItsIncident(t *testing.T) {
	w := newWorld(t)
	w.down(0, www1)
	w.down(0, www2)
	w.page(3)
	w.Catalog.Pages[0].Components = []events.Component{{Name: "One", Checks: []string{"www1"}}, {Name: "Two", Checks: []string{"www2"}}}
	w.want(30, "major major; open detected@2 detected@30")
	w.up(40, www1)
	w.up(40, www2)
	w.want(50, "operational operational; over detected@2 detected@30 resolved@42")
}

func TestRecordOfANewerRelease(t *testing.T) {
	w := newWorld(t)
	w.Records["shop"].V++
	if p := w.page(0); !p.Unread || p.State != Unknown || len(w.Advance()) > 0 || w.Unreadable() == nil {
		t.Errorf("%+v", p)
	}
}

// A young outage has kept an incident open. Maintenance that excuses it doesn't put the end into the past.
func TestMaintenanceDoesNotBackdateAnEnd(t *testing.T) {
	w := newWorld(t)
	w.Catalog.Pages[0].After = events.Millis(5 * time.Minute)
	w.page(-1)
	w.down(0, card)
	w.up(10, card)
	w.down(14, card)
	w.want(17, "operational major; open detected@5")
	w.silence("pay", 18, 100, "public:")
	w.page(18)
	w.want(30, "operational maintenance; over detected@5 resolved@24")
}

// An edit that shortens the wait ends an incident at that moment, whatever goes on in another incident.
func TestEditDoesNotBackdateAnEnd(t *testing.T) {
	w := newWorld(t)
	w.Catalog.Pages[0].After = events.Millis(5 * time.Minute)
	w.page(-1)
	w.down(0, card)
	w.up(20, card)
	w.down(21, www1)
	w.down(24, card)
	w.page(27)
	w.component(1).Checks = nil
	w.want(28, "partial operational; over detected@5 resolved@28; open detected@26")
}

// A host that joins a group brings no past onto the page, even if it has no check any more.
func TestJoiningAGroupWithoutChecks(t *testing.T) {
	w := newWorld(t)
	w.component(1).Checks = []string{"@pay/health"}
	w.page(-1)
	w.down(0, card)
	w.remove(5, card)
	w.Catalog.Groups = events.Groups{"pay": {"pay": true}}
	if p := w.page(20); len(p.Incidents) > 0 {
		t.Errorf("%+v", p.Incidents)
	}
}

// An older release stores no groups. That is no edit, which would drop the outages before it.
func TestRecordWithoutGroups(t *testing.T) {
	w := newWorld(t)
	w.Catalog.Groups = events.Groups{"pay": {"pay": true}}
	w.component(1).Checks = []string{"@pay"}
	w.page(-1)
	w.Records["shop"].Components[1].Groups = ""
	w.down(0, card)
	w.want(20, "operational major; open detected@2")
}

// A shorter after ends an incident at the edit, even if the page has lost its components.
func TestShorterAfterWithoutTheComponent(t *testing.T) {
	w := newWorld(t)
	w.down(0, card)
	w.page(3)
	*w.component(1) = events.Component{Name: "Phone"}
	w.page(5)
	w.Catalog.Pages[0].After = 0
	w.want(6, "operational operational; over detected@2 closed@6")
}

// A paused component is grey, and leaves the headline to the others.
func TestPausedComponent(t *testing.T) {
	w := newWorld(t)
	delete(w.Catalog.Checks, card)
	if p := w.want(1, "operational unknown"); p.State != Unknown {
		t.Errorf("after a removal, the page is %s", p.State)
	}
	w.Catalog.Paused = []events.Pause{{Check: card}}
	if p := w.want(2, "operational unknown"); p.State != Operational {
		t.Errorf("after a pause, the page is %s", p.State)
	}
	clear(w.Catalog.Checks)
	w.Catalog.Paused = append(w.Catalog.Paused, events.Pause{Check: www1})
	if p := w.want(3, "unknown unknown"); p.State != Unknown {
		t.Errorf("when all is paused, the page is %s", p.State)
	}
}

// The time of a pause is neither up nor down, however long it lasts.
func TestPauseLeavesAvailabilityAlone(t *testing.T) {
	w := newWorld(t)
	down := events.Downtime{From: at(0), Until: at(60), Down: events.Millis(time.Hour)}
	want := func(minute int, up time.Duration, percent float64) {
		t.Helper()
		today := events.Summary{Period: events.Day, From: start.Truncate(day), Up: events.Millis(up), Down: down.Down, Downtimes: []events.Downtime{down}}
		w.Summaries = map[events.Check][]events.Summary{www1: nil, www2: nil, card: {today}}
		if got := *w.page(minute).Components[1].Available; got != percent {
			t.Errorf("at minute %d: %v %%, want %v", minute, got, percent)
		}
	}
	delete(w.Catalog.Checks, card)
	w.Catalog.Paused = []events.Pause{{Check: card}}
	want(60, 3*time.Hour, 75)
	want(600, 3*time.Hour, 75)
	w.Catalog.Checks[card], w.Catalog.Paused = events.Definition{}, nil
	want(600, 3*time.Hour, 75)
	want(660, 4*time.Hour, 80)
}

// A check with "off: true" is paused, too.
func TestComponentThatIsOff(t *testing.T) {
	w := newWorld(t)
	delete(w.Catalog.Checks, card)
	w.Catalog.Off = map[events.Check]string{card: "fra"}
	if p := w.want(1, "operational unknown"); p.State != Operational {
		t.Errorf("the page is %s", p.State)
	}
}
