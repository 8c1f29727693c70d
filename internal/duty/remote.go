package duty

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/duty/roster"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrNoDesk means that no node has answered an operator's request.
var ErrNoDesk = errors.New("no node that makes swaps answers")

// answer is a node's answer to an operator's request.
type answer struct {
	Outcome roster.Outcome       `json:"outcome"`
	Refusal *roster.RefusedError `json:"refusal,omitempty"`
	Error   string               `json:"error,omitempty"`
}

// Ask is Desk.Do for somebody with an operator's credentials, who may not write to the bus. A node does it for her.
func Ask(ctx context.Context, b *bus.Bus, operator string, r roster.Request) (roster.Outcome, error) {
	ctx, stop := context.WithTimeout(ctx, changeWait+5*time.Second)
	defer stop()
	question, err := json.Marshal(r)
	if err != nil {
		return roster.Outcome{}, err
	}
	for data := range bus.RawOf(b).Ask(ctx, events.SubjectOnCall+operator, question) {
		var a answer
		switch err := json.Unmarshal(data, &a); {
		case err != nil:
			return a.Outcome, ErrNoDesk
		case a.Refusal != nil:
			return a.Outcome, a.Refusal
		case a.Error != "":
			return a.Outcome, errors.New(events.CleanText(a.Error, events.MaxReason))
		}
		return a.Outcome, nil
	}
	return roster.Outcome{}, ErrNoDesk
}

// Run carries out the requests of operators, one at a time, until ctx ends. Each request goes to one node. The bus lets an operator publish
// only under her own name.
func (d *Desk) Run(ctx context.Context) error {
	sub, err := d.bus.Conn().QueueSubscribe(events.SubjectOnCall+"*", "desks", func(msg *nats.Msg) {
		var a answer
		var err error
		a.Outcome, err = d.doFor(ctx, strings.TrimPrefix(msg.Subject, events.SubjectOnCall), msg.Data)
		if r, ok := errors.AsType[*access.Refusal](err); ok {
			a.Refusal = &roster.RefusedError{Why: roster.Forbidden, Text: r.Text}
		} else if !errors.As(err, &a.Refusal) && err != nil {
			a.Error = err.Error()
		}
		data, _ := json.Marshal(a) // All of its fields can be encoded.
		_ = msg.Respond(data)      // The operator may have gone.
	})
	if err != nil {
		return fmt.Errorf("take requests about swaps: %w", err)
	}
	<-ctx.Done()
	_ = sub.Unsubscribe() // fails only if the connection is closed
	return nil
}

func (d *Desk) doFor(ctx context.Context, operator string, question []byte) (roster.Outcome, error) {
	ctx, stop := context.WithTimeout(ctx, changeWait)
	defer stop()
	var r roster.Request
	if err := json.Unmarshal(question, &r); err != nil {
		return roster.Outcome{}, err
	}
	cat, err := d.bus.Catalog(ctx)
	if err != nil {
		return roster.Outcome{}, err
	}
	return d.Do(ctx, access.OfCredentials(cat, operator), r)
}
