package duty

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrNoDesk means that no node has answered an operator's request.
var ErrNoDesk = errors.New("no node that makes swaps answers")

// answer is a node's answer to an operator's request.
type answer struct {
	Outcome roster.Outcome  `json:"outcome"`
	Refusal json.RawMessage `json:"refusal,omitempty"`
	Error   string          `json:"error,omitempty"`
}

// Ask is Desk.Do for somebody with an operator's credentials, who may not write to the bus. A node does it for her.
func Ask(ctx context.Context, b *bus.Bus, operator string, r roster.Request) (roster.Outcome, error) {
	ctx, stop := context.WithTimeout(ctx, changeWait+5*time.Second)
	defer stop()
	a, ok := requests(b).Ask(ctx, operator, r)
	switch {
	case !ok:
		return a.Outcome, ErrNoDesk
	case a.Refusal != nil:
		refused := &refusal.Error{}
		return a.Outcome, cmp.Or(json.Unmarshal(a.Refusal, refused), error(refused))
	case a.Error != "":
		return a.Outcome, errors.New(events.CleanText(a.Error, events.MaxReason))
	}
	return a.Outcome, nil
}

func requests(b *bus.Bus) store.Requests[roster.Request, answer] {
	return store.Requests[roster.Request, answer]{Bus: b, Prefix: events.SubjectOnCall}
}

// Run carries out the requests of operators until ctx ends.
func (d *Desk) Run(ctx context.Context) error {
	stop, err := requests(d.bus).Serve(func(operator string, request roster.Request) (a answer) {
		var err error
		a.Outcome, err = d.doFor(ctx, operator, request)
		if r, refused := refusal.As(err); refused {
			a.Refusal = refusal.ByReason.Encode(r)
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

func (d *Desk) doFor(ctx context.Context, operator string, r roster.Request) (roster.Outcome, error) {
	ctx, stop := context.WithTimeout(ctx, changeWait)
	defer stop()
	cat, err := d.bus.Catalog(ctx)
	if err != nil {
		return roster.Outcome{}, err
	}
	return d.Do(ctx, access.OfCredentials(cat, operator), r)
}
