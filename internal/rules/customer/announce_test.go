package customer

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func (w *world) silence(pattern string, from, until int, because string) {
	w.Silences = append(w.Silences, events.Silence{Pattern: pattern, From: at(from), Until: at(until), Because: because})
}

func TestRecipientsHearOfMaintenance(t *testing.T) {
	w := newWorld(t)
	w.window("pay", 0, events.Window{From: at(60), Until: at(90), Because: "public: disks"})
	first := w.page(0).Maintenance[0]
	w.window("pay", 10, events.Window{From: at(120), Until: at(150), Because: "public: disks"})
	w.page(10)
	w.window("pay", 20, events.Window{From: at(120), Until: at(150), Because: "public: new disks"})
	w.want(60, "operational operational")
	w.want(121, "operational maintenance")
	w.silence("pay", 140, 200, "public: new disks") // It takes longer.
	w.page(140)
	w.want(160, "operational maintenance")
	p := w.want(300, "operational operational")
	if m := p.Maintenance[0]; len(p.Maintenance) != 1 || m.ID != first.ID || !m.From.Equal(at(120)) || !m.Until.Equal(at(200)) || !m.Notes[0].Time.Equal(at(0)) {
		t.Errorf("%+v", p.Maintenance)
	}
	w.wantMails("Planned maintenance: disks", "Maintenance moved: disks", "Maintenance in progress: new disks",
		"Maintenance has a new end: new disks", "Maintenance completed: new disks")
}

func TestMaintenanceThatBeginsAtOnceOrNever(t *testing.T) {
	w := newWorld(t)
	w.silence("pay", 0, 30, "public:")
	w.silence("www1", 60, 70, "public: tomorrow")
	w.page(0)
	w.Silences[0].Until, w.Silences[1].Until = at(5), at(60)
	w.page(5)
	w.want(65, "operational operational")
	w.wantMails("Maintenance in progress: Planned maintenance", "Planned maintenance: tomorrow", "Maintenance completed: Planned maintenance",
		"Maintenance cancelled: tomorrow")
}

func TestNightlyWindowIsAnnouncedInOneMail(t *testing.T) {
	w := newWorld(t)
	nightly := events.Window{Days: events.Weekdays(), At: "04:00", For: events.Millis(time.Hour), Because: "public: backup"}
	w.window("pay", 0, nightly)
	w.page(0)
	nightly.At = "06:00"
	w.window("pay", 1, nightly)
	if p := w.page(1); len(p.Maintenance) != 14 || !strings.Contains(w.Notices()[1].Bulletin.Text, "daily") {
		t.Errorf("%d nights; %s", len(p.Maintenance), w.Notices()[1].Bulletin.Text)
	}
	w.wantMails("Planned maintenance: backup", "Maintenance moved: backup")
	w.page(12 * 60) // One more night has come into range.
	if w.wantMails(); len(w.Pages()[0].Maintenance) != 15 || len(w.Records["shop"].Sets) != 1 {
		t.Errorf("%s", w.Records["shop"].Encode())
	}
}

// All nodes were off for the maintenance.
func TestMaintenanceThatNoNodeHasSeen(t *testing.T) {
	w := newWorld(t)
	w.silence("pay", 10, 30, "public: power")
	w.page(0)
	w.down(11, card)
	w.up(31, card)
	w.want(40, "operational operational")
	w.wantMails("Planned maintenance: power", "Maintenance in progress: power", "Maintenance completed: power")
}

func TestMaintenanceOfParents(t *testing.T) {
	w := newWorld(t)
	for _, host := range []string{"core", "a", "b"} {
		w.Catalog.Checks[events.Check{Host: host, Test: "ping"}] = events.Definition{}
	}
	w.Catalog.Hosts = map[string]events.HostFile{"a": {Parents: []string{"core"}}, "pay": {Parents: []string{"a"}}, "www1": {Parents: []string{"a", "b"}}}
	w.silence("core", 0, 30, "public: network")
	w.down(1, card)
	w.want(5, "operational maintenance") // The other parent still reaches www1.
	w.silence("b", 6, 20, "public: network")
	w.want(6, "maintenance maintenance")
	w.want(21, "operational maintenance")
}

// A node whose clock is behind doesn't announce again what another one has completed.
func TestClockThatIsBehind(t *testing.T) {
	w := newWorld(t)
	w.silence("pay", 0, 30, "public: disks")
	w.page(0)
	w.page(30)
	if w.Now = at(29); len(w.Advance()) > 0 {
		t.Errorf("%s", w.Advance()["shop"].Encode())
	}
}

// The first Record has the past with the ids of format 3, which has sent the same entries. It has never sent maintenance.
func TestFirstRecord(t *testing.T) {
	t.Parallel()
	w := &world{shop(), t}
	w.Catalog.Pages[0].Edited = at(10)
	w.component(0).Checks, w.Catalog.Groups = []string{"@web"}, events.Groups{"web": {"www2": true}}
	w.down(0, www1)
	w.Departures = map[string][]Departure{w.Outages[0].ID: {{Group: "web", Host: "www1", Ends: at(20)}}}
	w.Planned = []Planned{{Maintenance{ID: "m", Text: "disks", From: at(30), Until: at(50), Components: []string{"Pay/Cards"}}, "shop", []events.Check{card}}}
	w.down(31, card)
	w.up(45, card)
	w.silence("pay", 100, 110, "public: more disks")
	p := w.want(60, "operational operational; over detected@2 resolved@20")
	if i := p.Incidents[0]; i.ID != ID("shop", w.Outages[0].ID) || i.Entries[0].ID != ID(i.ID, "resolved", "1797304800000") || p.Maintenance[0].ID != "m" {
		t.Errorf("%+v", p)
	}
	w.wantMails("Resolved: Problem with Web")
	w.page(100)
	w.wantMails("Resolved: Problem with Web", "Maintenance in progress: more disks")
}

// What was announced for a check stays announced, whatever happens to the maintenance later.
func TestPastOfMaintenanceStays(t *testing.T) {
	w := newWorld(t)
	line := events.Window{From: at(0), Until: at(120), Because: "public: upgrade"}
	w.window("www1", -60, line)
	w.window("www2", -60, line)
	w.silence("pay", 0, 240, "public: move")
	w.page(0)
	w.down(5, www1)
	w.down(5, card)
	w.up(30, www1)
	w.window("www1", 40)
	w.want(40, "maintenance maintenance")
	w.silence("pay", 200, 9*24*60, "public: move")
	w.page(200)
	for minute := 24 * 60; minute < 9*24*60; minute += 24 * 60 {
		w.Summaries, w.Summed = map[events.Check][]events.Summary{www1: nil, www2: nil, card: nil}, at(minute)
		w.want(minute, "operational maintenance")
	}
}

func TestOneHostAfterTheOther(t *testing.T) {
	w := newWorld(t)
	w.window("www1", -60, events.Window{From: at(0), Until: at(60), Because: "public: upgrade"})
	w.window("www2", -60, events.Window{From: at(60), Until: at(120), Because: "public: upgrade"})
	for _, minute := range []int{-60, 0, 60, 120} {
		w.page(minute)
	}
	w.wantMails("Planned maintenance: upgrade", "Maintenance in progress: upgrade", "Maintenance completed: upgrade", "Maintenance in progress: upgrade",
		"Maintenance completed: upgrade")
}

// An outage that customers know of stays in its incident.
func TestLateMaintenanceEndsNoIncident(t *testing.T) {
	w := newWorld(t)
	w.down(0, card)
	w.page(2)
	w.window("pay", 1, events.Window{From: at(0), Until: at(60), Because: "public: x"})
	w.want(10, "operational major; open detected@2")
	w.want(70, "operational major; open detected@2")
}

func TestClockThatWasAhead(t *testing.T) {
	w := newWorld(t)
	w.silence("pay", 0, 60, "public: disks")
	for _, minute := range []int{0, 25 * 60, 1, 25 * 60, 2} {
		w.page(minute)
	}
	if p := w.want(3, "operational maintenance"); len(p.Maintenance) != 1 {
		t.Errorf("%+v", p.Maintenance)
	}
	w.Summaries, w.Summed = map[events.Check][]events.Summary{www1: nil, www2: nil, card: nil}, at(120*24*60)
	w.page(120 * 24 * 60)
	w.page(100)
	w.down(101, card)
	w.want(105, "operational major; open detected@103")
}

// Only nodes of format 3 ran for a while.
func TestBackAndForth(t *testing.T) {
	w := newWorld(t)
	w.Planned = []Planned{{Maintenance{ID: "m", Text: "disks", From: at(30), Until: at(50), Components: []string{"Pay/Cards"}}, "shop", []events.Check{card}}}
	w.down(31, card)
	w.up(45, card)
	w.page(100)
	if p := w.want(101, "operational operational"); len(p.Maintenance) != 1 {
		t.Errorf("%+v", p.Maintenance)
	}
}

func TestNewPageAnnouncesWhatIsPlanned(t *testing.T) {
	t.Parallel()
	w := &world{shop(), t}
	w.NewPages = []string{"shop"}
	w.silence("pay", 100, 110, "public: disks")
	w.page(0)
	w.wantMails("Planned maintenance: disks")
}

func TestMaintenanceOutlastsItsComponent(t *testing.T) {
	w := newWorld(t)
	w.silence("pay", 0, 60, "public: disks")
	w.page(0)
	w.Catalog.Pages[0].Components = w.Catalog.Pages[0].Components[:1]
	w.page(5)
	w.page(59)
	w.wantMails("Maintenance in progress: disks")
	w.page(60)
	w.wantMails("Maintenance in progress: disks", "Maintenance completed: disks")
}
