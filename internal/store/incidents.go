package store

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Incidents has what status pages store: a record of what each page has said, and one for each update of a person.
type Incidents struct {
	bus     *bus.Bus
	updates *atomic.Pointer[readUpdates]
}

// readUpdates is one reading of the updates. It never changes.
type readUpdates struct {
	mark bus.Bookmark
	all  []customer.Update
}

// NewIncidents returns the incidents on a bus.
func NewIncidents(b *bus.Bus) Incidents {
	updates := &atomic.Pointer[readUpdates]{}
	updates.Store(&readUpdates{mark: bus.Bookmark{Stream: events.StreamRecords, Pattern: updateKind.subject("*")}})
	return Incidents{b, updates}
}

// PutUpdate stores an update, or its correction, and notifies the nodes.
func (s Incidents) PutUpdate(ctx context.Context, u customer.Update) error {
	if err := updateKind.at(s.bus, u.Incident+"-"+u.ID).about("the update").overwrite(ctx, u); err != nil {
		return err
	}
	_ = s.bus.Send(events.SubjectUpdated, nil) // Nodes that miss it read the update a little later.
	return nil
}

// Departures returns the departures that format 3 has stored. It needs no majority.
func (s Incidents) Departures(ctx context.Context) ([]customer.Departure, error) {
	return departureKind.values(ctx, s.bus, selection{})
}

// Updates returns all updates. It needs no majority.
func (s Incidents) Updates(ctx context.Context) ([]customer.Update, error) {
	read := *s.updates.Load()
	read.all = slices.Clip(read.all)
	add := func(e bus.Entry) {
		if u, listed, _ := updateKind.read(e); listed { // An update that can't be read is no error.
			read.all = append(read.all, u.Value)
		}
	}
	// A correction removes the record that it replaces, so all are read again.
	news, err := s.bus.Follow(ctx, &read.mark, func() (newest bus.Entry, err error) {
		read.all = nil
		err = s.bus.Entries(ctx, read.mark.Stream, read.mark.Pattern, 0, time.Time{}, func(e bus.Entry) { newest = e; add(e) })
		return newest, err
	})
	if err != nil {
		return nil, err
	}
	for _, e := range news {
		add(e)
	}
	s.updates.Store(&read)
	return slices.Clone(read.all), nil
}

// Maintenance returns the maintenance that format 3 has stored. It needs no majority.
func (s Incidents) Maintenance(ctx context.Context) ([]customer.Planned, error) {
	return maintenanceKind.values(ctx, s.bus, selection{})
}

// Follow calls updated whenever a node has stored an update or the record of a page.
func (s Incidents) Follow(updated func()) (*bus.Subscription, error) {
	return s.bus.Handle(events.SubjectUpdated, func([]byte, func([]byte) error) error { updated(); return nil })
}
