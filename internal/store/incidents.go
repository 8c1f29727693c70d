package store

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Incidents has what status pages store: a record of what each page has said, and one for each update of a person.
type Incidents struct {
	raw      bus.Raw
	requests Requests[customer.Request, written]
	updates  *atomic.Pointer[readUpdates]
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
	return Incidents{bus.RawOf(b), Requests[customer.Request, written]{b, events.SubjectIncident}, updates}
}

// PutUpdate stores an update, or its correction, and notifies the nodes.
func (s Incidents) PutUpdate(ctx context.Context, u customer.Update) error {
	if err := updateKind.at(s.raw, u.Incident+"-"+u.ID).about("the update").overwrite(ctx, u); err != nil {
		return err
	}
	_ = s.raw.Send(events.SubjectUpdated, nil) // Nodes that miss it read the update a little later.
	return nil
}

// Departures returns the departures that format 3 has stored. It needs no majority.
func (s Incidents) Departures(ctx context.Context) ([]customer.Departure, error) {
	return departureKind.values(ctx, s.raw, selection{})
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
	news, err := s.raw.Follow(ctx, &read.mark, func() (newest bus.Entry, err error) {
		read.all = nil
		err = s.raw.Entries(ctx, read.mark.Stream, read.mark.Pattern, 0, time.Time{}, func(e bus.Entry) { newest = e; add(e) })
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
	return maintenanceKind.values(ctx, s.raw, selection{})
}

// Follow calls updated whenever a node has stored an update or the record of a page.
func (s Incidents) Follow(updated func()) (*bus.Subscription, error) {
	return s.raw.Handle(events.SubjectUpdated, func([]byte, func([]byte) error) error { updated(); return nil })
}

// written is a node's answer to an operator's request.
type written struct {
	Incident customer.Incident `json:"incident,omitzero"`
	Refusal  json.RawMessage   `json:"refusal,omitempty"`
	Error    string            `json:"error,omitempty"`
}

// ErrNoDesk means that no node takes requests about incidents.
var ErrNoDesk = errors.New("no node that serves status pages answers")

// Ask makes a node carry out a request, because operators may not write to the bus. It returns the incident after the change.
func (s Incidents) Ask(ctx context.Context, r customer.Request, operator string) (customer.Incident, error) {
	w, ok := s.requests.Ask(ctx, operator, r)
	switch {
	case !ok:
		return w.Incident, ErrNoDesk
	case w.Refusal != nil:
		refused := &refusal.Error{}
		return w.Incident, cmp.Or(json.Unmarshal(w.Refusal, refused), error(refused))
	case w.Error != "":
		return w.Incident, errors.New(events.CleanText(w.Error, events.MaxReason))
	}
	return w.Incident, nil
}

// Serve passes the requests of operators to write, one at a time.
func (s Incidents) Serve(write func(r customer.Request, operator string) (customer.Incident, error)) (stop func(), err error) {
	return s.requests.Serve(func(operator string, r customer.Request) (w written) {
		var err error
		w.Incident, err = write(r, operator)
		if refused, ok := refusal.As(err); ok {
			w.Refusal = refusal.WithHyphens.Encode(refused)
		} else if err != nil {
			w.Error = err.Error()
		}
		return w
	})
}
