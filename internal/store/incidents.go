package store

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/view/customer"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Incidents has what status pages store: a record of what each page has said, and one for each update of a person.
type Incidents struct {
	raw  bus.Raw
	conn *nats.Conn
}

// NewIncidents returns the incidents on a bus.
func NewIncidents(b *bus.Bus) Incidents { return Incidents{bus.RawOf(b), b.Conn()} }

// PutUpdate stores an update, or its correction, and notifies the nodes.
func (s Incidents) PutUpdate(ctx context.Context, u customer.Update) error {
	data, _ := json.Marshal(u) // All of its fields can be encoded.
	if err := s.raw.Store(ctx, events.RecordSubject(events.RecordUpdate, u.Incident+"-"+u.ID), data); err != nil {
		return fmt.Errorf("store the update: %w", err)
	}
	_ = s.raw.Send(events.SubjectUpdated, nil) // Nodes that miss it read the update a little later.
	return nil
}

// departureRecord is a kind of record that only format 3 writes.
const departureRecord events.RecordKind = "departure"

// Departures returns the departures that format 3 has stored. It needs no majority.
func (s Incidents) Departures(ctx context.Context) ([]customer.Departure, error) {
	return recordsOfPages[customer.Departure](ctx, s.raw, departureRecord)
}

// Updates returns all updates. It needs no majority.
func (s Incidents) Updates(ctx context.Context) ([]customer.Update, error) {
	return recordsOfPages[customer.Update](ctx, s.raw, events.RecordUpdate)
}

// Maintenance returns the maintenance that format 3 has stored. It needs no majority.
func (s Incidents) Maintenance(ctx context.Context) ([]customer.Planned, error) {
	return recordsOfPages[customer.Planned](ctx, s.raw, events.RecordMaintenance)
}

func recordsOfPages[T any, P interface {
	*T
	Validate() error
}](ctx context.Context, raw bus.Raw, kind events.RecordKind) (all []T, err error) {
	err = raw.Read(ctx, events.StreamRecords, events.RecordSubject(kind, "*"), func(data []byte) {
		if m, err := decode[T, P](data); err == nil { // A newer version may have other stages.
			all = append(all, m)
		}
	})
	return all, err
}

// Follow calls updated whenever a node has stored an update or the record of a page.
func (s Incidents) Follow(updated func()) (*bus.Subscription, error) {
	return s.raw.Handle(events.SubjectUpdated, func([]byte, func([]byte) error) error { updated(); return nil })
}

// written is a node's answer to an operator's request.
type written struct {
	Incident customer.Incident      `json:"incident,omitzero"`
	Refusal  *customer.RequestError `json:"refusal,omitempty"`
	Error    string                 `json:"error,omitempty"`
}

// ErrNoDesk means that no node takes requests about incidents.
var ErrNoDesk = errors.New("no node that serves status pages answers")

// Ask makes a node carry out a request, because operators may not write to the bus. It returns the incident after the change.
func (s Incidents) Ask(ctx context.Context, r customer.Request, operator string) (customer.Incident, error) {
	question, _ := json.Marshal(r) // only strings
	for data := range s.raw.Ask(ctx, events.SubjectIncident+operator, question) {
		var w written
		switch err := json.Unmarshal(data, &w); {
		case err != nil:
			return w.Incident, ErrNoDesk
		case w.Refusal != nil:
			return w.Incident, *w.Refusal
		case w.Error != "":
			return w.Incident, errors.New(events.CleanText(w.Error, events.MaxReason))
		}
		return w.Incident, nil
	}
	return customer.Incident{}, ErrNoDesk
}

// Serve passes requests to write, one at a time. Each request goes to one node. The bus lets an operator publish only under their own name.
func (s Incidents) Serve(write func(r customer.Request, operator string) (customer.Incident, error)) (stop func(), err error) {
	sub, err := s.conn.QueueSubscribe(events.SubjectIncident+"*", "desks", func(msg *nats.Msg) {
		var r customer.Request
		var w written
		err := json.Unmarshal(msg.Data, &r)
		if err == nil {
			w.Incident, err = write(r, strings.TrimPrefix(msg.Subject, events.SubjectIncident))
		}
		if refusal, ok := errors.AsType[customer.RequestError](err); ok {
			w.Refusal = &refusal
		} else if err != nil {
			w.Error = err.Error()
		}
		data, _ := json.Marshal(w) // All of its fields can be encoded.
		_ = msg.Respond(data)      // The operator may have gone.
	})
	if err != nil {
		return nil, fmt.Errorf("take requests about incidents: %w", err)
	}
	return func() { _ = sub.Unsubscribe() }, nil // fails only if the connection is closed
}
