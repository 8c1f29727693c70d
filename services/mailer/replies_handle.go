package mailer

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

const (
	bySMS = "replied by SMS"
	// respondWithin is how old a reply may be that gets a response. Later, a response would only confuse.
	respondWithin = 15 * time.Minute
)

// reply is an SMS from a phone, with what we have sent to that phone.
type reply struct {
	channels.Answer
	m *Mailer

	recipients []string        // all that have its number, sorted
	reading    []string        // those of them that can be answered by SMS
	messages   []phone.Message // before the reply, oldest first
	answered   *phone.Message  // the last call that was answered before it; nil: none
	drills     drill.Traces    // what drills have sent to it before the reply
}

// response is an SMS with which we answer a reply. It is sent only if one of its messages isn't used up.
type response struct {
	text     string
	messages []phone.Message
}

// handleReply acknowledges what an SMS from the number of these recipients asks for, and returns our response; empty: there is none.
func (a *answers) handleReply(ctx context.Context, recipients []string, got channels.Answer) (string, error) {
	codes, ok := phone.ReadReply(got.Token)
	r := &reply{Answer: got, m: a.m}
	r.recipients, r.reading = a.m.samePhone(recipients[0])
	if !ok && len(codes) == 0 || len(r.reading) == 0 {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, a.m.timing.call)
	defer cancel()
	record := store.Replies(a.m.bus, r.recipients[0])
	replies, seq, err := record.Get(ctx)
	if err != nil || replies.Has(got.ID) {
		return "", err
	}
	out, err := r.carryOut(ctx, codes)
	if err != nil {
		return "", err
	}
	if a.m.now().Sub(got.Time) > respondWithin {
		out = response{}
	}
	replies, respond := replies.With(got.ID, out.messages, a.m.now())
	if err := record.Put(ctx, replies, seq); err != nil || !respond {
		return "", err
	}
	return out.text, nil
}

// carryOut acknowledges the outages of some codes; without any, what an OK means.
func (r *reply) carryOut(ctx context.Context, codes []string) (response, error) {
	if err := r.m.bus.Majority(ctx); err != nil { // Otherwise a copy that is behind would make a right code look wrong.
		return response{}, err
	}
	if err := r.findMessages(ctx); err != nil {
		return response{}, err
	}
	if err := r.findDrills(ctx); err != nil {
		return response{}, err
	}
	if len(codes) == 0 {
		return r.ok(ctx)
	}
	var done []events.Bundled
	for _, to := range r.reading {
		some, err := r.m.acknowledgeCodes(ctx, to, codes, r.messages, r.Time)
		if err != nil {
			return response{}, err
		}
		r.noteAnswer(ctx, to, some)
		done = append(done, some...)
	}
	aboutDrill, err := r.drillByCode(ctx, codes)
	if len(done) == 0 {
		return aboutDrill, err
	}
	return r.confirm(done), err
}

// samePhone returns the recipients that have the same number as one of them, sorted, and those of them that can be answered by SMS.
func (m *Mailer) samePhone(one string) (all, reading []string) {
	own, err := m.channels.route(one)
	if err != nil {
		return nil, nil
	}
	for _, to := range slices.Sorted(slices.Values(m.recipients())) {
		if !trait.OfRecipient(to).Phone {
			continue
		}
		way, err := m.channels.route(to)
		if err != nil || way.program != "" || !channels.SamePhone(channels.Settings(own.settings), channels.Settings(way.settings)) {
			continue
		}
		all = append(all, to)
		if channels.ReadsReplies(way.channel, channels.Settings(way.settings)) {
			reading = append(reading, to)
		}
	}
	return all, reading
}

// findMessages finds what the phone got before the reply. A call that takes no replies doesn't count: its voice hasn't asked for one.
func (r *reply) findMessages(ctx context.Context) error {
	logs := map[string]phone.Log{}
	for _, to := range r.reading {
		if channelOf(to) != phone.Channel {
			continue
		}
		log, _, err := store.Calls(r.m.bus, to).Get(ctx)
		if err != nil {
			return err
		}
		logs[to] = log
	}
	complete := false
	r.m.ask(func(s *outbox.State, now time.Time) {
		complete = s.CaughtUp()
		for _, to := range r.recipients {
			if channelOf(to) != phone.Channel || slices.Contains(r.reading, to) {
				r.messages = append(r.messages, s.Messages(to, now)...)
				r.addCalls(s, to, logs[to], now)
			}
		}
	})
	if !complete {
		return errors.New("the earlier notifications are not read yet")
	}
	r.messages = phone.Before(r.messages, r.answered, r.Time)
	return nil
}

// addCalls adds what a recipient's log says. It has a call long before that has a delivery.
func (r *reply) addCalls(s *outbox.State, to string, log phone.Log, now time.Time) {
	messageOf := func(c *phone.Call) phone.Message {
		m := phone.Message{Recipient: to, Time: c.Dialed}
		for _, o := range c.Bundle(c.Named).Outages {
			m.Outages = append(m.Outages, s.Mention(o, now))
		}
		return m
	}
	if c := log.Heard(r.Time); c != nil && (r.answered == nil || c.Dialed.After(r.answered.Time)) {
		r.answered = new(messageOf(c))
	}
	for _, c := range log.InDoubt(r.Time) {
		m := messageOf(&c)
		m.RangOut = c.RangOut()
		m.JustAfter = !m.RangOut
		r.messages = append(r.messages, m)
	}
}

// ok acknowledges the message that an OK means. If that is in doubt, the response asks.
func (r *reply) ok(ctx context.Context) (response, error) {
	meant := phone.Meant(r.messages, r.answered, r.Time)
	switch r.drills.MeaningOfOK(r.messages, meant, r.Time) {
	case drill.TheDrill:
		return r.acknowledgeDrill(ctx, r.drills.Credited(r.reading))
	case drill.InDoubt:
		return r.askOutageOrDrill(ctx, meant)
	case drill.NotTheDrill:
	}
	if doubt := phone.Doubt(r.messages, meant, r.Time); doubt != "" {
		return r.ask(ctx, meant, doubt)
	}
	if len(meant) == 0 {
		meant = phone.MeantInSeries(r.messages, r.Time)
	}
	if len(meant) == 0 || !slices.Contains(r.reading, meant[0].Recipient) {
		return response{}, nil
	}
	m := meant[0]
	answer := bus.Answer{By: r.m.reader(m.Recipient), Because: bySMS, Code: remarkcode.SMS, Time: r.Time, May: r.m.mayAnswer(m.Recipient)}
	if channelOf(m.Recipient) == phone.Channel {
		answer.Time = m.Time // She knows only what the voice has said, and not what was undone since.
	}
	all, err := store.NewPhoneAnswers(r.m.bus).Answer(ctx, m.Bundle(), answer)
	if err != nil && !errors.Is(err, bus.ErrMayNot) {
		return response{}, err
	}
	done := acknowledgedSince(all, r.Time)
	r.noteAnswer(ctx, m.Recipient, done)
	return r.confirm(done), nil
}

// noteAnswer stores that she has answered through a recipient, if the reply has acknowledged any outages.
func (r *reply) noteAnswer(ctx context.Context, recipient string, acknowledged []events.Bundled) {
	if len(acknowledged) > 0 {
		r.m.drills.noteAnswer(ctx, recipient, drill.BySMS, r.Time)
	}
}

// ask returns the response that has the codes of some messages. It is sent once after each new message.
func (r *reply) ask(ctx context.Context, meant []phone.Message, doubt string) (response, error) {
	choices, err := r.choices(ctx, meant)
	if err != nil || len(choices) == 0 {
		return response{}, err
	}
	return response{phone.Question(choices, doubt), meant[:1]}, nil
}

// choices returns the codes of some messages, and stores the bundles that these need.
func (r *reply) choices(ctx context.Context, meant []phone.Message) (choices []phone.Choice, err error) {
	for _, m := range meant {
		if len(choices) == phone.MostChoices || !slices.Contains(r.reading, m.Recipient) {
			continue
		}
		if !r.m.mayAnswerAny(m.Recipient, m.Bundle()) {
			continue
		}
		if bundle := m.Bundle(); len(bundle.Outages) > 1 {
			if err := r.m.bus.Bundles().Put(ctx, bundle); err != nil {
				return nil, err
			}
		}
		choices = append(choices, phone.Choice{Code: r.code(&m), Name: phone.Name(m.Open(r.Time))})
	}
	return choices, nil
}

// code returns the code that acknowledges all outages of a message.
func (r *reply) code(m *phone.Message) string {
	bundle := m.Bundle()
	if len(bundle.Outages) == 1 {
		return r.m.code(key.Answer{Recipient: m.Recipient, Outage: bundle.Outages[0].Outage})
	}
	return r.m.code(key.Answer{Recipient: m.Recipient, Outage: bundle.Name(), Bundle: true})
}

// confirm returns the response to a reply that has acknowledged these outages.
func (r *reply) confirm(outages []events.Bundled) response {
	if len(outages) == 0 {
		return response{}
	}
	r.m.log.Info().Msgf("%s %s: %s acknowledged", r.m.reader(r.reading[0]), bySMS, events.Count(len(outages), "outage"))
	return response{phone.Confirmation(outages), r.messages}
}
