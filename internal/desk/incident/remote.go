package incident

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrNoDesk means that no node has answered an operator's request.
var ErrNoDesk = errors.New("no node that serves status pages answers")

// request is one to write, or one for a list. A node that knows no lists refuses that, because it names no page.
type request struct {
	customer.Request
	List bool `json:"list,omitempty"`
	All  bool `json:"all,omitempty"`
}

type result struct {
	Incident customer.Incident `json:"incident,omitzero"`
	List     *List             `json:"list,omitempty"`
}

// List has the incidents of all pages, the newest first.
type List struct {
	Pages     int                 `json:"pages"`
	Incidents []customer.Incident `json:"incidents"`
}

// listWait is how long a command waits for a node's list. Reading the logs takes less.
const listWait = 2 * time.Second

var remote = desk.Remote[request, result]{
	Prefix: events.SubjectIncident, Wait: readWait, ErrNoDesk: ErrNoDesk,
}

// Ask is Desk.Write for the command line, whose credentials may not allow it to write to the bus. A node does it.
func Ask(ctx context.Context, b *bus.Bus, operator string, r customer.Request) (customer.Incident, error) {
	done, err := remote.Ask(ctx, b, operator, request{Request: r})
	return done.Incident, err
}

// AskList is Desk.List for the command line. Any node may answer, and has most of it in memory. The logs are read if none does, or if
// the person may not write about incidents: then the door refuses the request.
func AskList(ctx context.Context, b *bus.Bus, operator string, all bool) (List, error) {
	soon, stop := context.WithTimeout(ctx, listWait)
	defer stop()
	if done, err := remote.Ask(soon, b, operator, request{List: true, All: all}); err == nil && done.List != nil {
		return *done.List, nil
	}
	return NewDesk(b, time.Now).List(ctx, all)
}

// List returns the open incidents; with all, also those that are over.
func (d *Desk) List(ctx context.Context, all bool) (List, error) {
	pages, err := d.Pages(ctx)
	return List{len(pages), customer.Incidents(pages, all)}, err
}

// Run carries out the requests of operators until ctx ends.
func (d *Desk) Run(ctx context.Context) error { return remote.Serve(ctx, d.bus, d.doFor) }

func (d *Desk) doFor(ctx context.Context, operator string, r request) (result, error) {
	if r.List {
		list, err := d.List(ctx, r.All)
		return result{List: &list}, err
	}
	i, err := d.Write(ctx, r.Request, operator)
	return result{Incident: i}, err
}
