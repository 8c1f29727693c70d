package mailer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

// answers reads what people answer to notifications, where a channel's settings ask for that: they acknowledge an outage by a button of the
// message, and no phone has to reach a node.
type answers struct {
	m *Mailer

	mu       sync.Mutex
	failing  map[string]time.Time // by source: since when it can't be read
	reported map[string]string    // by source: the key of its problem
	apart    map[string]bool      // by login: it lacks the right to one of its topics, so each has a stream of its own
	turns    map[string]time.Time // by server: when the last of its refused sources tries again
}

// Pauses after a failure, as multiples of the first one. Reading answers uses the same quotas as notifications: ntfy allows an address one
// failed login a minute, and then refuses the right ones, too.
const (
	longestPause = 12 // a minute
	refusedPause = 60 // five minutes between two refused logins at one server
)

func newAnswers(m *Mailer) *answers {
	return &answers{m: m, failing: map[string]time.Time{}, reported: map[string]string{}, apart: map[string]bool{}, turns: map[string]time.Time{}}
}

// source is where the answers of some recipients come from.
type source struct {
	*channels.Reader
	recipients []string
}

// sources returns all sources by their identity and recipients, so that a changed list of recipients is another source.
func (a *answers) sources() map[string]source {
	by := map[string]source{}
	if a.m.ring() == nil {
		return by // No message has a button.
	}
	for _, to := range a.m.recipients() {
		if !isChannel(to) {
			continue
		}
		way, err := a.m.channels.route(to)
		if err != nil || way.program != "" {
			continue // It is reported, or the program has buttons of its own.
		}
		if r := channels.NewReader(way.channel, to, channels.Settings(way.settings)); r != nil && (!r.SMS || a.m.awaitsReply(to)) {
			a.add(by, r, to)
		}
	}
	out := map[string]source{}
	for _, s := range by {
		out[s.Source+" "+strings.Join(s.recipients, " ")] = s
	}
	return out
}

// add adds a recipient to its source. Recipients with the same login share one, because servers limit the streams of an address.
func (a *answers) add(by map[string]source, r *channels.Reader, recipient string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	id := r.Login
	if a.apart[r.Login] {
		id = r.Source
	}
	s, known := by[id]
	if known {
		s.Join(r)
		r = s.Reader
	}
	by[id] = source{r, append(s.recipients, recipient)}
}

// run competes for the lease while there is anything to read, until ctx ends.
func (a *answers) run(ctx context.Context) error {
	for {
		if len(a.sources()) > 0 {
			if err := a.compete(ctx); ctx.Err() == nil && !errors.Is(err, context.Canceled) {
				return err
			}
		}
		if !sleep.For(ctx, ticker.Until(a.m.timing.answers)) {
			return ctx.Err()
		}
	}
}

// compete reads the answers whenever this mailer holds the lease. It returns when there is nothing to read any more.
func (a *answers) compete(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		for len(a.sources()) > 0 && sleep.For(ctx, a.m.timing.answers) {
		}
		stop()
	}()
	return a.m.bus.HoldLease(ctx, events.LeaseAnswers, a.m.node, a.m.timing.lease, func(ctx context.Context, _ uint64) error {
		a.readAll(ctx)
		return nil
	})
}

// readAll reads all sources until ctx ends, and follows the configuration.
func (a *answers) readAll(ctx context.Context) {
	var all sync.WaitGroup
	defer all.Wait()
	reading := map[string]context.CancelFunc{}
	for {
		now := a.sources()
		for id, stop := range reading {
			if _, still := now[id]; !still {
				stop()
				delete(reading, id)
			}
		}
		for id, s := range now {
			if reading[id] == nil {
				one, stop := context.WithCancel(ctx)
				reading[id] = stop
				all.Go(func() { defer stop(); a.follow(one, id, s) })
			}
		}
		if !sleep.For(ctx, a.m.timing.answers) {
			return
		}
	}
}

// follow reads one source until ctx ends.
func (a *answers) follow(ctx context.Context, id string, s source) {
	defer a.works(id)
	s.Now = a.m.now
	s.Works = func() { a.works(id) }
	s.Shared = func() { a.shared(id, s, time.Now()) }
	s.Handle = func(ctx context.Context, got channels.Answer) (string, error) {
		if s.SMS {
			return a.handleReply(ctx, s.recipients, got)
		}
		return a.handle(ctx, s.recipients, got)
	}
	for again := a.m.timing.answers; ctx.Err() == nil; {
		began := time.Now()
		f := s.read(ctx)
		if f == nil || time.Since(began) > longestPause*a.m.timing.answers {
			again = a.m.timing.answers
		}
		wait := a.m.timing.due // Services wait with their replies, so this is seldom.
		if s.SMS {
			wait = a.m.timing.answers
		}
		if f != nil && ctx.Err() == nil {
			wait, again = max(again, f.After), min(2*again, longestPause*a.m.timing.answers)
			if f.RefusedLogin() {
				wait = a.refused(s, f, time.Now())
			}
			a.failed(id, s, f, time.Now())
		}
		sleep.For(ctx, wait)
	}
}

// refused returns how long a source has to wait whose login was refused. All such sources of a server take turns.
func (a *answers) refused(s source, f *channels.Failure, now time.Time) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	if f.LacksRight() && s.Joined() {
		a.apart[s.Login] = true
		return refusedPause * a.m.timing.answers // Sources for each topic replace this one before.
	}
	wait := max(a.turns[s.Server()].Sub(now), 0) + refusedPause*a.m.timing.answers
	a.turns[s.Server()] = now.Add(wait)
	return wait
}

// read makes one attempt. A fault in the code of a channel must not end the mailer.
func (s source) read(ctx context.Context) (f *channels.Failure) {
	defer func() {
		if p := recover(); p != nil {
			f = &channels.Failure{Text: fmt.Sprintf("a fault in the channel: %v; please report it", p)}
		}
	}()
	return s.Read(ctx)
}

const notValid = "This button is not valid any more. Acknowledge on the web page, or with dmonitor ack."

// handle acknowledges the outage that an answer is about, in the name of the recipient. It ignores outages that none of these recipients was notified of.
func (a *answers) handle(ctx context.Context, recipients []string, got channels.Answer) (reply string, err error) {
	proved, err := a.m.ring().CheckAnswer(strings.TrimSpace(got.Token), recipients, a.m.now())
	switch {
	case errors.Is(err, key.ErrExpired):
		return "This button has expired. If the outage lasts, the next reminder has a new one.", nil
	case err != nil:
		a.m.log.Debug().Err(err).Msgf("an answer in the channel of %s has no effect: it was not made for them", strings.Join(recipients, ", "))
		return notValid, nil
	}
	answer := bus.Answer{Time: got.Time, For: got.For}
	if got.By != "" {
		answer.Because = events.CleanText(got.By, 100) + " pressed the button"
		answer.Code = remarkcode.Button
	}
	ctx, cancel := context.WithTimeout(ctx, a.m.timing.call)
	defer cancel()
	return a.acknowledge(ctx, proved, answer)
}

// acknowledge acknowledges an outage or a bundle in the name of the recipient.
func (a *answers) acknowledge(ctx context.Context, proved key.Answer, answer bus.Answer) (reply string, err error) {
	if drill.IsID(proved.Outage) {
		return a.m.drills.answer(ctx, proved, drill.ByButton)
	}
	answer.Outage, answer.By = proved.Outage, a.m.reader(proved.Recipient)
	answer.May = a.m.mayAnswer(proved.Recipient)
	if proved.Bundle {
		return a.handleBundle(ctx, proved.Recipient, answer)
	}
	is, err := a.m.bus.Answer(ctx, answer)
	switch {
	case errors.Is(err, bus.ErrMayNot):
		return oncall.ViewersMayNot, nil
	case errors.Is(err, bus.ErrNotFound) && (is.Event.Ends() || a.m.bus.Majority(ctx) == nil): // Otherwise it may not be committed yet.
		return "This outage has ended.", nil
	case err != nil:
		a.m.log.Warn().Err(err).Msgf("%s can't acknowledge an outage now", proved.Recipient)
		return "", err
	}
	a.m.log.Info().Msgf("%s is acknowledged by %s, in the channel", is.Check, is.By.By)
	a.m.drills.noteAnswer(ctx, proved.Recipient, drill.ByButton, answer.Time)
	left := a.m.stillEscalating(proved.Recipient, is)
	if reply, taken := takenByOthers(answer, is); taken {
		return left + reply, nil
	}
	if is.Alert != nil { // The reply follows the message with its title.
		return left + "Acknowledged the alert about " + is.Host + ". " + aboutReminders("No more reminders for it.", answer, is), nil
	}
	return left + "Acknowledged " + is.Check.String() + ". " + aboutReminders("No more reminders for this outage.", answer, is), nil
}

// handleBundle acknowledges all outages of a message.
func (a *answers) handleBundle(ctx context.Context, recipient string, answer bus.Answer) (reply string, err error) {
	all, err := a.m.bus.Bundles().Answer(ctx, answer)
	open, acknowledged := store.CountAnswers(all)
	switch {
	case errors.Is(err, bus.ErrMayNot):
		return oncall.ViewersMayNot, nil
	case errors.Is(err, bus.ErrNotFound):
		return notValid, nil
	case err != nil:
		a.m.log.Warn().Err(err).Msgf("%s can't acknowledge outages now", answer.By)
		return "", err
	case open == 0:
		return "These outages have ended.", nil
	}
	a.m.log.Info().Msgf("%s acknowledged %s, in the channel", answer.By, events.Count(acknowledged, "outage"))
	a.m.drills.noteAnswer(ctx, recipient, drill.ByButton, answer.Time)
	left := a.m.stillEscalating(recipient, all...)
	if reply, taken := takenByOthers(answer, all...); taken {
		return left + reply, nil
	}
	return left + "Acknowledged " + events.Count(acknowledged, "outage") + ". " + aboutReminders("No more reminders.", answer, all...), nil
}

// takenByOthers returns the reply to an answer that has changed nothing, because other people have all its outages.
func takenByOthers(answer bus.Answer, all ...bus.Answered) (reply string, taken bool) {
	for _, is := range all {
		if is.By == nil {
			continue
		}
		if isHers := is.By.By == answer.By && is.By.Reason == answer.Because; isHers {
			return "", false
		}
		reply = "Nothing has changed: " + letter.WhoAcknowledged(is.By) + " before you."
	}
	return reply, reply != ""
}

// aboutReminders says when the reminder after "Remind me" comes, or else returns never. Somebody may have acknowledged for good before.
func aboutReminders(never string, answer bus.Answer, all ...bus.Answered) string {
	ends := func(is bus.Answered) bool { return is.By != nil && !is.By.Ends.IsZero() }
	if answer.For == 0 || !slices.ContainsFunc(all, ends) {
		return never
	}
	return "A reminder comes in " + events.Span(answer.For) + ", unless it is over by then."
}

// failed records that a source can't be read, and reports it if that lasts, or won't pass by itself.
func (a *answers) failed(id string, s source, f *channels.Failure, now time.Time) {
	if f.LacksRight() && s.Joined() {
		return // It isn't known yet whose topic it is.
	}
	recipient := strings.Join(s.recipients, ", ")
	remedy := "Check alert.d/" + s.recipients[0] + ", and that this node reaches the service"
	if f.RefusedLogin() {
		remedy = "Correct the token in alert.d/" + s.recipients[0] + ", or allow it to read the answers"
	}
	what := "The buttons in the messages to"
	if s.SMS {
		what = "Replies by SMS from"
	}
	a.m.log.Debug().Err(f).Msgf("the answers of %s can't be read; trying again", recipient)
	patience := a.m.timing.unanswered
	if f.RefusedLogin() {
		patience = 0
	}
	a.report(id, patience, now, problem.New(problem.AnswersUnread, events.Problem{
		Subject: s.recipients[0], Cause: problem.Facts(what, s.recipients[1:], f),
		Text:   fmt.Sprintf("%s %s have no effect, because the answers can't be read: %v", what, recipient, f),
		Remedy: remedy + ". Until then, acknowledge with `dmonitor ack`",
	}))
}

// shared records that another connection gets some of a source's answers, and reports it if that lasts. It may be that of a dead node.
func (a *answers) shared(id string, s source, now time.Time) {
	a.report(id, a.m.timing.unanswered, now, problem.New(problem.AnswersShared, events.Problem{
		Subject: s.recipients[0], Cause: problem.Facts(s.recipients[1:]),
		Text:   fmt.Sprintf("The buttons in the messages to %s work only sometimes, because their app has a second connection", strings.Join(s.recipients, ", ")),
		Remedy: "Give each cluster and each other program an app of its own. If a node or its network has failed, wait until Slack drops the old connection",
	}))
}

// report reports the problem of a source, once the source hasn't worked for some time.
func (a *answers) report(id string, after time.Duration, now time.Time, p events.Problem) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.failing[id].IsZero() {
		a.failing[id] = now
	}
	p.Since = a.failing[id]
	if now.Sub(p.Since) < after {
		return
	}
	if a.reported[id] == "" {
		a.m.log.Warn().Msg(p.Text)
	}
	a.reported[id] = "answers " + strings.ToLower(p.Subject)
	if a.m.problems != nil {
		a.m.problems.Report(a.reported[id], p)
	}
}

// works records that a source can be read, or needn't be read any more.
func (a *answers) works(id string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if reported := a.reported[id]; reported != "" && a.m.problems != nil {
		a.m.problems.Resolve(reported)
	}
	delete(a.failing, id)
	delete(a.reported, id)
}

// noButtons returns a problem if a recipient's settings ask for buttons, and there is no cluster key that proves who has pressed them.
func (c *channelSender) noButtons(recipient string, way route) (p events.Problem, found bool) {
	if c.m.ring() != nil || way.program != "" {
		return p, false
	}
	if r := channels.NewReader(way.channel, recipient, channels.Settings(way.settings)); r == nil || r.SMS && way.settings.Values["answers"] == "" {
		return p, false
	}
	return problem.New(problem.ButtonsMissing, events.Problem{
		Subject: recipient,
		Text:    fmt.Sprintf("Messages to %s have no button that acknowledges an outage, because there is no cluster key", recipient),
		Remedy:  "Create one with `dmonitor keygen`, and copy the file to every node; or remove answers from alert.d/" + recipient,
	}), true
}
