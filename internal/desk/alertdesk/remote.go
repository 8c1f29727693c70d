package alertdesk

import (
	"context"
	"errors"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrNoDesk means that no node has answered an operator's request.
var ErrNoDesk = errors.New("no node that takes alerts answers")

// request has one of its fields.
type request struct {
	Raise *Raising `json:"raise,omitempty"`
	Close *Closing `json:"close,omitempty"`
}

type result struct {
	Raised Raised   `json:"raised,omitzero"`
	Closed []Closed `json:"closed,omitempty"`
}

var remote = desk.Remote[request, result]{Prefix: events.SubjectAlertDesk, Wait: Wait, ErrNoDesk: ErrNoDesk}

// Remote is a Desk for somebody with an operator's credentials. A node does the work, with the rights that it knows for her name.
type Remote struct{ Bus *bus.Bus }

// Raise is Desk.Raise.
func (r Remote) Raise(ctx context.Context, who access.Person, raising Raising) (Raised, error) {
	done, err := remote.Ask(ctx, r.Bus, who.Name, request{Raise: &raising})
	return done.Raised, err
}

// Close is Desk.Close.
func (r Remote) Close(ctx context.Context, who access.Person, closing Closing) ([]Closed, error) {
	done, err := remote.Ask(ctx, r.Bus, who.Name, request{Close: &closing})
	return done.Closed, err
}

// Run carries out the requests of operators until ctx ends.
func (d *Desk) Run(ctx context.Context) error { return remote.Serve(ctx, d.bus, d.doFor) }

func (d *Desk) doFor(ctx context.Context, operator string, q request) (done result, err error) {
	sources, err := d.bus.Contributions(ctx)
	if err != nil {
		return done, err
	}
	who := access.OfCredentials(events.Merge(sources), operator)
	switch {
	case q.Raise != nil:
		done.Raised, err = d.Raise(ctx, who, *q.Raise)
	case q.Close != nil:
		done.Closed, err = d.Close(ctx, who, *q.Close)
	default:
		err = errors.New("this version doesn't know the request")
	}
	return done, err
}
