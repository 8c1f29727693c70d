package mailer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// unclearTries is how often a mail with several notices is tried in a row while it is unclear whether the server has accepted it.
const unclearTries = 3

// hold is what an attempt needs to know about the notices that it sends.
type hold struct {
	still    func() bool // whether this mailer still has to send them; asked just before it is too late
	progress func()      // called with each reply of the server; nil: nobody needs to know

	// Only calls use these. Both are nil for a test.
	standings func() map[string]phone.Standing // see outbox.State.Standings
	rang      func()                           // see outbox.Rang
}

// send carries out a Send. tasks are its permits from the queue.
func (m *Mailer) send(ctx context.Context, id uint64, message outbox.Send, tasks []*task) outbox.Result {
	withdrawn := false
	h := hold{still: func() bool {
		permitted := false
		m.ask(func(s *outbox.State, now time.Time) { permitted = s.Permitted(id, now) })
		withdrawn = withdrawn || !permitted || slices.ContainsFunc(tasks, func(t *task) bool { return !t.Held() })
		return !withdrawn
	}}
	h.rang = sync.OnceFunc(func() { m.input(outbox.Rang{Send: id}) })
	h.standings = func() (all map[string]phone.Standing) {
		m.ask(func(s *outbox.State, now time.Time) { all = s.Standings(id, now) })
		return all
	}
	known := m.awaitSettings(ctx)
	o := m.letterOptions()
	o.Host, o.Answer = message.Host, m.answerToken
	o.MayAnswer = m.mayAnswer(message.Items[0].Recipient)
	if o.Lone {
		m.ask(func(s *outbox.State, _ time.Time) { o.HasProber = s.KnowsOtherNodes() })
	}
	attempt, cancel := context.WithCancel(ctx)
	defer cancel()
	if message.Turn {
		o.Uncommitted = m.node
		silence := time.AfterFunc(told.ClaimFor, cancel) // After so long without a reply it is another mailer's turn.
		defer silence.Stop()
		h.progress = func() { silence.Reset(told.ClaimFor); m.input(outbox.Progress{}) }
	}
	message.Items = m.withNewestWhere(attempt, message.Items, o.Now)
	o = m.withOtherOutages(message.Items, o, m.now())
	var r outbox.Result
	if first := &message.Items[0]; len(message.Items) == 1 && first.Outage.Event == events.Opened {
		first.Warned = m.warningBefore(first.Outage)
	}
	if isChannel(message.Items[0].Recipient) {
		answer, f := m.channels.send(attempt, &message, o, h)
		r = outbox.Result{Code: answer.Code, Failure: f}
		r.Answer = key.HideAnswers(answer.Text) // References are stored and shown, and a program may print what it got.
	} else {
		r.Answer, r.Failure = m.sendMail(attempt, known, message.Items, o, h)
	}
	switch {
	case r.Failure == nil:
		r.Outcome = outbox.Done
	case ctx.Err() != nil: // The loop has ended, and logs nothing any more.
		m.log.Warn().Err(r.Failure).Msgf("%s not notified yet; the next mailer tries again", message.Items[0].Recipient)
		r.Failure.Fault = outbox.Withdrawn
	case withdrawn:
		r.Failure.Fault = outbox.Withdrawn
	}
	return r
}

// sendMail is mail through the server that is in force, if that is known and can be used.
func (m *Mailer) sendMail(ctx context.Context, known bool, items []letter.Item, o letter.Options, h hold) (answer string, f *outbox.Failure) {
	way := m.mailRoute()
	if f, _ := way.obstacle(known); f != nil {
		return "", f
	}
	o.From = way.from
	o.StatusPages = m.secrets().Catalog.Pages
	answer, refused := m.mail(ctx, way.client, items, m.forReader(o, items[0].Recipient), h)
	if f = mailFailure(refused); f != nil {
		f.Hint = way.words(f.Hint)
	}
	return answer, f
}

// mailFaults are the faults that package smtp knows.
var mailFaults = map[smtp.Fault]outbox.Fault{
	smtp.Temporary: outbox.Temporary, smtp.Settings: outbox.BadSettings, smtp.Recipient: outbox.BadAddress, smtp.Content: outbox.BadText,
}

// mailFailure returns the failure of a mail; nil if it was sent.
func mailFailure(f *smtp.Failure) *outbox.Failure {
	if f == nil {
		return nil
	}
	out := &outbox.Failure{Fault: mailFaults[f.Fault()], Text: f.Error(), Waits: f.WaitsFor(), Unclear: f.Unclear()}
	switch out.Fault {
	case outbox.BadSettings:
		out.Hint = "this won't pass by itself: see DMONITOR_SMTP_URL, DMONITOR_MAIL_FROM and the mail server's settings"
	case outbox.BadText:
		out.Hint = "the mail server rejects even host, test and state: see its filter"
	}
	if advice := f.Advice(); advice != "" {
		out.Hint = advice
	}
	return out
}

// mail makes one attempt to send these notices in one mail. If the mail server rejects the text, it sends a shorter mail at
// once, and then one with only host, test and state: people need the news, even without the details. A failure is about the
// shortest mail that was tried.
func (m *Mailer) mail(ctx context.Context, c *smtp.Client, items []letter.Item, o letter.Options, h hold) (answer string, f *smtp.Failure) {
	for _, o.Detail = range letter.Details {
		mail, err := smtp.Encode(letter.WriteGroup(items, o))
		if err != nil {
			f = smtp.NewFailure(smtp.Data, smtp.Content, "write the mail: "+err.Error())
			continue
		}
		mail.Still, mail.Progress = h.still, h.progress
		answer, f = m.tryUntilClear(ctx, c, mail, len(items))
		if f == nil || !f.RejectsText() {
			return answer, f
		}
		m.log.Warn().Err(f).Int("notices", len(items)).Msgf("the mail server rejected the text of a mail to %s", items[0].Recipient)
	}
	return answer, f
}

// tryUntilClear sends a mail. If it is unclear whether the server has accepted a mail with several notices, it sends the very
// same mail again at once: a later mail would combine the notices differently, and this one keeps its Message-ID if it arrives
// twice. A mail with one notice always has the same Message-ID.
func (m *Mailer) tryUntilClear(ctx context.Context, c *smtp.Client, mail smtp.Message, notices int) (answer string, f *smtp.Failure) {
	ctx, cancel := context.WithTimeout(ctx, m.timing.attempt)
	defer cancel()
	for try := 1; ; try++ {
		answer, f = m.try(ctx, c, mail)
		if f == nil || notices == 1 || !f.Unclear() || try == unclearTries || !mail.Still() {
			return answer, f
		}
		if !sleep.For(ctx, m.timing.First) {
			return answer, f
		}
	}
}

// try sends the mail, within the time an attempt may take.
func (m *Mailer) try(ctx context.Context, c *smtp.Client, mail smtp.Message) (string, *smtp.Failure) {
	ctx, cancel := context.WithTimeout(ctx, m.timing.attempt)
	defer cancel()
	answer, f := c.Send(ctx, mail)
	if f != nil && f.Code == 0 && ctx.Err() != nil { // The failure says only that the connection was closed, not who did it.
		f.Text = "cancelled, because the mailer stops"
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			f.Text = fmt.Sprintf("cancelled after %s", m.timing.attempt)
		}
	}
	return answer, f
}

// mailRecipients lists the addresses whom the mailer may have to notify.
func (m *Mailer) mailRecipients() []string { return slices.DeleteFunc(m.recipients(), isChannel) }

// recipients lists everybody whom the mailer may have to notify. It is called every few seconds, and goes through all checks only after a
// change of the configuration.
func (m *Mailer) recipients() []string {
	catalog := m.catalog.Load()
	if catalog == nil {
		return nil
	}
	last := m.everybody.Load()
	if last == nil || last.of != catalog {
		last = &everybody{catalog, catalog.Everybody()}
		m.everybody.Store(last)
	}
	return slices.Clone(last.recipients)
}

// everybody is whom a configuration names.
type everybody struct {
	of         *events.Catalog
	recipients []string
}
