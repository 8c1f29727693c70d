package customer

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	start            = time.Date(2026, 12, 15, 3, 0, 0, 0, time.UTC) // a Tuesday
	www1, www2, card = events.Check{Host: "www1", Test: "https"}, events.Check{Host: "www2", Test: "https"}, events.Check{Host: "pay", Test: "health"}
)

func at(minute int) time.Time { return start.Add(time.Duration(minute) * time.Minute) }

// world has a page with two components. Its clock shows minutes after start.
type world struct {
	Facts
	t *testing.T
}

func newWorld(t *testing.T) *world {
	t.Parallel()
	w := &world{shop(), t}
	w.page(-120)
	return w
}

func shop() Facts {
	return Facts{Now: start, States: map[events.Check]events.CheckState{}, Catalog: events.Catalog{
		Checks: map[events.Check]events.Definition{www1: {}, www2: {}, card: {}}, Hosts: map[string]events.HostFile{},
		Pages: []events.StatusPage{{
			Name: "shop", Title: "Shop", After: events.Millis(2 * time.Minute), Recipients: []string{"news@example.com"},
			Components: []events.Component{{Name: "Web", Checks: []string{"www*/https"}}, {Name: "Pay/Cards", Checks: []string{"pay/health"}}},
		}},
	}}
}

func (w *world) down(minute int, c events.Check) {
	w.Outages = append(w.Outages, Outage{ID: fmt.Sprint(c, minute), Check: c, From: at(minute)})
}

func (w *world) up(minute int, c events.Check) {
	w.Outages[slices.IndexFunc(w.Outages, func(o Outage) bool { return o.Check == c && o.Until.IsZero() })].Until = at(minute)
}

// page stores what has happened by a minute, as a node does, and returns the page.
func (w *world) page(minute int) Page {
	w.Now = at(minute)
	w.Facts = *w.Advanced()
	return w.Pages()[0]
}

// component returns the settings of a component, to edit them.
func (w *world) component(n int) *events.Component { return &w.Catalog.Pages[0].Components[n] }

// mails returns the subjects of what the recipients get.
func (w *world) mails() (all []string) {
	for _, n := range w.Notices() {
		all = append(all, strings.TrimPrefix(n.Bulletin.Title, "[Shop] "))
	}
	return all
}

func (w *world) wantMails(want ...string) {
	w.t.Helper()
	if got := w.mails(); !slices.Equal(got, want) {
		w.t.Errorf("mails:\n got %q\nwant %q", got, want)
	}
}

// want compares the states of the components, and the stages in each incident.
func (w *world) want(minute int, want string) Page {
	w.t.Helper()
	p := w.page(minute)
	got := fmt.Sprint(p.Components[0].State, " ", p.Components[1].State)
	for _, i := range slices.Backward(p.Incidents) {
		got += "; " + map[bool]string{true: "open", false: "over"}[i.Open()]
		for _, e := range slices.Backward(i.Entries) {
			got += fmt.Sprintf(" %s@%d", e.Key(), int(e.Time.Sub(start).Minutes()))
		}
	}
	if got != want {
		w.t.Errorf("at minute %d:\n got %s\nwant %s", minute, got, want)
	}
	return p
}

func (w *world) write(minute int, r Request) (Update, refusal.Reason) {
	w.Now = at(minute)
	u, err := w.Write(r, "ann", fmt.Sprint(minute, r))
	if r, ok := refusal.As(err); ok {
		return u, r.Reason
	}
	w.Updates = append(slices.DeleteFunc(w.Updates, func(old Update) bool { return old.ID == u.ID }), u)
	return u, ""
}

func (w *world) window(host string, edited int, windows ...events.Window) {
	w.Catalog.Hosts[host] = events.HostFile{Host: host, Planned: at(edited), Windows: windows}
}

func TestIncidentsFollowOutages(t *testing.T) {
	w := newWorld(t)
	w.down(0, card)
	w.want(1, "operational major")
	w.up(1, card)
	w.want(5, "operational operational") // It was too short.
	w.down(10, www1)
	w.want(12, "partial operational; open detected@12")
	w.down(13, www2)
	w.down(14, card) // It belongs to the same incident.
	if p := w.want(17, "major major; open detected@12 detected@16"); p.State != Major || p.Incidents[0].Title != "Problem with Web and Cards (Pay)" {
		t.Errorf("%s, %q", p.State, p.Incidents[0].Title)
	}
	w.up(18, card)
	w.up(18, www2)
	w.down(30, card)
	w.up(35, card)
	w.up(40, www1)
	w.down(50, www1)
	w.down(70, card) // Much later, another component has an incident of its own.
	w.up(75, www1)
	p := w.want(82, "operational major; over detected@12 detected@16 resolved@46; over detected@52 resolved@81; open detected@72")
	if d := p.Components[0].Days[Days-1]; d.State != Major || d.Lasted != 55*time.Minute || d.Link != p.Incidents[2].ID || p.State != Partial {
		t.Errorf("today: %+v; page: %s", d, p.State)
	}
}

func TestWhatIsNotKnownIsGrey(t *testing.T) {
	w := newWorld(t)
	w.States = map[events.Check]events.CheckState{www1: events.StateWarning, www2: events.StatePending, card: events.StateSuspected}
	w.want(0, "operational operational")
	w.States = map[events.Check]events.CheckState{www1: events.StateBlind, card: events.StatePending}
	w.want(0, "unknown unknown")
	w.States = nil
	w.down(0, card)
	if p := w.want(1, "unknown major"); p.Components[0].Days[0].State != Unknown || p.Components[0].Available != nil {
		t.Errorf("a day without data: %+v", p.Components[0].Days[0])
	}
}

func TestPeopleDeclareWorseButNeverBetter(t *testing.T) {
	w := newWorld(t)
	w.down(0, www1)
	id := w.page(3).Incidents[0].ID
	w.write(3, Request{Incident: id, Stage: Identified, Text: "All of it.", Impact: Major})
	w.want(3, "major operational; open detected@2 identified@3")
	w.write(4, Request{Incident: id, Stage: Monitoring, Text: "It is fine.", Impact: Operational})
	if _, why := w.write(5, Request{Incident: id, Stage: Resolved}); why != refusal.StillDown {
		t.Errorf("resolving what is down: %q", why)
	}
	w.want(5, "partial operational; open detected@2 identified@3 monitoring@4")
	w.up(6, www1)
	w.want(8, "operational operational; over detected@2 identified@3 monitoring@4 resolved@8")
	w.write(9, Request{Incident: id, Stage: Monitoring, Text: "Orders are still slow."})
	w.want(9, "operational operational; open detected@2 identified@3 monitoring@4 resolved@8 monitoring@9")
	w.write(10, Request{Incident: id, Stage: Resolved})
	w.write(60, Request{Incident: id, Stage: Resolved, Text: "The cause was a disk."})
	if i := w.page(61).Incidents[0]; !i.Ended.Equal(at(10)) || i.LastWord() != "The cause was a disk." {
		t.Errorf("ended %v with %q", i.Ended, i.LastWord())
	}
}

func TestOutagesJoinAPersonsIncident(t *testing.T) {
	w := newWorld(t)
	u, _ := w.write(0, Request{Page: "shop", Title: "Cards fail", Components: []string{"pay/cards"}})
	w.want(0, "operational partial; open investigating@0")
	w.down(20, card)
	w.want(25, "operational major; open investigating@0")
	w.up(26, card)
	w.want(27, "operational partial; open investigating@0")
	w.write(28, Request{Incident: u.Incident, Corrects: u.ID, Text: "Better words."})
	w.write(30, Request{Incident: u.Incident, Stage: Resolved})
	p := w.want(31, "operational operational; over investigating@0 resolved@30")
	if e := p.Incidents[0].Entries[1]; e.Text != "Better words." || !e.Corrected.Equal(at(28)) {
		t.Errorf("corrected: %+v", e)
	}
	w.wantMails("Investigating: Cards fail", "Resolved: Cards fail")
	w.Catalog.Pages[0].Recipients = []string{"new@example.com"} // Nobody gets what was said before.
	w.page(32)
	w.wantMails()
	w.write(33, Request{Incident: u.Incident, Stage: Resolved, Text: "It was a disk."})
	w.page(33)
	w.wantMails("Resolved: Cards fail")
	w.page(7 * 60)
	w.wantMails()
}

func TestWrongRequests(t *testing.T) {
	w := newWorld(t)
	w.down(0, card)
	i := w.page(3).Incidents[0]
	for name, c := range map[string]struct {
		Request
		Why refusal.Reason
	}{
		"page":      {Request{Page: "shpo", Title: "x"}, refusal.NotFound},
		"incident":  {Request{Incident: "nope", Text: "x"}, refusal.NotFound},
		"measured":  {Request{Incident: i.ID, Corrects: i.Entries[0].ID, Text: "x"}, refusal.NotFound},
		"no title":  {Request{Page: "shop", Title: " "}, refusal.Invalid},
		"two lines": {Request{Page: "shop", Title: "a\nBcc: b"}, refusal.Invalid},
		"component": {Request{Page: "shop", Title: "x", Components: []string{"Mail"}}, refusal.Invalid},
		"impact":    {Request{Page: "shop", Title: "x", Impact: Major}, refusal.Invalid},
		"grey":      {Request{Incident: i.ID, Text: "x", Impact: Unknown}, refusal.Invalid},
		"stage":     {Request{Incident: i.ID, Stage: Detected, Text: "x"}, refusal.Invalid},
		"no text":   {Request{Incident: i.ID, Stage: Identified}, refusal.Invalid},
		"long":      {Request{Incident: i.ID, Text: strings.Repeat("x", MaxText+1)}, refusal.Invalid},
		"escape":    {Request{Incident: i.ID, Text: "\x1b[2J"}, refusal.Invalid},
	} {
		if _, why := w.write(4, c.Request); why != c.Why {
			t.Errorf("%s: %q, want %q", name, why, c.Why)
		}
	}
}

func TestOnlyPublicMaintenanceHidesAnOutage(t *testing.T) {
	w := newWorld(t)
	w.Silences = []events.Silence{
		{Pattern: "pay", From: at(0), Until: at(30), Because: "Public: new terminals"}, {Pattern: "www*", From: at(0), Until: at(30), Because: "not public: secret"},
	}
	w.down(1, card)
	w.down(1, www1)
	p := w.want(10, "partial maintenance; open detected@3")
	if len(p.Maintenance) != 1 || p.Maintenance[0].Text != "new terminals" {
		t.Errorf("maintenance: %+v", p.Maintenance)
	}
	w.up(20, www1)
	w.want(33, "operational major; over detected@3 resolved@22; open detected@32") // It overran.
	w.up(40, card)
	minutes := func(n int) events.Millis { return events.Millis(time.Duration(n) * time.Minute) }
	w.Summaries = map[events.Check][]events.Summary{
		card: {{Period: events.Hour, From: start, Up: minutes(30), Down: minutes(10), Silenced: minutes(20), Downtimes: []events.Downtime{
			{From: at(10), Until: at(30), Silenced: minutes(20)}, {From: at(30), Until: at(40), Down: minutes(10)},
		}}},
		www1: {{Period: events.Hour, From: start, Up: minutes(40), Silenced: minutes(20)}},
		www2: {{Period: events.Hour, From: start, Up: minutes(60)}},
	}
	if p = w.page(60); *p.Components[0].Available != 83.33 || *p.Components[1].Available != 75 {
		t.Errorf("available: %v and %v", *p.Components[0].Available, *p.Components[1].Available)
	}
}

func TestEditsDontChangePastMaintenance(t *testing.T) {
	w := newWorld(t)
	w.window("pay", -60, events.Window{Days: []string{"tue"}, At: "03:10", For: events.Millis(30 * time.Minute), Because: "public: upgrade"})
	if p := w.want(0, "operational operational"); len(p.Maintenance) != 2 || !p.Maintenance[1].From.Equal(at(10).Add(7*day)) {
		t.Errorf("announced: %+v", p.Maintenance)
	}
	w.down(11, card)
	w.want(15, "operational maintenance")
	w.up(16, card)
	w.window("pay", 20) // The line is deleted early.
	w.want(20, "operational operational")
	if p := w.want(50, "operational operational"); len(p.Maintenance) != 3 || !p.Maintenance[0].Until.Equal(at(20)) || !p.Maintenance[1].CalledOff {
		t.Errorf("past: %+v", p.Maintenance)
	}
	w.down(60, card)
	w.up(70, card)
	w.window("pay", 80, events.Window{From: at(55), Until: at(75), Because: "public: excuse"}, events.Window{From: at(55), Until: at(99), Because: "public: too"})
	if p := w.want(81, "operational maintenance; over detected@62 resolved@72"); len(p.Maintenance) != 4 || !p.Maintenance[1].From.Equal(at(80)) {
		t.Errorf("written late: %+v", p.Maintenance)
	}
}
