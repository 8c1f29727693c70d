package drilldesk

import (
	"context"
	"errors"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrNoDesk means that no node has answered an operator's request.
var ErrNoDesk = errors.New("no node that runs drills answers")

var remote = desk.Remote[Request, Result]{Prefix: events.SubjectDrill, Wait: changeWait, ErrNoDesk: ErrNoDesk}

// Ask is Desk.Do for somebody with an operator's credentials, who may not write to the bus. A node does it for her.
func Ask(ctx context.Context, b *bus.Bus, operator string, r Request) (Result, error) {
	return remote.Ask(ctx, b, operator, r)
}

// Run carries out the requests of operators until ctx ends.
func (d *Desk) Run(ctx context.Context) error { return remote.Serve(ctx, d.bus, d.doFor) }

func (d *Desk) doFor(ctx context.Context, operator string, r Request) (Result, error) {
	catalog, err := d.bus.Catalog(ctx)
	if err != nil {
		return Result{}, err
	}
	return d.Do(ctx, access.OfCredentials(catalog, operator), r)
}
