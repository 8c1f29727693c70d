package customer

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Before the page is made, www1 is renamed to www2, and pay comes from another customer during an outage.
func TestANewPageHasEachHostForItsTimeInTheGroup(t *testing.T) {
	t.Parallel()
	const days = 24 * 60
	w := &world{shop(), t}
	w.Memberships, _ = w.Memberships.With(events.Groups{"acme": {"www1": true}, "able": {"pay": true}}, at(-60))
	w.Catalog.Groups = events.Groups{"acme": {"www2": true, "pay": true}}
	w.Memberships, _ = w.Memberships.With(w.Catalog.Groups, at(3*days))
	w.Catalog.Pages[0].Components = []events.Component{{Name: "Web", Checks: []string{"@acme"}}}
	delete(w.Catalog.Checks, www1)
	w.Outages = []Outage{
		{ID: "before the rename", Check: www1, From: at(60), Until: at(300)},
		{ID: "the other customer's", Check: card, From: at(days), Until: at(days + 600)},
		{ID: "during the move", Check: card, From: at(3*days - 60), Until: at(3*days + 30)},
	}
	for _, minute := range []int{5 * days, 6 * days} {
		w.summed(minute)
		p := w.Pages()[0]
		if len(p.Incidents) != 2 || !p.Incidents[1].Began.Equal(at(60)) || !p.Incidents[0].Began.Equal(at(3*days)) {
			t.Fatalf("incidents: %+v", p.Incidents)
		}
		for n, want := range map[int]int{0: 240, 1: 0, 3: 30} {
			if down := w.Records["shop"].Components[0].Days[date(at(n*days))].Down; int(down.Duration().Minutes()) != want {
				t.Errorf("day %d: down for %v, want %d minutes", n, down.Duration(), want)
			}
		}
	}
	w.wantMails()
}
