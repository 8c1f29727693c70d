package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// listenThere is how long a member waits for a sign of a node before it forgets that node for an operator. Each node that is up
// sends two in this time.
const listenThere = 2 * events.PresenceInterval

// listenSteps is how many ticks listenThere has.
const listenSteps = 8

// ErrThere is returned to operators by Forget if the node is up.
var ErrThere = errors.New("it is there, so it can't be forgotten")

// Forgotten is the result of Forget.
type Forgotten struct {
	Dropped *events.Contribution // the node's configuration; nil if there was none
	Missed  bool                 // the node was reported missing, which has ended
}

// Forget removes a node for good: its site no longer counts, the trouble that it is missing ends, and its configuration is deleted. It returns
// ErrNotFound if there was none of these. Its revocations stay in force. If a scheduler runs on that node, it stores the configuration again.
//
// An operator may not write to the bus. So a member does it, which takes two seconds more. It returns ErrThere if the node is up.
// Otherwise an operator could stop checks by removing the nodes that have them in their configuration.
func (b *Bus) Forget(ctx context.Context, node string) (Forgotten, error) {
	if err := events.ValidateNode(node); err != nil {
		return Forgotten{}, err
	}
	if node == events.StoreName || node == events.RevokedName { // They are no nodes.
		return Forgotten{}, fmt.Errorf("forget the node %s: %w", node, ErrNotFound)
	}
	if b.kind == events.CredentialOperator {
		return b.askForget(ctx, node)
	}
	counted, err := b.forgetKnown(ctx, node)
	if err != nil {
		return Forgotten{}, fmt.Errorf("forget the site of %s: %w", node, err)
	}
	missed, err := b.endMissing(ctx, node, counted, time.Now())
	if err != nil {
		return Forgotten{}, err
	}
	dropped, err := b.drop(ctx, node, (*events.Contribution).OfNode)
	switch {
	case errors.Is(err, ErrNotFound) && missed:
		return Forgotten{Missed: true}, nil
	case err != nil:
		return Forgotten{Missed: missed}, err
	}
	return Forgotten{Dropped: &dropped, Missed: missed}, nil
}

// endMissing ends the trouble that a node is missing, and reports whether there was one. For a known node that isn't reported yet, it writes
// only the end, so that no arbiter begins the trouble later.
func (b *Bus) endMissing(ctx context.Context, node string, known bool, now time.Time) (bool, error) {
	troubles, err := b.LastTroubles(ctx)
	if err != nil {
		return false, fmt.Errorf("read whether node %s is missed: %w", node, err)
	}
	key := events.TroubleKey{Kind: events.TroubleNode, Node: node}
	last := troubles[key]
	t := last.Trouble
	if last.Event == "" || last.Event == events.Ended {
		if !known {
			return false, nil
		}
		t = events.Trouble{Trouble: events.TroubleID(key, now), TroubleKey: key, Step: 1, Began: now}
	}
	t.Event, t.Step, t.Time, t.Retired, t.By = events.Ended, t.Step+1, now, true, b.o.Node
	t.ID = events.TroubleEventID(t.Trouble, t.Step)
	t.Reason = fmt.Sprintf("node %s was taken away: somebody had it forgotten", node)
	t.Code = "plain"
	if _, err := b.ProposeTrouble(ctx, t, last.Seq); err != nil {
		return false, fmt.Errorf("write that node %s is not missed any more: %w", node, err)
	}
	return true, nil
}

// DropContribution deletes a node's configuration and returns it, or ErrNotFound if there is none.
func (b *Bus) DropContribution(ctx context.Context, node string) (events.Contribution, error) {
	if err := events.ValidateNode(node); err != nil {
		return events.Contribution{}, err
	}
	fail := func(err error) (events.Contribution, error) {
		return events.Contribution{}, fmt.Errorf("drop the configuration of %s: %w", node, err)
	}
	key := kvKey(events.BucketConfig, events.ConfigKey(node))
	m, err := b.lastFromLeader(ctx, kvStream+events.BucketConfig, key)
	if err != nil {
		return fail(err)
	}
	if m.deleted() {
		return fail(ErrNotFound)
	}
	dropped, err := events.Decode[events.Contribution](m.key(events.BucketConfig), m.data)
	if err != nil { // It may be of a newer version. Delete it, too.
		dropped = events.Contribution{Node: node}
	}
	if len(dropped.Pieces) > 0 {
		all, err := b.Contributions(ctx)
		if err != nil {
			return fail(err)
		}
		if i := slices.IndexFunc(all, func(c events.Contribution) bool { return c.Node == node }); i >= 0 {
			dropped = all[i]
		}
	}
	if _, err := b.store(ctx, &nats.Msg{Subject: key, Header: nats.Header{headerOperation: {"DEL"}}}); err != nil {
		return fail(err)
	}
	b.purgePieces(ctx, node)
	return dropped, nil
}

// forgotten is a member's answer to an operator: Forgotten, or the reason why not.
type forgotten struct {
	Dropped json.RawMessage `json:"dropped,omitempty"` // the contribution
	Missed  bool            `json:"missed,omitempty"`
	Nothing bool            `json:"nothing,omitempty"` // there was neither
	There   bool            `json:"there,omitempty"`   // the node is up
	Error   string          `json:"error,omitempty"`
}

// askForget asks a member to forget a node.
func (b *Bus) askForget(ctx context.Context, node string) (Forgotten, error) {
	before, _ := b.Contributions(ctx) // The answer has no room for a large one.
	ctx, stop := context.WithTimeout(ctx, 2*callWait)
	defer stop()
	msg, err := b.nc.RequestWithContext(ctx, events.SubjectForget+node, nil)
	if err != nil {
		return Forgotten{}, fmt.Errorf("have the node %s forgotten: %w", node, err)
	}
	if err := denialIn(msg.Data); err != nil {
		return Forgotten{}, err
	}
	var f forgotten
	if err := json.Unmarshal(msg.Data, &f); err != nil {
		return Forgotten{}, fmt.Errorf("have the node %s forgotten: read the answer: %w", node, err)
	}
	out := Forgotten{Missed: f.Missed}
	switch {
	case f.Nothing:
		return out, fmt.Errorf("have the node %s forgotten: %w", node, ErrNotFound)
	case f.There:
		return out, fmt.Errorf("have the node %s forgotten: %w", node, ErrThere)
	case f.Error != "":
		return out, fmt.Errorf("have the node %s forgotten: %s", node, events.CleanText(f.Error, events.MaxReason))
	case len(f.Dropped) == 0:
		if i := slices.IndexFunc(before, func(c events.Contribution) bool { return c.Node == node }); i >= 0 {
			out.Dropped = &before[i]
		}
		return out, nil
	}
	c, err := events.Decode[events.Contribution](events.ConfigKey(node), f.Dropped)
	if err != nil { // It may be of a newer version, and is deleted, too.
		c = events.Contribution{Node: node}
	}
	out.Dropped = &c
	return out, nil
}

// answerForget forgets nodes for operators. Each request goes to one member.
func (m *member) answerForget() error {
	_, err := m.nc.QueueSubscribe(events.SubjectForget+"*", "members", func(msg *nats.Msg) {
		node := strings.TrimPrefix(msg.Subject, events.SubjectForget)
		m.background(func() { m.forget(msg, node) }) // It may take seconds, and other requests must not wait.
	})
	return err
}

func (m *member) forget(msg *nats.Msg, node string) {
	ctx, stop := context.WithTimeout(m.closing, callWait+listenThere)
	defer stop()
	var done Forgotten
	err := m.gone(ctx, node)
	if err == nil {
		done, err = m.Forget(ctx, node)
	}
	f := forgotten{Missed: done.Missed}
	switch {
	case errors.Is(err, ErrNotFound):
		f.Nothing = true
	case errors.Is(err, ErrThere):
		f.There, f.Error = true, err.Error()
		m.log.Warn().Msgf("an operator asked to remove the node %s. It is up, so nothing was changed", node)
	case err != nil:
		f.Error = err.Error()
	default:
		m.log.Info().Msgf("an operator removed the node %s", node)
	}
	if done.Dropped != nil && done.Dropped.Size() <= events.MaxMessage {
		f.Dropped, _ = events.Encode(done.Dropped) // Without it, the answer is still useful.
	}
	m.answer(msg, f)
}

// gone returns ErrThere if a node answers as a member, or announces that it is up, within listenThere.
func (b *Bus) gone(ctx context.Context, node string) error {
	if err := events.ValidateNode(node); err != nil {
		return err
	}
	heard := make(chan struct{}, 1)
	sub, err := b.subscribe(events.PresenceSubject(node), func(msg *nats.Msg) error {
		p, err := events.Decode[events.Presence](msg.Subject, msg.Data)
		if err != nil || !p.Leaving { // A message that can't be read may be of a newer version, but the node is up.
			select {
			case heard <- struct{}{}:
			default:
			}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("listen whether the node %s is there: %w", node, err)
	}
	defer sub.Stop()
	step := time.NewTicker(listenThere / listenSteps)
	defer step.Stop()
	if slices.ContainsFunc(b.allReports(ctx, ""), named(node)) {
		return ErrThere
	}
	return awaitSilence(ctx, heard, step.C)
}

// awaitSilence returns ErrThere if the node is heard within listenSteps ticks. It counts ticks, not time, because a member that
// stands still hears nobody. Such a pause is one tick, however long it is.
func awaitSilence(ctx context.Context, heard <-chan struct{}, ticks <-chan time.Time) error {
	for range listenSteps {
		select {
		case <-heard:
			return ErrThere
		case <-ticks:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}
