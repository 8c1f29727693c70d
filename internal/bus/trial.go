package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// TrialLimit is how long a mailer may take for all test notifications of one request.
	TrialLimit = 90 * time.Second
	// trialStart is how long the mailers have for their first answer.
	trialStart = 3 * time.Second
	trialGrace = 5 * time.Second
)

// AnswerTrials calls handle for each request for test notifications. handle must not block; answer may be called later.
func (b *Bus) AnswerTrials(handle func(t events.Trial, answer func(events.TrialResult))) (*Subscription, error) {
	return b.subscribe(events.SubjectTrial+"*", func(msg *nats.Msg) error {
		var t events.Trial
		if err := json.Unmarshal(msg.Data, &t); err != nil {
			return fmt.Errorf("a request for test notifications: %w", err)
		}
		t.By = strings.TrimPrefix(msg.Subject, events.SubjectTrial)
		if err := t.Validate(); err != nil {
			return fmt.Errorf("a request for test notifications: %w", err)
		}
		handle(t, func(r events.TrialResult) {
			r.Tidy()
			if data, err := json.Marshal(r); err == nil {
				_ = msg.Respond(data) // fails only if the connection is closed
			}
		})
		return nil
	})
}

// RunTrial asks the mailers for test notifications, and calls answer with each of their results, one at a time. It returns when all of these
// nodes are done, or when those that have begun are done and the others remain silent. An operator always asks in their own name.
func (b *Bus) RunTrial(ctx context.Context, t events.Trial, nodes []string, answer func(events.TrialResult)) error {
	if b.kind == events.CredentialOperator {
		t.By = b.name
	}
	if err := t.Validate(); err != nil {
		return fmt.Errorf("ask for test notifications: %w", err)
	}
	question, err := json.Marshal(t)
	if err != nil {
		return fmt.Errorf("ask for test notifications: %w", err)
	}
	asking, stop := context.WithTimeout(ctx, TrialLimit+trialGrace)
	defer stop()
	p := trialProgress{waits: map[string]bool{}, busy: map[string]bool{}}
	for _, n := range nodes {
		p.waits[n] = true
	}
	defer time.AfterFunc(trialStart, func() {
		if p.giveUpSilent() {
			stop()
		}
	}).Stop()
	for msg, err := range b.ask(asking, t.Subject(), question) {
		if asking.Err() != nil || errors.Is(err, nats.ErrNoResponders) { // No mailer knows the request.
			break
		}
		if err != nil {
			return fmt.Errorf("ask for test notifications: %w", err)
		}
		if err := denialIn(msg.Data); err != nil {
			return err
		}
		var r events.TrialResult
		if json.Unmarshal(msg.Data, &r) != nil || r.Validate() != nil {
			continue
		}
		answer(r)
		if p.done(r) {
			break
		}
	}
	return ctx.Err()
}

// TabulateTrial is RunTrial for people: it fills a table that others may read meanwhile, and returns all rows in the end, also for the
// nodes that didn't answer.
func (b *Bus) TabulateTrial(ctx context.Context, t events.Trial, table *events.TrialTable) ([]events.TrialRow, error) {
	if err := b.RunTrial(ctx, t, table.Nodes(), table.Add); err != nil {
		return nil, err
	}
	return table.Final(nil), nil
}

// trialProgress is how far the nodes are with a Trial.
type trialProgress struct {
	mu    sync.Mutex
	waits map[string]bool // nodes that haven't begun
	busy  map[string]bool // nodes with more results to come
}

// done records a result, and reports whether it is the last one.
func (p *trialProgress) done(r events.TrialResult) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.waits, r.Node)
	p.busy[r.Node] = true
	if r.Left == 0 {
		delete(p.busy, r.Node)
	}
	return len(p.waits)+len(p.busy) == 0
}

// giveUpSilent stops waiting for the nodes that haven't begun, and reports whether no other is busy.
func (p *trialProgress) giveUpSilent() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	clear(p.waits)
	return len(p.busy) == 0
}
