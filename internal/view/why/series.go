package why

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/pause"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/oncall"
)

// headStart returns by how much the outages just before this one have shortened its delays.
func (m *incident) headStart() time.Duration {
	about := map[string][]*events.Remark{}
	for i := range m.Remarks {
		r := &m.Remarks[i]
		about[r.Outage] = append(about[r.Outage], r)
	}
	var outages []series.Outage
	for _, o := range slices.Concat(m.Earlier, m.Outages) {
		if o.Event.Ends() && o.Opened.Before(m.began) {
			outages = append(outages, series.Outage{Opened: o.Opened, Closed: o.Time, Removed: o.Event == events.Removed, Remarks: about[o.Outage]})
		}
	}
	outages = append(outages, series.Outage{Opened: m.began, Remarks: about[m.outage()]})
	return series.HeadStart(outages, series.Plans{Catalog: m.Catalog, Silences: m.Silences, Windows: m.Windows, Check: m.Check}, m.end)
}

// addedUp says what the outages just before this one mean for its delays, if it has any.
func (m *incident) addedUp() []string {
	isDelayed := func(s oncall.Step) bool { return s.Delay+s.Wait > 0 }
	sum := m.headStart()
	if sum == 0 || !slices.ContainsFunc(m.steps(), isDelayed) {
		return nil
	}
	return []string{fmt.Sprintf("delays include %s of the outages just before it, and start anew after %s up", events.Span(sum), events.Span(pause.Limit))}
}

// onlyFlaps reports whether flapping has suppressed the outage, and nothing else has. Its delays then count from its beginning.
func (m *incident) onlyFlaps() (flaps bool) {
	for _, r := range m.Remarks {
		if r.Outage != m.outage() || r.Event != events.Opened {
			continue
		}
		if r.Cause != events.ByFlapping {
			return false
		}
		flaps = true
	}
	return flaps
}
