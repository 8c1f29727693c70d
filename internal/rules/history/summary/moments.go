package summary

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Besides the sums, a page has the moments that a report needs: when the check first counted, and when it was down or silenced. So a
// report never has to work them out from a configuration that has changed since.

// downtime returns the downtime of a check with this standing; the zero value if the check isn't down.
func downtime(s Standing, from time.Time, d time.Duration) events.Downtime {
	switch s {
	case Down:
		return events.Downtime{From: from, Until: from.Add(d), Down: events.Millis(d)}
	case Silenced:
		return events.Downtime{From: from, Until: from.Add(d), Silenced: events.Millis(d)}
	default:
		return events.Downtime{}
	}
}

func (p *page) addDowntime(d events.Downtime) {
	if d.Down+d.Silenced == 0 {
		return
	}
	if p.downtimes == nil {
		p.downtimes = new([]events.Downtime)
	}
	*p.downtimes = events.AddDowntime(*p.downtimes, d)
}

// unsettled returns the downtime in the time of Wait that isn't counted yet.
func (b *Book) unsettled(p *page) events.Downtime {
	if p.pass != b.passes || p.standing == Up {
		return events.Downtime{}
	}
	counted := time.Duration(p.waited) * time.Millisecond
	return downtime(p.standing, b.at.Add(counted), b.waited-counted)
}

// counts records that a moment counted for a check.
func (b *Book) counts(p *page, at time.Time) {
	if first := uint32(at.Sub(b.from)/time.Millisecond) + 1; p.first == 0 || first < p.first {
		p.first = first
	}
}

// addMoments adds the moments of an hour.
func (b *Book) addMoments(p *page, s *events.Summary) {
	for _, d := range s.AllDowntimes() {
		p.addDowntime(d)
	}
	switch counted := (s.Up + s.Down + s.Silenced + s.Blind).Duration(); {
	case counted == 0:
	case !s.First.IsZero():
		b.counts(p, s.First)
	case b.period == events.Day: // The hour may be from an older version. Then a new check most likely counted until its end.
		b.counts(p, s.From.Add(max(time.Hour-counted, 0)))
	default:
		b.counts(p, s.From)
	}
}

// moments returns the moments of a check for its summary.
func (b *Book) moments(p *page) (first time.Time, downtimes []events.Downtime) {
	if p.first > 1 {
		first = b.from.Add(time.Duration(p.first-1) * time.Millisecond)
	}
	if p.downtimes != nil {
		downtimes = slices.Clone(*p.downtimes)
	}
	return first, events.AddDowntime(downtimes, b.unsettled(p))
}
