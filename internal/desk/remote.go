package desk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// travelWait is how much longer a command waits than the node may work, so that the node's own error arrives.
const travelWait = 5 * time.Second

// Remote carries the requests of operators, who may not write to the bus, to one node that carries them out. The bus lets an operator
// publish only under her own name.
//
// Q is a request. A is its result: a struct that has no JSON fields named refusal or error.
type Remote[Q, A any] struct {
	Prefix    string        // of the subjects; the operator's name follows
	Wait      time.Duration // how long a node may work on a request
	ErrNoDesk error         // what Ask returns if no node answers
}

// Ask makes a node carry out a request, and returns what that node's desk has returned.
func (r Remote[Q, A]) Ask(ctx context.Context, b *bus.Bus, operator string, request Q) (result A, err error) {
	ctx, stop := context.WithTimeout(ctx, r.Wait+travelWait)
	defer stop()
	data, err := json.Marshal(request)
	if err != nil {
		return result, r.ErrNoDesk
	}
	for answer := range b.Ask(ctx, r.Prefix+operator, data) {
		return r.decode(answer)
	}
	return result, r.ErrNoDesk
}

// Serve passes requests to do, one at a time, until ctx ends. A request that can't be read gets an empty answer, which Ask takes for none.
func (r Remote[Q, A]) Serve(ctx context.Context, b *bus.Bus, do func(ctx context.Context, operator string, request Q) (A, error)) error {
	sub, err := b.Conn().QueueSubscribe(r.Prefix+"*", "desks", func(msg *nats.Msg) {
		ctx, stop := context.WithTimeout(ctx, r.Wait)
		defer stop()
		var request Q
		var answer []byte
		if json.Unmarshal(msg.Data, &request) == nil {
			answer = r.encode(do(ctx, strings.TrimPrefix(msg.Subject, r.Prefix), request))
		}
		_ = msg.Respond(answer) // The operator may have gone.
	})
	if err != nil {
		return fmt.Errorf("take the requests of operators: %w", err)
	}
	<-ctx.Done()
	_ = sub.Unsubscribe() // It fails only if the connection is closed.
	return nil
}

// encode returns an answer: one JSON object with the fields of the result. If there is an error, the field refusal or error follows them.
func (r Remote[Q, A]) encode(result A, err error) []byte {
	object, _ := json.Marshal(result) // Results have only plain fields.
	if err == nil {
		return object
	}
	if refused, ok := refusal.As(err); ok {
		text, _ := json.Marshal(refused) // It has only strings.
		return withField(object, "refusal", text)
	}
	text, _ := json.Marshal(err.Error()) // A string can always be encoded.
	return withField(object, "error", text)
}

// withField adds a field at the end of a JSON object.
func withField(object []byte, name string, value json.RawMessage) []byte {
	fields := strings.TrimSuffix(string(object), "}")
	if fields != "{" {
		fields += ","
	}
	return fmt.Appendf(nil, "%s%q:%s}", fields, name, value)
}

// decode is the reverse of encode.
func (r Remote[Q, A]) decode(answer []byte) (result A, _ error) {
	var failure struct {
		Refusal *refusal.Error `json:"refusal"`
		Error   string         `json:"error"`
	}
	switch err := errors.Join(json.Unmarshal(answer, &result), json.Unmarshal(answer, &failure)); {
	case err != nil:
		return result, r.ErrNoDesk
	case failure.Refusal != nil:
		return result, failure.Refusal
	case failure.Error != "":
		return result, errors.New(events.CleanText(failure.Error, events.MaxReason))
	}
	return result, nil
}
