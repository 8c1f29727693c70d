package view

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Quiet has the reasons why people get fewer notifications on purpose.
type Quiet struct {
	Silences     []Silence       `json:"silences"`         // those that are active
	Planned      []Silence       `json:"planned_silences"` // those that begin later
	Paused       []events.Pause  `json:"paused"`           // checks that don't run
	Maintenance  []Maintenance   `json:"maintenance"`      // hosts with an open window
	Acknowledged []events.Remark `json:"acknowledged"`     // the latest acknowledgement of each outage in Down
	Waits        []Wait          `json:"waits,omitempty"`  // the outages in Down that wait because of `for`
}

// Wait is an outage of which nobody is notified until it has lasted long enough.
type Wait struct {
	Outage string `json:"outage"`
	events.Check
	Until  time.Time `json:"until"`
	Reason string    `json:"reason"`
}

// Maintenance is a host in a maintenance window.
type Maintenance struct {
	Host    string    `json:"host"`
	Until   time.Time `json:"until"`
	Because string    `json:"because,omitempty"`
}

// MaintenanceAt lists the hosts with a maintenance window that is open, by name.
func MaintenanceAt(catalog events.Catalog, now time.Time) []Maintenance {
	out := []Maintenance{}
	for _, host := range slices.Sorted(maps.Keys(catalog.Hosts)) {
		if w, until, ok := catalog.Maintenance(host, now); ok {
			out = append(out, Maintenance{host, until, w.Because})
		}
	}
	return out
}

// remarksSince returns the remarks since the first of these outages began, by outage id.
func remarksSince(ctx context.Context, b *bus.Bus, down []events.Outage) (map[string][]events.Remark, error) {
	about := map[string][]events.Remark{}
	if len(down) == 0 {
		return about, nil
	}
	oldest := slices.MinFunc(down, func(a, b events.Outage) int { return a.Opened.Compare(b.Opened) })
	err := b.Remarks(ctx, moment.Before(oldest.Opened, time.Now()), func(r events.Remark) error {
		about[r.Outage] = append(about[r.Outage], r)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return about, nil
}

func quietOf(catalog events.Catalog, now time.Time) Quiet {
	return Quiet{
		Silences: []Silence{}, Planned: []Silence{}, Paused: list(catalog.Paused), Maintenance: MaintenanceAt(catalog, now), Acknowledged: []events.Remark{},
	}
}

func (q *Quiet) addSilences(all []Silence) {
	for _, s := range all {
		if s.Planned {
			q.Planned = append(q.Planned, s)
		} else {
			q.Silences = append(q.Silences, s)
		}
	}
}

// addAcknowledgements also adds which outages wait, and drops those from Behind whose hosts answer. Without a majority, nothing waits.
func (s *Status) addAcknowledgements(ctx context.Context, b *bus.Bus) {
	about, err := remarksSince(ctx, b, s.Down)
	s.noteUnread("acknowledgements", err)
	for _, o := range s.Down {
		if cover.Released(about[o.Outage]) {
			delete(s.Behind, o.Check)
		}
		if by := events.AcknowledgedBy(o.Outage, about[o.Outage]); by != nil {
			s.Acknowledged = append(s.Acknowledged, *by)
		} else if r := cover.Waiting(o.Outage, about[o.Outage]); r != nil && !s.majorityLost {
			s.Waits = append(s.Waits, Wait{Outage: o.Outage, Check: o.Check, Until: r.Until, Reason: r.Reason})
		}
	}
}

// noteUnread says that a part of the status is missing, if err isn't nil. The outages don't depend on that part.
func (s *Status) noteUnread(what string, err error) {
	if err != nil {
		s.Notes = append(s.Notes, "the "+what+" can't be read right now, so none are shown; try again, or ask another node")
	}
}
