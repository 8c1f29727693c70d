package customer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// News is for how long an update is still sent if that wasn't possible before. The queue remembers longer what it has accepted.
const News = 6 * time.Hour

// Bulletins returns what the recipients of the page are to get, the oldest first. They get nothing from before a time: editing the page's files
// may turn old outages into incidents.
func (p *Page) Bulletins(edited time.Time) (all []events.Bulletin) {
	since := moment.Later(edited, p.Time.Add(-News))
	for _, i := range p.Incidents {
		for _, e := range i.Entries {
			if !e.Time.Before(since) {
				all = append(all, events.Bulletin{
					Key: "incident-" + i.ID + "-" + e.ID, Kind: events.BulletinIncident, Time: e.Time,
					Title: fmt.Sprintf("[%s] %s: %s", p.Title, e.Stage.Words(), i.Title), Text: p.letter(&i, &e),
				})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b events.Bulletin) int { return a.Time.Compare(b.Time) })
	return all
}

func (p *Page) letter(i *Incident, e *Entry) string {
	const layout = "2 Jan 2006, 15:04 UTC"
	lines := []string{e.Text, ""}
	if len(i.Affected) > 0 {
		lines = append(lines, "Affected: "+Listed(i.Components()))
	}
	lines = append(lines, "Began: "+i.Began.UTC().Format(layout), "Updated: "+e.Time.UTC().Format(layout))
	if p.URL != "" {
		lines = append(lines, "", "Current status: "+p.URL+"/")
	}
	return strings.Join(lines, "\n")
}
