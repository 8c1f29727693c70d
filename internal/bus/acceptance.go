package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// acceptWait is how long a scheduler has to put a list in force: as long as it tries to store its configuration.
const acceptWait = 15 * time.Second

// AnswerAcceptances calls handle for each request to accept lists of hosts that wait. handle must not block; answer may be called later.
func (b *Bus) AnswerAcceptances(handle func(a events.Acceptance, answer func(events.AcceptanceResult))) (*Subscription, error) {
	return b.subscribe(events.SubjectAccept+"*", func(msg *nats.Msg) error {
		var a events.Acceptance
		if err := json.Unmarshal(msg.Data, &a); err != nil {
			return fmt.Errorf("a request to accept lists of hosts: %w", err)
		}
		a.By = strings.TrimPrefix(msg.Subject, events.SubjectAccept)
		if err := a.Validate(); err != nil {
			return fmt.Errorf("a request to accept lists of hosts: %w", err)
		}
		handle(a, func(r events.AcceptanceResult) {
			r.Failure = events.CleanText(r.Failure, events.MaxReason)
			if data, err := json.Marshal(r); err == nil {
				_ = msg.Respond(data) // fails only if the connection is closed
			}
		})
		return nil
	})
}

// AcceptLists asks the schedulers to accept lists of hosts that wait, and returns their answers. It returns when all of these nodes have
// answered, or after some seconds. An operator always asks in their own name.
func (b *Bus) AcceptLists(ctx context.Context, a events.Acceptance, nodes []string) (all []events.AcceptanceResult, err error) {
	if b.kind == events.CredentialOperator {
		a.By = b.name
	}
	question, err := json.Marshal(a)
	if err := errors.Join(err, a.Validate()); err != nil {
		return nil, fmt.Errorf("accept lists of hosts: %w", err)
	}
	asking, stop := context.WithTimeout(ctx, acceptWait)
	defer stop()
	waits := map[string]bool{}
	for _, n := range nodes {
		waits[n] = true
	}
	for msg, err := range b.ask(asking, a.Subject(), question) {
		if asking.Err() != nil || errors.Is(err, nats.ErrNoResponders) {
			break
		}
		if err != nil {
			return all, fmt.Errorf("accept lists of hosts: %w", err)
		}
		if err := denialIn(msg.Data); err != nil {
			return nil, err
		}
		var r events.AcceptanceResult
		if json.Unmarshal(msg.Data, &r) != nil || r.Validate() != nil {
			continue
		}
		all = append(all, r)
		delete(waits, r.Node)
		if len(waits) == 0 {
			break
		}
	}
	return all, ctx.Err()
}
