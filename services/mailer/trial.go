package mailer

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

const (
	trialsAtOnce = 4           // test notifications that this mailer sends at the same time
	trialPause   = time.Minute // between two test notifications to one recipient
	trialTimeout = time.Minute // for one test notification
	maxTrials    = 8           // requests under way, and as many that wait

	trialBusWait = 3 * time.Second // for a new recipient to arrive, or for a record to be stored
)

// trials sends the test notifications that people ask for. They don't go through the queue and leave no delivery, so nobody mistakes one for
// the notification of an outage.
type trials struct {
	m    *Mailer
	free chan struct{}

	mu   sync.Mutex
	last map[string]time.Time // by recipient, in lower case: when a test notification was sent, or began to be
}

func newTrials(m *Mailer) *trials {
	return &trials{m: m, free: make(chan struct{}, trialsAtOnce), last: map[string]time.Time{}}
}

// run answers requests until ctx ends.
func (t *trials) run(ctx context.Context) error {
	requests := make(chan func(), maxTrials)
	sub, err := t.m.bus.AnswerTrials(func(about events.Trial, answer func(events.TrialResult)) {
		if len(about.Nodes) > 0 && !slices.Contains(about.Nodes, t.m.node) {
			return
		}
		select {
		case requests <- func() { t.answer(ctx, about, answer) }:
		default:
			t.m.log.Warn().Msgf("too many requests for test notifications; that of %s is dropped", about.By)
		}
	})
	if err != nil {
		return err
	}
	defer sub.Stop()
	var running errgroup.Group
	running.SetLimit(maxTrials)
	for {
		select {
		case <-ctx.Done():
			return running.Wait()
		case request := <-requests:
			running.Go(func() error { request(); return nil })
		}
	}
}

// answer sends a test notification to each recipient, and answers with the results as they come.
func (t *trials) answer(ctx context.Context, about events.Trial, answer func(events.TrialResult)) {
	ctx, cancel := within(ctx, bus.TrialLimit)
	defer cancel()
	t.m.log.Info().Msgf("%s asked for test notifications to %s", about.By, events.Count(len(about.Recipients), "recipient"))
	var mu sync.Mutex
	left := len(about.Recipients)
	answer(events.TrialResult{Node: t.m.node, Left: left})
	known := t.awaitRecipients(ctx, about.Recipients)
	delivered := false
	var sending sync.WaitGroup
	for _, to := range about.Recipients {
		sending.Go(func() {
			r := events.TrialResult{Node: t.m.node, Recipient: to}
			if isAmong(known, to) {
				t.try(ctx, &r, about.By)
			} else {
				r.Failure, r.Remedy = "this node doesn't know the recipient yet", "Try again in a moment"
			}
			mu.Lock()
			defer mu.Unlock()
			delivered = delivered || r.Failure == ""
			left--
			r.Left = left
			answer(r)
		})
	}
	sending.Wait()
	if delivered {
		t.endWelcome(ctx)
	}
}

func isAmong(recipients []string, one string) bool {
	return slices.ContainsFunc(recipients, func(r string) bool { return events.SameRecipient(r, one) })
}

// awaitRecipients returns all recipients. The test for a new one may overtake its file, so it waits a moment for those that it lacks.
func (t *trials) awaitRecipients(ctx context.Context, wanted []string) []string {
	ctx, cancel := context.WithTimeout(ctx, trialBusWait)
	defer cancel()
	for {
		known := t.m.recipients()
		if !slices.ContainsFunc(wanted, func(to string) bool { return !isAmong(known, to) }) {
			return known
		}
		if !sleep.For(ctx, trialBusWait/30) {
			return known
		}
	}
}

// endWelcome stores that a test was delivered, which ends the first steps on the web page.
func (t *trials) endWelcome(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, trialBusWait)
	defer cancel()
	if err := store.NewWelcome(t.m.bus).End(ctx); err != nil {
		t.m.log.Debug().Err(err).Msg("the web page may ask for another test notification")
	}
}

// try sends one test notification, unless the recipient got one just now, and fills in the result.
func (t *trials) try(ctx context.Context, r *events.TrialResult, by string) {
	select {
	case t.free <- struct{}{}:
		defer func() { <-t.free }()
	case <-ctx.Done():
		r.Failure, r.Remedy = "not tried: the others took too long", "Name this recipient alone"
		return
	}
	if wait := t.begin(r.Recipient, time.Now()); wait > 0 {
		r.TooSoon = true
		r.Failure = fmt.Sprintf("not tried: this node sends a recipient one test in %s", events.Span(trialPause))
		r.Remedy = fmt.Sprintf("Try again in %s", events.Span(wait))
		return
	}
	ctx, cancel := within(ctx, trialTimeout)
	defer cancel()
	start := time.Now()
	f, remedy := t.send(ctx, r.Recipient, by)
	r.Elapsed = events.Millis(time.Since(start))
	if f != nil {
		if ctx.Err() != nil {
			f.Text = "gave up after " + events.Span(r.Elapsed.Duration())
		}
		r.Failure, r.Remedy = f.Text, remedy
		t.forget(r.Recipient) // Nobody was disturbed, and whoever repairs it wants to try again.
	}
}

// begin records that a recipient gets a test notification now. If it got one just now, begin returns how long to wait.
func (t *trials) begin(recipient string, now time.Time) (wait time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.last, func(_ string, at time.Time) bool { return now.Sub(at) >= trialPause })
	key := strings.ToLower(recipient)
	if at, ok := t.last[key]; ok {
		return max(trialPause-now.Sub(at), time.Second)
	}
	t.last[key] = now
	return 0
}

func (t *trials) forget(recipient string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.last, strings.ToLower(recipient))
}

// send makes one attempt, in the same way as for a real notification. If that fails, it also returns what to do.
func (t *trials) send(ctx context.Context, recipient, by string) (f *outbox.Failure, remedy string) {
	about := letter.Trial{ID: strings.ToLower(rand.Text()), Recipient: recipient, Node: t.m.node, By: by}
	o := t.m.letterOptions()
	if !isChannel(recipient) {
		return t.m.sendTestMail(ctx, letter.WriteTrial(about, t.m.forReader(o, recipient)))
	}
	c := t.m.channels
	way, f, remedy := c.testRoute(recipient)
	if f != nil {
		return f, remedy
	}
	if way.calls() {
		return t.call(ctx, recipient, way)
	}
	way = c.mentions.ofOnCall(way)
	_, refusal := way.send(ctx, c.programs, letter.NotifyTrial(about, o))
	if refusal == nil {
		c.delivered(recipient, c.m.now())
		return nil, ""
	}
	f = channelFailure(refusal) // It isn't reported as a problem of this node: no notification waits.
	return f, way.remedy(recipient, nil, f.Fault)
}

func (t *trials) call(ctx context.Context, recipient string, way route) (f *outbox.Failure, remedy string) {
	_, f = t.m.channels.ring(ctx, recipient, way, phone.Need{Test: true}, hold{still: func() bool { return true }})
	if f == nil {
		return nil, ""
	}
	return f, way.testCallRemedy(recipient, f)
}

// testRoute returns the route for a test or a drill. If nothing can be sent now, it returns why, and what to do.
func (c *channelSender) testRoute(recipient string) (way route, f *outbox.Failure, remedy string) {
	if left := c.pause(recipient, time.Now()); left > 0 {
		return way, &outbox.Failure{Text: "the service asked to wait"}, "Try again in " + events.Span(left)
	}
	way, err := c.route(recipient)
	if err != nil {
		return way, &outbox.Failure{Text: err.Error()}, way.remedy(recipient, err, outbox.Temporary)
	}
	return way, nil, ""
}

// testCallRemedy returns what to do after the call of a test or a drill has failed.
func (r *route) testCallRemedy(recipient string, f *outbox.Failure) string {
	if f.Yielded {
		return "Try again when the outage is acknowledged"
	}
	if f.Fault == outbox.BadAddress || f.Fault == outbox.Withdrawn || f.Busy {
		return "Try again later, and answer the call; if the phone didn't ring, check to in alert.d/" + recipient
	}
	return r.remedy(recipient, nil, f.Fault)
}

// sendTestMail makes one attempt to send the mail of a test or a drill.
func (m *Mailer) sendTestMail(ctx context.Context, l letter.Letter) (f *outbox.Failure, remedy string) {
	way := m.mailRoute() // The recipient is known, and so is the configuration.
	if f, remedy := way.obstacle(true); f != nil {
		return f, remedy
	}
	mail, err := smtp.Encode(l)
	if err != nil {
		return &outbox.Failure{Text: err.Error()}, way.words("Correct DMONITOR_MAIL_FROM, or the recipient")
	}
	_, refusal := way.client.Send(ctx, mail)
	if refusal == nil {
		return nil, ""
	}
	if f = mailFailure(refusal); f.Fault == outbox.BadAddress {
		return f, m.badAddress(l.To)
	}
	return f, way.words(refusal.Remedy())
}

// within cancels a context after some time. Unlike a deadline, that doesn't count as a failure of the mail server, which may take longer
// for a real mail.
func within(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(d, cancel)
	return ctx, func() { timer.Stop(); cancel() }
}
