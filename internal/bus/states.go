package bus

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	statesWait  = time.Second            // for a sign that an answer comes
	offerWait   = 400 * time.Millisecond // the same, once a far arbiter has offered its answer
	statesRest  = 5 * time.Second        // for each message after that
	statesBytes = 1 << 20                // of an answer in one message
)

// Headers of the messages that an answer consists of.
const (
	headerNode = "Dmonitor-Node" // that answers
	headerMore = "Dmonitor-More" // "true": another message follows
)

// ErrNoStates is returned by AskStates if no arbiter answers: none has been running for a second.
var ErrNoStates = errors.New("no node knows the states of all checks")

// AnswerStates answers each AskStates with the parts that states sends, if any. With thousands of checks that takes a while, so it should send
// the first part at once. The last one has no more after it.
func (b *Bus) AnswerStates(states statesSender) (*Subscription, error) {
	return b.subscribe(events.SubjectStates, func(msg *nats.Msg) error {
		var r events.StatesRequest
		if err := json.Unmarshal(msg.Data, &r); err != nil {
			return fmt.Errorf("a request for states: %w", err)
		}
		if err := r.Validate(); err != nil {
			return fmt.Errorf("a request for states: %w", err)
		}
		if b.isForAnother(msg) {
			return nil
		}
		if r.Open { // Reading the log may take long, and status must not wait for that. After an error, the asker reads it herself.
			b.background(func() { _ = b.answerStates(msg, r, b.sendOpen) })
			return nil
		}
		return b.answerStates(msg, r, states)
	})
}

// statesSender sends the parts of an answer.
type statesSender = func(r events.StatesRequest, send func(part *events.States, more bool) error) error

func (b *Bus) answerStates(question *nats.Msg, r events.StatesRequest, states statesSender) error {
	if b.isFromFar(question) {
		err := states(r, func(*events.States, bool) error { return errEnough }) // A first part shows that there is an answer.
		if errors.Is(err, errEnough) {
			return b.offer(question)
		}
		return err
	}
	return states(r, func(part *events.States, more bool) error { return sendStates(question, part, more) })
}

// sendStates sends a part of an answer in as many messages as it needs. None is empty: that would be the last one that the server lets
// through to an operator.
func sendStates(request *nats.Msg, part *events.States, more bool) error {
	data, err := json.Marshal(part)
	for len(data) > 0 && err == nil {
		msg := &nats.Msg{Data: data[:min(len(data), statesBytes)], Header: nats.Header{}}
		data = data[len(msg.Data):]
		msg.Header.Set(headerNode, part.Node)
		msg.Header.Set(headerMore, strconv.FormatBool(more || len(data) > 0))
		err = request.RespondMsg(msg)
	}
	return err
}

// AskStates asks the arbiters for the present state of all checks, and returns the first answer. It returns ErrNoStates after a second
// without one. Then read the logs instead.
func (b *Bus) AskStates(ctx context.Context, r events.StatesRequest) (*events.States, error) {
	question, err := json.Marshal(r)
	if err := errors.Join(err, r.Validate()); err != nil {
		return nil, fmt.Errorf("ask for the states of the checks: %w", err)
	}
	s, offered, err := b.firstStates(ctx, b.nearQuestion(events.SubjectStates, question))
	if offered == "" {
		return s, err
	}
	if far, _, err := b.firstStates(ctx, questionFor(offered, events.SubjectStates, question)); err == nil {
		return far, nil
	}
	return s, err
}

// firstStates returns the first complete answer. It also returns a far member whose offer came earlier, and is worth taking: an
// arbiter that has just started is slow on purpose, because it lacks the results of rare checks.
func (b *Bus) firstStates(ctx context.Context, question *nats.Msg) (_ *events.States, offered string, _ error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	late := time.AfterFunc(statesWait, stop)
	defer late.Stop()
	answers := map[string][]byte{}
	for msg, err := range b.askMsg(ctx, question) {
		if err != nil || msg.Header.Get("Status") != "" {
			break
		}
		if by := msg.Header.Get(headerOffer); by != "" {
			offered = cmp.Or(offered, by)
			if len(answers) == 0 {
				late.Reset(offerWait)
			}
			continue
		}
		node := msg.Header.Get(headerNode)
		answers[node] = append(answers[node], msg.Data...)
		if msg.Header.Get(headerMore) == "true" {
			late.Reset(statesRest)
			continue
		}
		s := &events.States{}
		for parts := json.NewDecoder(bytes.NewReader(answers[node])); parts.More(); {
			var part events.States
			if err := parts.Decode(&part); err != nil {
				return nil, "", fmt.Errorf("the states of the checks that %s knows: %w", node, err)
			}
			s.Add(&part)
		}
		if len(answers[node]) > replica.Window {
			return s, "", nil
		}
		return s, offered, nil
	}
	return nil, offered, ErrNoStates
}
