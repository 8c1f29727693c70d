package duty

import (
	"context"
	"errors"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrNoDesk means that no node has answered an operator's request.
var ErrNoDesk = errors.New("no node that makes swaps answers")

type result struct {
	Outcome roster.Outcome `json:"outcome"`
}

var remote = desk.Remote[roster.Request, result]{Prefix: events.SubjectOnCall, Wait: changeWait, ErrNoDesk: ErrNoDesk}

// Ask is Desk.Do for somebody with an operator's credentials, who may not write to the bus. A node does it for her.
func Ask(ctx context.Context, b *bus.Bus, operator string, r roster.Request) (roster.Outcome, error) {
	done, err := remote.Ask(ctx, b, operator, r)
	return done.Outcome, err
}

// Run carries out the requests of operators until ctx ends.
func (d *Desk) Run(ctx context.Context) error { return remote.Serve(ctx, d.bus, d.doFor) }

func (d *Desk) doFor(ctx context.Context, operator string, r roster.Request) (result, error) {
	cat, err := d.bus.Catalog(ctx)
	if err != nil {
		return result{}, err
	}
	out, err := d.Do(ctx, access.OfCredentials(cat, operator), r)
	return result{out}, err
}
