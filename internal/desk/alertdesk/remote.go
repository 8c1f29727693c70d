package alertdesk

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrNoDesk means that no node has answered an operator's request.
var ErrNoDesk = errors.New("no node that takes alerts answers")

// request has one of its fields.
type request struct {
	Raise *Raising `json:"raise,omitempty"`
	Close *Closing `json:"close,omitempty"`
}

type answer struct {
	Raised  Raised          `json:"raised,omitzero"`
	Closed  []Closed        `json:"closed,omitempty"`
	Refusal json.RawMessage `json:"refusal,omitempty"`
	Error   string          `json:"error,omitempty"`
}

func requests(b *bus.Bus) store.Requests[request, answer] {
	return store.Requests[request, answer]{Bus: b, Prefix: events.SubjectAlertDesk}
}

// Remote is a Desk for somebody with an operator's credentials. A node does the work, with the rights that it knows for her name.
type Remote struct{ Bus *bus.Bus }

// Raise is Desk.Raise.
func (r Remote) Raise(ctx context.Context, who access.Person, raising Raising) (Raised, error) {
	a, err := r.ask(ctx, who, request{Raise: &raising})
	return a.Raised, err
}

// Close is Desk.Close.
func (r Remote) Close(ctx context.Context, who access.Person, closing Closing) ([]Closed, error) {
	a, err := r.ask(ctx, who, request{Close: &closing})
	return a.Closed, err
}

func (r Remote) ask(ctx context.Context, who access.Person, q request) (answer, error) {
	ctx, stop := context.WithTimeout(ctx, Wait+5*time.Second)
	defer stop()
	a, ok := requests(r.Bus).Ask(ctx, who.Name, q)
	switch {
	case !ok:
		return a, ErrNoDesk
	case a.Refusal != nil:
		refused := &refusal.Error{}
		return a, cmp.Or(json.Unmarshal(a.Refusal, refused), error(refused))
	case a.Error != "":
		return a, errors.New(events.CleanText(a.Error, events.MaxReason))
	}
	return a, nil
}

// Run carries out the requests of operators until ctx ends.
func (d *Desk) Run(ctx context.Context) error {
	stop, err := requests(d.bus).Serve(func(operator string, q request) answer {
		a, err := d.doFor(ctx, operator, q)
		if r, refused := refusal.As(err); refused {
			a.Refusal = refusal.ByStatus.Encode(r)
		} else if err != nil {
			a.Error = err.Error()
		}
		return a
	})
	if err != nil {
		return err
	}
	defer stop()
	<-ctx.Done()
	return nil
}

func (d *Desk) doFor(ctx context.Context, operator string, q request) (a answer, err error) {
	ctx, stop := context.WithTimeout(ctx, Wait)
	defer stop()
	sources, err := d.bus.Contributions(ctx)
	if err != nil {
		return a, err
	}
	who := access.OfCredentials(events.Merge(sources), operator)
	switch {
	case q.Raise != nil:
		a.Raised, err = d.Raise(ctx, who, *q.Raise)
	case q.Close != nil:
		a.Closed, err = d.Close(ctx, who, *q.Close)
	default:
		err = errors.New("this version doesn't know the request")
	}
	return a, err
}
