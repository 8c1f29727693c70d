package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus/internal/door"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/rights"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// guardDoor checks the rights of the operators who are connected to this member, and passes on the requests that they may make. Any node
// may carry them out.
func (m *member) guardDoor() error {
	if _, err := m.nc.Subscribe(door.AllAnswers(m.o.Node), m.passBack); err != nil {
		return err
	}
	running := make(chan struct{}, maxChanges)
	_, err := m.nc.Subscribe(door.All(m.o.Node), func(msg *nats.Msg) {
		select {
		case running <- struct{}{}:
			m.background(func() { // It may have to ask a leader, and other requests must not wait.
				m.passOn(msg)
				<-running
			})
		case <-m.closing.Done():
		}
	})
	return err
}

func (m *member) passOn(msg *nats.Msg) {
	ctx, stop := context.WithTimeout(m.closing, callWait)
	defer stop()
	caller, subject := door.Split(m.o.Node, msg.Subject)
	err := m.mayRequest(ctx, caller, subject, msg.Data)
	if err == nil {
		maps.DeleteFunc(msg.Header, func(name string, _ []string) bool { return name != headerHave }) // The server acts on some others.
		err = m.nc.PublishMsg(&nats.Msg{Subject: subject, Reply: door.Via(m.o.Node, msg.Reply), Header: msg.Header, Data: msg.Data})
	}
	switch {
	case err == nil:
	case subject == events.SubjectMembers:
		m.answer(msg, repaired{Refusal: err.Error()})
	default:
		m.answer(msg, turnAway(err))
	}
}

// passBack gives an answer to the operator. Its header may say that nobody takes such requests.
func (m *member) passBack(msg *nats.Msg) {
	_ = m.nc.PublishMsg(&nats.Msg{Subject: door.ReplyOf(m.o.Node, msg.Subject), Header: msg.Header, Data: msg.Data}) // The operator may have gone.
}

// mayRequest returns nil if a caller may make a request. What it doesn't know, or can't read, needs an operator without a limit of hosts.
func (m *member) mayRequest(ctx context.Context, caller door.Caller, subject string, data []byte) error {
	asksForReports := subject == events.SubjectMembers && !strings.HasPrefix(string(data), askRepair)
	if asksForReports { // Every role may, also while no catalog can be read.
		return nil
	}
	catalog := m.catalogInForce()
	if catalog == nil { // The member has only just started.
		read, err := m.Catalog(ctx)
		if err != nil {
			return fmt.Errorf("find out what %s may do: %w", caller.Name, err)
		}
		catalog = &read
	}
	grant := rights.OfCredentials(catalog, caller.Name, caller.Personal)
	switch strings.TrimSuffix(subject, caller.Name) {
	case events.SubjectDo:
		if o, err := events.Decode[events.Order](subject, data); err == nil {
			return grant.MayOrder(o, func(id string) (events.Silence, error) { return m.Bus.SilenceByID(ctx, id) })
		}
	case events.SubjectTrial:
		var t events.Trial
		if json.Unmarshal(data, &t) == nil {
			return grant.MayTest(t.Recipients)
		}
	case events.SubjectAudience: // It only reads.
		return grant.May(events.Viewer)
	case events.SubjectAlertDesk, events.SubjectOnCall, events.SubjectDrill: // These desks check the person, on every way in.
		return grant.May(events.Viewer)
	}
	return grant.May(events.Operator, rights.Everything)
}

// turnedAway is the answer to a request that wasn't passed on. It reads as the reply to an order, and as that of a desk.
type turnedAway struct {
	reply
	Refusal *refusal.Error `json:"refusal,omitempty"`
}

func turnAway(err error) turnedAway {
	answer := turnedAway{reply: failedOrder(err)}
	answer.Nothing = errors.Is(err, ErrNotFound)
	if refusal.Is(err, refusal.Forbidden) {
		answer.Refusal = refusal.New(refusal.Forbidden, err.Error())
	}
	return answer
}

// denialIn returns an error if an answer says that the operator lacks a right.
func denialIn(data []byte) error {
	var answer turnedAway
	readable := json.Unmarshal(data, &answer) == nil
	if readable && answer.Refusal != nil {
		return refusal.New(refusal.Forbidden, events.CleanText(answer.Refusal.Text, events.MaxReason))
	}
	return nil
}
