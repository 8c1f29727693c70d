package store

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/bus"
)

// Requests carries requests of operators, who may not write to the bus, to one node that carries them out. The bus lets an operator publish
// only under her own name.
type Requests[Q, A any] struct {
	Bus    *bus.Bus
	Prefix string // of the subjects; the operator's name follows
}

// Ask returns a node's answer, and reports whether one came.
func (r Requests[Q, A]) Ask(ctx context.Context, operator string, request Q) (answer A, ok bool) {
	data, err := json.Marshal(request)
	if err != nil {
		return answer, false
	}
	for reply := range bus.RawOf(r.Bus).Ask(ctx, r.Prefix+operator, data) {
		err := json.Unmarshal(reply, &answer)
		return answer, err == nil
	}
	return answer, false
}

// Serve answers requests, one at a time. A request that can't be read gets an empty reply, which Ask takes for none.
func (r Requests[Q, A]) Serve(answer func(operator string, request Q) A) (stop func(), err error) {
	sub, err := r.Bus.Conn().QueueSubscribe(r.Prefix+"*", "desks", func(msg *nats.Msg) {
		var request Q
		var reply []byte
		if json.Unmarshal(msg.Data, &request) == nil {
			reply, _ = json.Marshal(answer(strings.TrimPrefix(msg.Subject, r.Prefix), request)) // Answers have only plain fields.
		}
		_ = msg.Respond(reply) // The operator may have gone.
	})
	if err != nil {
		return nil, fmt.Errorf("take the requests of operators: %w", err)
	}
	return func() { _ = sub.Unsubscribe() }, nil // fails only if the connection is closed
}
