package dashboard

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostEnded is how many silences that have ended are listed. The audit trail has the others.
const mostEnded = 10

// silencesData is the data of the page about silences and maintenance.
type silencesData struct {
	Pattern     string  // for the form
	Private     outlook // of the pattern, with a reason that isn't public
	Public      outlook
	Current     []silenced // active ones first, then planned ones
	Pager       pager
	Ended       []events.Silence
	Maintenance []maintenance // the next one first
	MoreWindows int
}

// Title returns the title of the browser's tab.
func (silencesData) Title() string { return "Silences" }

// HasForm keeps a browser without scripts from emptying the form.
func (silencesData) HasForm() {}

// maintenance is a window in a file _maintenance.
type maintenance struct {
	events.Window
	Of      string // a host, or a group with its @
	Next    time.Time
	Running time.Time // until when it lasts; zero: it hasn't begun
}

func (d *Dashboard) silences(r *http.Request) (any, error) {
	all, err := views.Silences(r.Context(), d.bus, d.now(), true)
	if err != nil {
		return nil, err
	}
	data, at := silencesData{Pattern: r.URL.Query().Get("pattern")}, d.now()
	var active, planned []events.Silence
	for _, s := range all {
		switch {
		case s.Silence.Active(at):
			active = append(active, s.Silence)
		case s.Silence.Planned(at):
			planned = append(planned, s.Silence)
		case s.Until.After(s.From): // otherwise it was cancelled before it began
			data.Ended = append(data.Ended, s.Silence)
		}
	}
	slices.SortStableFunc(planned, func(a, b events.Silence) int { return a.From.Compare(b.From) })
	slices.Reverse(data.Ended)
	data.Ended = data.Ended[:min(len(data.Ended), mostEnded)]
	var current []events.Silence
	current, data.Pager = paged(r.URL, append(active, planned...))
	facts := customer.Facts{Now: at, Silences: slices.Concat(active, planned)}
	ready := d.watch.withBoard(r.Context(), func(b *board.Board) {
		for _, s := range current {
			data.Current = append(data.Current, withChecks(s, b))
		}
		facts.Catalog, data.Maintenance = b.Known(), maintenanceOf(b.Known(), at)
	})
	data.Private, data.Public = preview(&facts, d.person(r), data.Pattern)
	incident.AddAudiences(r.Context(), d.o.Lists.Count, facts.Catalog.Pages, data.Public)
	for i := range data.Current {
		data.Current[i].Unmatched = data.Current[i].Unmatched && ready // until then, some checks may be unknown
		data.Current[i].NoAlert = data.Current[i].NoAlert && ready
	}
	data.MoreWindows = max(0, len(data.Maintenance)-perPage)
	data.Maintenance = data.Maintenance[:len(data.Maintenance)-data.MoreWindows]
	return data, nil
}

// maintenanceOf lists the windows that aren't over. Those of a group are listed once.
func maintenanceOf(c events.Catalog, at time.Time) (all []maintenance) {
	files := map[string][]events.Window{}
	for host, h := range c.Hosts {
		for _, p := range h.AllPlans() {
			if p.Group == "" {
				files[host] = p.Windows
			} else {
				files[events.GroupPrefix+p.Group] = p.Windows
			}
		}
	}
	for of, windows := range files {
		for _, w := range windows {
			m := maintenance{Window: w, Of: of, Next: w.Next(at)}
			if until, ok := w.Covers(at); ok {
				m.Running = until
			}
			if !m.Next.IsZero() {
				all = append(all, m)
			}
		}
	}
	slices.SortFunc(all, func(a, b maintenance) int { return cmp.Or(a.Next.Compare(b.Next), board.Natural(a.Of, b.Of)) })
	return all
}
