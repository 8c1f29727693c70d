package mailer

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/effects"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// reaches reports whether this node has what it needs to try an address.
func (d *drills) reaches(address string) bool {
	if !isChannel(address) {
		return d.m.mailRoute().err == nil
	}
	_, err := d.m.channels.route(address)
	return err == nil
}

// needsEnd reports whether a message to an address may stay open. A mail, an SMS and a call don't. Anything else may be an incident manager.
func (d *drills) needsEnd(address string) bool {
	if !isChannel(address) {
		return false
	}
	way, err := d.m.channels.route(address)
	return err == nil && !way.calls() && !way.sendsSMS()
}

// spares reports whether an address calls a phone that has an outage which nobody has acknowledged. The line stays free for that.
func (d *drills) spares(address string) (needed bool) {
	if channelOf(address) != phone.Channel {
		return false
	}
	recipients, _ := d.m.samePhone(address)
	d.m.ask(func(s *outbox.State, now time.Time) {
		needed = slices.ContainsFunc(recipients, func(to string) bool { return s.Unacknowledged(to, now.Add(-phone.RepliesFor)) })
	})
	return needed
}

// sendStep sends a step that this mailer has claimed, and stores the result.
func (d *drills) sendStep(ctx context.Context, of drill.Drill, s drill.Step) {
	sending, cancel := within(ctx, drill.SendWithin)
	defer cancel()
	result := d.attempt(sending, of, s.To)
	switch {
	case result.State != drill.Failed:
	case ctx.Err() != nil:
		result = drill.Result{State: drill.Waiting}
	case sending.Err() != nil:
		result = drill.Result{State: drill.Failed, Detail: "gave up after " + events.Span(drill.SendWithin) + ": " + result.Detail}
	}
	done := d.now()
	d.record(ctx, of.Person, func(r drill.Record) drill.Record { return r.Report(of.ID, s, result, done) })
	d.m.log.Info().Msgf("the drill of %s, started by %s: %s is %s", of.Person, of.By, s.To, result.State)
}

// attempt makes one attempt, in the same way as for an outage.
func (d *drills) attempt(ctx context.Context, of drill.Drill, to string) drill.Result {
	catalog := d.catalog()
	about := letter.Drill{
		Drill: of, Step: slices.IndexFunc(of.Steps, func(s drill.Step) bool { return s.To == to }), Node: d.m.node,
		Zone:  effects.Zone(&catalog, of.Person),
		Token: d.m.ring().AnswerToken(key.Answer{Recipient: to, Outage: of.ID, Expires: of.Began.Add(key.AnswerLife)}),
	}
	if !isChannel(to) {
		if f, remedy := d.m.sendTestMail(ctx, letter.WriteDrill(about, d.m.forReader(d.m.letterOptions(), to))); f != nil {
			return failedStep(f, remedy)
		}
		return drill.Result{State: drill.Sent}
	}
	way, f, remedy := d.m.channels.testRoute(to)
	if f != nil {
		return failedStep(f, remedy)
	}
	if way.calls() {
		return d.call(ctx, of.ID, to, way)
	}
	n := letter.NotifyDrill(about, d.m.letterOptions())
	if way.program == "" && channels.ReadsReplies(way.channel, channels.Settings(way.settings)) {
		n = d.m.withCode(n)
	}
	way = d.m.channels.mentions.of(way, catalog, events.PersonRecipient(of.Person)) // Her drill must not wake whoever is on call.
	reference, refusal := way.send(ctx, d.m.channels.programs, n)
	if refusal != nil {
		f = channelFailure(refusal)
		return failedStep(f, way.remedy(to, nil, f.Fault))
	}
	d.m.channels.delivered(to, d.m.now())
	return drill.Result{State: drill.Sent, Reference: reference}
}

// call rings once, and says when the next try is due. It counts as a test, so it can't use up the calls for outages.
func (d *drills) call(ctx context.Context, id, to string, way route) drill.Result {
	outcome, f := d.m.channels.ring(ctx, to, way, phone.Need{Test: true, Drill: id}, hold{still: func() bool { return true }})
	settings := channels.Settings(way.settings)
	tries := min(channels.Tries(settings), channels.PerHour(settings)/2) // as for an outage
	again := d.m.timing.phone.Again
	switch {
	case f == nil && !takesAnswers(to, settings):
		return drill.Result{State: drill.Sent, Detail: outcome.Text}
	case f == nil: // It may be her mailbox, which gets the time to hang up.
		return drill.Result{State: drill.Sent, Detail: outcome.Text, Tries: tries, Pause: phone.Talk + again}
	case f.InVain != phone.NotInVain:
		return drill.Result{State: drill.Missed, Detail: f.Text, Tries: tries, Pause: again}
	case f.Busy:
		return drill.Result{State: drill.Waiting, Detail: f.Text, Refused: true, Pause: again}
	case f.Yielded: // The phone may have rung.
		return drill.Result{State: drill.Waiting, Detail: f.Text, Pause: again}
	default:
		return failedStep(f, way.testCallRemedy(to, f))
	}
}

// takesAnswers reports whether a call can be acknowledged. If not, it is enough that somebody answers it.
func takesAnswers(to string, s channels.Settings) bool {
	p, f := channels.NewPhone(to, s)
	if f != nil {
		return false
	}
	defer p.Close()
	return p.Answers() != "no"
}

func failedStep(f *outbox.Failure, remedy string) drill.Result {
	return drill.Result{State: drill.Failed, Detail: strings.TrimSuffix(f.Text, ".") + ". " + remedy, Refused: !f.Unclear}
}

// sendEnd tells a service that a drill is over. After a failure, a mailer tries again when the claim has run out.
func (d *drills) sendEnd(ctx context.Context, latest drill.Drill, open drill.Incident) {
	sending, cancel := within(ctx, drill.SendWithin)
	defer cancel()
	way, f, _ := d.m.channels.testRoute(open.To)
	if f == nil {
		if _, refusal := way.send(sending, d.m.channels.programs, letter.NotifyDrillOver(open, latest, d.m.letterOptions())); refusal != nil {
			f = channelFailure(refusal)
		}
	}
	if f != nil {
		d.m.log.Warn().Msgf("can't notify %s that the drill of %s is over; trying again: %s", open.To, latest.Person, f.Text)
		return
	}
	d.record(ctx, latest.Person, func(r drill.Record) drill.Record { return r.Closed(open) })
}
