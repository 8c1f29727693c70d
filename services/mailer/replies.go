package mailer

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// People answer an SMS with its code, or with OK (replies_handle.go). A code follows from the cluster key, the recipient and the outage, so no node
// stores it: the node that reads a reply computes the codes of all outages that can be acknowledged.

// code returns the code of an outage or a bundle for a recipient.
func (m *Mailer) code(a key.Answer) string {
	a.Expires = time.Unix(1<<30, 0) // Any fixed time in the past will do: the token itself is never used.
	return phone.Code(m.ring().AnswerToken(a))
}

// withCode returns an SMS with the code that acknowledges its outages, if there is one.
func (m *Mailer) withCode(n events.Notification) events.Notification {
	token := n.Answer
	if len(n.Subjects) == 1 {
		token = cmp.Or(token, n.Subjects[0].Answer)
	}
	if a, err := m.ring().CheckAnswer(token, []string{n.Recipient}, m.now()); err == nil {
		n.Title = phone.WithCode(n.Title, m.code(a))
	}
	return n
}

// awaitsReply reports whether a reply of a recipient could acknowledge anything.
func (m *Mailer) awaitsReply(recipient string) (awaits bool) {
	m.ask(func(s *outbox.State, now time.Time) { awaits = s.MayAnswer(recipient, now.Add(-phone.RepliesFor)) })
	return awaits || m.drills.awaitsReply(recipient)
}

// acknowledgeCodes acknowledges the outages and bundles that have one of these codes for a recipient. It returns the outages that are
// acknowledged since the reply was written.
func (m *Mailer) acknowledgeCodes(ctx context.Context, recipient string, codes []string, sent []phone.Message, at time.Time) (done []events.Bundled, err error) {
	last, err := m.bus.LastOutages(ctx)
	if err != nil {
		return nil, err
	}
	bundles, err := store.NewPhoneAnswers(m.bus).BundlesSince(ctx, at.Add(-phone.RepliesFor))
	if err != nil {
		return nil, err
	}
	answer := bus.Answer{By: m.reader(recipient), Because: bySMS, Code: remarkcode.SMS, Time: at, May: m.mayAnswer(recipient)}
	var all []bus.Answered
	for _, answer.Outage = range m.answerable(last, sent, at) {
		if !slices.Contains(codes, m.code(key.Answer{Recipient: recipient, Outage: answer.Outage})) {
			continue
		}
		is, err := m.bus.Answer(ctx, answer)
		if isFailure(err) {
			return nil, err
		}
		all = append(all, is)
	}
	for _, answer.Outage = range bundles {
		if !slices.Contains(codes, m.code(key.Answer{Recipient: recipient, Outage: answer.Outage, Bundle: true})) {
			continue
		}
		some, err := m.bus.Bundles().Answer(ctx, answer)
		if isFailure(err) {
			return nil, err
		}
		all = append(all, some...)
	}
	return acknowledgedSince(all, at), nil
}

// isFailure reports whether an answer has to be given again. Other errors say that there is nothing for it to acknowledge.
func isFailure(err error) bool {
	return err != nil && !errors.Is(err, bus.ErrNotFound) && !errors.Is(err, bus.ErrMayNot)
}

// answerable returns the ids of the outages that a reply can acknowledge. last has the last event of each check.
func (m *Mailer) answerable(last map[events.Check]bus.Committed, sent []phone.Message, reply time.Time) (ids []string) {
	for _, message := range sent {
		ids = append(ids, message.InSeries()...)
	}
	for _, o := range last {
		if phone.MayMean(&o.Outage, reply, m.now()) {
			ids = append(ids, o.Outage.Outage)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// acknowledgedSince returns the outages that a reply has acknowledged, now or when it was first read.
func acknowledgedSince(all []bus.Answered, reply time.Time) (done []events.Bundled) {
	for _, is := range all {
		byReply := is.By != nil && remarkcode.IsSMS(is.By) && is.By.Time.After(reply.Add(-told.Skew))
		goesOn := is.Event == events.Opened || is.InSeries
		if goesOn && byReply {
			done = append(done, events.Bundled{Outage: is.Outage.Outage, Check: is.Check})
		}
	}
	return done
}
