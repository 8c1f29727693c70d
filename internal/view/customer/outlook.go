package customer

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Outlook is what the readers of a page will see because of a silence.
type Outlook struct {
	Page        string
	Login       bool          // the page is private
	Maintenance []string      // the keys of the components whose maintenance it announces
	Incident    []string      // the keys of those for which an outage during it opens an incident
	After       time.Duration // how long such an outage must last
	Recipients  bool          // the page notifies somebody
}

// Foresee returns the pages that a silence concerns. It needs only Now, Catalog and the other Silences.
func (f *Facts) Foresee(s events.Silence) (all []Outlook) {
	with, open := *f, *f
	with.Silences = append(slices.Clip(f.Silences), s)
	// Which checks would it cover if it were public? No other reason has this text.
	const itself = "\x00"
	s.Because = "public:" + itself
	open.Silences = append(slices.Clip(f.Silences), s)
	planned, reach, during := with.calendar(f.Now), open.calendar(f.Now), interval{s.From, s.Until}
	announced := func(c events.Check) bool {
		var times []interval
		for _, o := range planned.of(c) {
			times = append(times, o.interval)
		}
		return length(union(times), during) > 0
	}
	for _, p := range f.Catalog.Pages {
		o := Outlook{Page: p.Name, Login: p.Login, After: p.After.Duration(), Recipients: len(p.Recipients) > 0}
		for _, component := range p.Components {
			for _, c := range ChecksOf(f.Catalog, component) {
				switch {
				case !slices.ContainsFunc(reach.of(c), func(o occurrence) bool { return o.text == itself }):
				case announced(c):
					o.Maintenance = added(o.Maintenance, component.Name)
				default:
					o.Incident = added(o.Incident, component.Name)
				}
			}
		}
		if len(o.Maintenance)+len(o.Incident) > 0 {
			all = append(all, o)
		}
	}
	return all
}
