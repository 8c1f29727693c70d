package mailer

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/phone"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// People answer an SMS with its code, and a call with OK. A code follows from the cluster key, the recipient and the outage, so no node
// stores it: the node that reads a reply computes the codes of all open outages.

const bySMS = "replied by SMS"

// code returns the code of an outage or a bundle for a recipient.
func (m *Mailer) code(a key.Answer) string {
	a.Expires = time.Unix(1<<30, 0) // Any fixed time in the past will do: the token itself is never used.
	return phone.Code(m.ring().AnswerToken(a))
}

// repliesFormat is the first format whose mailers read replies. An older one may have the lease for answers.
const repliesFormat = 5

// noteFormat remembers when a node was last up whose mailer reads no replies.
func (m *Mailer) noteFormat(p events.Presence) {
	if p.Arbiter && p.Format < repliesFormat {
		m.older.Store(new(time.Now()))
	}
}

// allReadReplies reports whether an SMS may promise that a reply has an effect.
func (m *Mailer) allReadReplies() bool {
	last := m.older.Load()
	return last == nil || time.Since(*last) > m.timing.lease
}

// withCode returns an SMS with the code that acknowledges its outages, if there is one.
func (m *Mailer) withCode(n events.Notification) events.Notification {
	token := n.Answer
	if len(n.Subjects) == 1 {
		token = cmp.Or(token, n.Subjects[0].Answer)
	}
	if a, err := m.ring().CheckAnswer(token, []string{n.Recipient}, time.Now()); err == nil {
		n.Title = phone.WithCode(n.Title, m.code(a))
	}
	return n
}

// awaitsReply reports whether a reply of a recipient could acknowledge anything.
func (m *Mailer) awaitsReply(recipient string) (awaits bool) {
	m.ask(func(s *outbox.State, now time.Time) { awaits = s.Unacknowledged(recipient, now.Add(-phone.RepliesFor)) })
	return awaits
}

// handleReply acknowledges what an SMS from the number of these recipients asks for.
func (a *answers) handleReply(ctx context.Context, recipients []string, got channels.Answer) (err error) {
	ctx, cancel := context.WithTimeout(ctx, a.m.timing.call)
	defer cancel()
	codes, ok := phone.ReadReply(got.Token)
	for _, to := range recipients {
		switch calls := channelOf(to) == phone.Channel; {
		case calls && ok:
			err = errors.Join(err, a.answerCall(ctx, to, got.Time))
		case !calls && len(codes) > 0:
			err = errors.Join(err, a.answerCodes(ctx, to, codes, got.Time))
		}
	}
	return err
}

// answerCall acknowledges what the last call before a reply has named.
func (a *answers) answerCall(ctx context.Context, recipient string, at time.Time) error {
	calls := store.NewCalls(a.m.bus)
	log, _, err := calls.Get(ctx, recipient)
	c := log.Heard(at)
	if err != nil || c == nil {
		return err
	}
	_, acknowledged, err := calls.Acknowledge(ctx, c, c.Named, a.m.reader(recipient), bySMS)
	if acknowledged > 0 {
		a.m.log.Info().Msgf("%s %s: %s acknowledged", recipient, bySMS, events.Count(acknowledged, "outage"))
	}
	return err
}

// answerCodes acknowledges the outages and bundles that have one of these codes.
func (a *answers) answerCodes(ctx context.Context, recipient string, codes []string, at time.Time) error {
	if err := a.m.bus.Majority(ctx); err != nil { // Otherwise a copy that is behind would make a right code look wrong.
		return err
	}
	last, err := a.m.bus.LastOutages(ctx)
	if err != nil {
		return err
	}
	bundles, err := store.NewCalls(a.m.bus).BundlesSince(ctx, at.Add(-phone.RepliesFor))
	if err != nil {
		return err
	}
	var all []key.Answer
	for _, o := range last {
		if o.Event == events.Opened && o.Opened.Before(at.Add(time.Minute)) { // Clocks differ.
			all = append(all, key.Answer{Recipient: recipient, Outage: o.Outage.Outage})
		}
	}
	for _, name := range bundles {
		all = append(all, key.Answer{Recipient: recipient, Outage: name, Bundle: true})
	}
	for _, proved := range all {
		if slices.Contains(codes, a.m.code(proved)) {
			if _, err := a.acknowledge(ctx, proved, bus.Answer{Because: bySMS, Time: at}); err != nil {
				return err
			}
		}
	}
	return nil
}
