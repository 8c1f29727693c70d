package bus

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// tryGrace is how long after a check's timeout Do waits for the results of nodes.
const tryGrace = 2 * time.Second

// ErrOldMember is returned if an operator's order reached a member whose version doesn't know it.
var ErrOldMember = errors.New("the node that answered has an older version, which can't do this; try again, or upgrade all nodes")

// Done is the result of an order.
type Done struct {
	Remark  *events.Remark  // of OrderAcknowledge, OrderRemind, OrderUnacknowledge and OrderComment
	Silence *events.Silence // of OrderSilence, OrderPlan and OrderLift, after the change
}

// Do carries out an order of an operator: it acknowledges an outage or undoes that, comments on one, creates or removes a silence, or runs a check
// now. It returns ErrNotFound if the outage, acknowledgement, silence or check does not exist, and ErrShare if the operator has written too much.
//
// The nodes that the order names run the check. Do calls answer with each result (unless answer is nil), and returns when all
// nodes have answered, or two seconds after the check's timeout.
//
// An operator may not write to the bus. So a member carries out the order, always in the operator's own name.
func (b *Bus) Do(ctx context.Context, o events.Order, answer func(events.Result)) (Done, error) {
	if answer == nil {
		answer = func(events.Result) {}
	}
	if b.kind == events.CredentialOperator {
		o.By = b.name
		return b.requestOrder(ctx, o, answer)
	}
	if err := o.Validate(); err != nil {
		return Done{}, err
	}
	if o.Kind != events.OrderLift && o.Kind != events.OrderTry {
		if err := b.mayRemark(o.By); err != nil {
			return Done{}, err
		}
	}
	now := b.o.Clock.Now()
	switch o.Kind {
	case events.OrderAcknowledge, events.OrderRemind, events.OrderUnacknowledge:
		return b.acknowledge(ctx, o, "", remarkcode.Plain, now)
	case events.OrderComment:
		return b.comment(ctx, o, now)
	case events.OrderSilence, events.OrderPlan:
		from := cmp.Or(o.From, now)
		s := events.Silence{
			ID: strings.ToLower(rand.Text()[:8]), Pattern: o.Pattern, From: from, Until: from.Add(o.For.Duration()),
			Because: o.Because, By: o.By,
		}
		return Done{Silence: &s}, b.PutSilence(ctx, s)
	case events.OrderLift:
		return b.removeSilence(ctx, o, now)
	case events.OrderTry:
		return Done{}, b.runNow(ctx, *o.Check, o.Nodes, answer)
	default:
		return Done{}, fmt.Errorf("order %s: unknown to this version", o.Kind)
	}
}

// mayRemark returns ErrShare if a person has written too much. Her orders of the same moment share one request to the leader.
func (b *Bus) mayRemark(person string) error {
	_, err, _ := b.polls.Do("share of "+person, func() (any, error) {
		return nil, b.WithinShare(b.closing, events.StreamRemarks, person)
	})
	return err
}

func (b *Bus) removeSilence(ctx context.Context, o events.Order, now time.Time) (Done, error) {
	s, err := b.SilenceByID(ctx, o.Silence)
	if err == nil && !s.Active(now) && !s.Planned(now) {
		err = ErrNotFound
	}
	if err != nil {
		return Done{}, fmt.Errorf("remove the silence %s: %w", o.Silence, err)
	}
	s.RemovedBy = o.By
	s.Until = now
	if s.Until.Before(s.From) { // It is planned, or the clock of the member that created it is ahead.
		s.From = now
	}
	return Done{Silence: &s}, b.PutSilence(ctx, s)
}

// SilenceByID returns the latest version of a silence, or ErrNotFound. It asks the leader, because a copy may lack a silence that was
// stored a moment ago. Operators can't call it.
func (b *Bus) SilenceByID(ctx context.Context, id string) (events.Silence, error) {
	if o := (events.Order{By: "anybody", Kind: events.OrderLift, Silence: id}); o.Validate() != nil { // It could be a wildcard.
		return events.Silence{}, ErrNotFound
	}
	m, err := b.lastFromLeader(ctx, events.StreamRemarks, events.SubjectSilences+id)
	if err == nil {
		return events.Decode[events.Silence](m.subject, m.data)
	}
	if !errors.Is(err, ErrNotFound) { // During an election, a copy that has the silence is good enough.
		all, _ := b.Silences(ctx)
		if i := slices.IndexFunc(all, func(s events.Silence) bool { return s.ID == id }); i >= 0 {
			return all[i], nil
		}
	}
	return events.Silence{}, err
}

// runNow asks nodes to run a check now, and calls answer with their results. These are votes like any other result.
func (b *Bus) runNow(ctx context.Context, c events.Check, nodes []string, answer func(events.Result)) error {
	all, err := b.Contributions(ctx)
	if err != nil {
		return fmt.Errorf("try %s: %w", c, err)
	}
	def, ok := events.Merge(all).Checks[c]
	if !ok {
		return fmt.Errorf("try %s: %w", c, ErrNotFound)
	}
	return b.RunNow(ctx, def.Run, nodes, answer)
}

// RunNow makes nodes run a check, and calls answer with each result. It returns when all nodes have answered, or two seconds after the
// check's timeout. It reads no log, so it needs no majority.
func (b *Bus) RunNow(ctx context.Context, run events.Run, nodes []string, answer func(events.Result)) error {
	c, id := run.Check, events.TryPrefix+rand.Text()
	answers := make(chan events.Result, events.MaxVotes)
	var subs []*Subscription
	defer func() {
		for _, s := range subs {
			s.Stop()
		}
	}()
	for _, n := range nodes {
		s, err := Subscribe(b, events.ResultSubject(n, c), func(r events.Result) {
			if r.Confirms == id {
				select {
				case answers <- r:
				default: // No node sends that many results.
				}
			}
		})
		if err != nil {
			return fmt.Errorf("try %s: %w", c, err)
		}
		subs = append(subs, s)
	}
	if err := b.Publish(&events.Confirmation{ID: id, Nodes: nodes, Run: run}); err != nil {
		return fmt.Errorf("try %s: %w", c, err)
	}
	over := time.NewTimer(run.Timeout.Duration() + tryGrace)
	defer over.Stop()
	for range nodes {
		select {
		case r := <-answers:
			answer(r)
		case <-over.C:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// A reply is an answer of a member to an order. There is one for each result of a check, and a last one for the order.
type reply struct {
	Result  json.RawMessage `json:"result,omitempty"`
	Remark  json.RawMessage `json:"remark,omitempty"`
	Silence json.RawMessage `json:"silence,omitempty"`
	End     bool            `json:"end,omitempty"`
	Nothing bool            `json:"nothing,omitempty"` // ErrNotFound
	Error   string          `json:"error,omitempty"`
	Cause   orderCause      `json:"cause,omitempty"` // of Error
}

// maxDo is the longest time for an order: the longest timeout of a check, and some calls.
const maxDo = events.MaxTimeout + tryGrace + 4*callWait

// requestOrder asks a member to carry out an order, and returns its answer. If the member is busy, a change waits for its turn.
func (b *Bus) requestOrder(ctx context.Context, o events.Order, answer func(events.Result)) (Done, error) {
	ctx, stop := context.WithTimeout(ctx, maxDo)
	defer stop()
	for began := time.Now(); ; {
		r, err := b.sendOrder(ctx, o, answer)
		if err != nil {
			return Done{}, err
		}
		mayWait := o.Kind != events.OrderTry && time.Since(began) < 4*callWait
		if r.Cause != causeBusy || !mayWait {
			return r.done(o)
		}
		if !sleep.For(ctx, busyPause) {
			return Done{}, ctx.Err()
		}
	}
}

// busyPause is how long a change waits after tooManyOrders.
const busyPause = 250 * time.Millisecond

// sendOrder sends an order once, and returns the last reply.
func (b *Bus) sendOrder(ctx context.Context, o events.Order, answer func(events.Result)) (r reply, _ error) {
	data, err := events.Encode(&o)
	if err != nil {
		return r, err
	}
	for msg, err := range b.ask(ctx, o.Subject(), data) {
		if err == nil && len(msg.Data) == 0 && msg.Header.Get("Status") == "503" {
			err = nats.ErrNoResponders
		}
		r = reply{}
		if err == nil {
			err = json.Unmarshal(msg.Data, &r)
		}
		if err != nil {
			return r, fmt.Errorf("ask a node to %s: %w", o.Kind, err)
		}
		if len(r.Result) == 0 { // This is the last one.
			return r, denialIn(msg.Data)
		}
		if got, err := decodeReply[events.Result](r.Result); err == nil {
			answer(*got)
		}
	}
	return r, nil
}

func (r reply) done(o events.Order) (d Done, err error) {
	switch {
	case r.Nothing:
		return d, fmt.Errorf("%s: %w", o.Kind, ErrNotFound)
	case r.Cause == causeUnknownKind:
		return d, fmt.Errorf("%s: %w", o.Kind, ErrOldMember)
	case r.Cause == causeTimeout:
		return d, fmt.Errorf("%s: the history did not store it in time", o.Kind)
	case r.Error != "":
		return d, fmt.Errorf("%s: a node refused: %s", o.Kind, events.CleanText(r.Error, events.MaxReason))
	}
	if len(r.Remark) > 0 {
		d.Remark, err = decodeReply[events.Remark](r.Remark)
	}
	if len(r.Silence) > 0 && err == nil {
		d.Silence, err = decodeReply[events.Silence](r.Silence)
	}
	return d, err
}

// decodeReply decodes a message inside another one. Its subject follows from its content.
func decodeReply[T any, P interface {
	*T
	events.Message
}](data []byte,
) (*T, error) {
	var m T
	if err := json.Unmarshal(data, &m); err != nil {
		return nil, err
	}
	got, err := events.Decode[T, P](P(&m).Subject(), data)
	return &got, err
}

// How many orders a member carries out at the same time.
const (
	maxTries   = 32 // Otherwise a faulty script could keep all nodes busy with plugins.
	maxChanges = 256
)

// answerOrders carries out the orders of operators. Each order goes to one member.
func (m *member) answerOrders() error {
	tries := make(chan struct{}, maxTries)
	changes := make(chan struct{}, maxChanges)
	_, err := m.nc.QueueSubscribe(events.SubjectDo+"*", "members", func(msg *nats.Msg) {
		o, err := events.Decode[events.Order](msg.Subject, msg.Data)
		if err != nil {
			m.answer(msg, invalidOrder(msg.Data, err))
			return
		}
		running := changes
		if o.Kind == events.OrderTry {
			running = tries
		}
		select {
		case running <- struct{}{}:
			m.background(func() { defer func() { <-running }(); m.carryOut(msg, o) }) // It may take long, and other orders must not wait.
		default:
			m.answer(msg, tooManyOrders())
		}
	})
	return err
}

func (m *member) carryOut(msg *nats.Msg, o events.Order) {
	ctx, stop := context.WithTimeout(m.closing, maxDo)
	defer stop()
	done, err := m.Do(ctx, o, func(r events.Result) {
		if data, err := events.Encode(&r); err == nil {
			m.answer(msg, reply{Result: data})
		}
	})
	switch {
	case errors.Is(err, ErrNotFound):
		m.answer(msg, reply{End: true, Nothing: true})
		return
	case err != nil:
		m.answer(msg, failedOrder(err))
		return
	}
	m.log.Info().Msgf("carried out an order of the operator %s: %s %s", o.By, o.Kind, orderTarget(o))
	r := reply{End: true}
	if done.Remark != nil {
		r.Remark, _ = events.Encode(done.Remark) // It was encoded before, when it was stored.
	}
	if done.Silence != nil {
		r.Silence, _ = events.Encode(done.Silence)
	}
	m.answer(msg, r)
}

func orderTarget(o events.Order) string {
	if o.Check != nil {
		return o.Check.String()
	}
	return o.Pattern + o.Silence
}
