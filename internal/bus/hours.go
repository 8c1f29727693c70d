package bus

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Only the arbiters know the summary of the current hour. They send it to processes that ask.

const (
	// answerWait is how long the arbiters have to answer. The first answer counts. So an arbiter that hasn't seen the whole
	// hour so far waits for lateAnswer before it replies.
	answerWait = time.Second
	lateAnswer = 200 * time.Millisecond
)

// AnswerHours makes this process answer requests for hours that aren't stored yet (see SummariesOf). hours returns them for a
// check; late means that another arbiter may know them better.
func (b *Bus) AnswerHours(hours func(events.Check) (all []events.Summary, late bool)) (*Subscription, error) {
	return b.subscribe(events.SubjectHours, func(msg *nats.Msg) error {
		var c events.Check
		if err := json.Unmarshal(msg.Data, &c); err != nil {
			return fmt.Errorf("a question for hours: %w", err)
		}
		if err := c.Validate(); err != nil {
			return fmt.Errorf("a question for hours: %w", err)
		}
		if b.isForAnother(msg) {
			return nil
		}
		all, late := hours(c)
		data, err := json.Marshal(all)
		if err != nil {
			return err
		}
		reply := func() error { return msg.Respond(data) }
		if b.isFromFar(msg) {
			reply = func() error { return b.offer(msg) }
		}
		if late && msg.Header.Get(headerOnly) == "" {
			time.AfterFunc(b.headStart(), func() { _ = reply() }) // fails only if the connection is closed
			return nil
		}
		return reply()
	})
}

// headStart returns how long this arbiter waits, so that one which knows an hour better is first, also from far away.
func (b *Bus) headStart() time.Duration {
	if slices.ContainsFunc(b.membership.here(), b.membership.isFar) {
		return 3 * lateAnswer
	}
	return lateAnswer
}

// How many checks HoursNow asks about at the same time, and how many of the answers may come from far away. Each has about 1 kB.
const (
	askAtOnce    = 256
	askFarAtOnce = 32
)

// HoursNow passes the hours of some checks that aren't stored yet to handle, one after the other. Without an arbiter there are none.
func (b *Bus) HoursNow(ctx context.Context, checks []events.Check, handle func(events.Summary)) error {
	var tasks errgroup.Group
	var mu sync.Mutex
	tasks.SetLimit(askAtOnce)
	for _, c := range checks {
		tasks.Go(func() error {
			all, err := b.hoursNow(ctx, c)
			mu.Lock()
			defer mu.Unlock()
			for _, s := range all {
				handle(s)
			}
			return err
		})
	}
	return tasks.Wait()
}

// hoursNow requests the hours of a check that aren't stored yet. Without an answer it returns none.
func (b *Bus) hoursNow(ctx context.Context, c events.Check) ([]events.Summary, error) {
	question, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	msg, err := b.firstAnswer(ctx, b.nearQuestion(events.SubjectHours, question), answerWait)
	if err == nil && msg.Header.Get(headerOffer) != "" {
		b.farHours <- struct{}{}
		msg, err = b.firstAnswer(ctx, questionFor(msg.Header.Get(headerOffer), events.SubjectHours, question), askWait)
		<-b.farHours
	}
	if errors.Is(err, nats.ErrNoResponders) || errors.Is(err, context.DeadlineExceeded) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("ask for the last hour of %s: %w", c, err)
	}
	return hoursIn(msg, c)
}

// HoursAt returns what the arbiter of one member has of a check's hours that aren't stored yet. It is an error if that arbiter doesn't answer.
func (b *Bus) HoursAt(ctx context.Context, member string, c events.Check) ([]events.Summary, error) {
	question, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	msg, err := b.firstAnswer(ctx, questionFor(member, events.SubjectHours, question), askWait)
	if err != nil {
		return nil, fmt.Errorf("ask %s for the last hour of %s: %w", member, c, err)
	}
	return hoursIn(msg, c)
}

// hoursIn decodes an arbiter's answer about a check.
func hoursIn(answer *nats.Msg, c events.Check) (all []events.Summary, err error) {
	err = json.Unmarshal(answer.Data, &all)
	for i := range all {
		err = cmp.Or(err, all[i].Validate())
	}
	if err != nil {
		return nil, fmt.Errorf("read the last hour of %s: %w", c, err)
	}
	return all, nil
}

func (b *Bus) firstAnswer(ctx context.Context, question *nats.Msg, wait time.Duration) (*nats.Msg, error) {
	ctx, stop := context.WithTimeout(ctx, wait)
	defer stop()
	return b.nc.RequestMsgWithContext(ctx, question)
}
