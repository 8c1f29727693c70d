package incident

import (
	"context"
	"errors"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrNoDesk means that no node has answered an operator's request.
var ErrNoDesk = errors.New("no node that serves status pages answers")

type result struct {
	Incident customer.Incident `json:"incident,omitzero"`
}

var remote = desk.Remote[customer.Request, result]{
	Prefix: events.SubjectIncident, Wait: readWait, ErrNoDesk: ErrNoDesk,
}

// Ask is Desk.Write for the command line, whose credentials may not allow it to write to the bus. A node does it.
func Ask(ctx context.Context, b *bus.Bus, operator string, r customer.Request) (customer.Incident, error) {
	done, err := remote.Ask(ctx, b, operator, r)
	return done.Incident, err
}

// Run carries out the requests of operators until ctx ends.
func (d *Desk) Run(ctx context.Context) error { return remote.Serve(ctx, d.bus, d.doFor) }

func (d *Desk) doFor(ctx context.Context, operator string, r customer.Request) (result, error) {
	i, err := d.Write(ctx, r, operator)
	return result{i}, err
}
