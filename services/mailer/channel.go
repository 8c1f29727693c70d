package mailer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/mention"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
	"github.com/dmonitor/dmonitor/services/mailer/program"
)

// channelTimeout is how long an attempt may take. A program has a minute, and a moment to end.
const channelTimeout = program.DefaultTimeout + 10*time.Second

// isChannel reports whether a recipient is CHANNEL/NAME, not a mail address.
func isChannel(recipient string) bool { return channelOf(recipient) != "" }

func channelOf(recipient string) string {
	channel, _ := events.ChannelOf(recipient)
	return channel
}

// channelSender notifies recipients that are no mail addresses: through the program notify_CHANNEL if there is one, else through an
// included channel.
type channelSender struct {
	m         *Mailer
	programs  *program.Programs
	settings  func(events.Recipient) (events.ChannelSettings, error)
	logs      callLogs
	texts     texts
	followUps followUps
	mentions  mentions
	resolver  *net.Resolver // says whether the name of the page is a private one; nil: nobody is asked

	mu      sync.Mutex
	states  map[string]*channelState // by recipient, in lower case: those whose last attempt failed
	refused map[string]channelState  // likewise: those whose settings their services refuse, without an attempt
}

func newChannelSender(m *Mailer, o Options) *channelSender {
	c := &channelSender{m: m, programs: program.New(o.Programs), settings: o.Settings, states: map[string]*channelState{}}
	c.logs.m, c.logs.all = m, map[string]*callCopy{}
	c.texts = texts{all: map[string]*text{}, byTurn: map[string]turnText{}}
	c.mentions = mentions{m: m, directories: map[string]*mention.Directory{}}
	c.followUps.wake = make(chan struct{}, 1)
	if c.settings == nil {
		c.settings = func(events.Recipient) (events.ChannelSettings, error) { return events.ChannelSettings{}, nil }
	}
	return c
}

// route is how this node reaches a recipient.
type route struct {
	channel  string
	program  string // its path; empty: the channel is included
	settings events.ChannelSettings
	leftOut  error // a mistake in the settings that messages do without
}

// errNoSteps is the error for person/NAME if that is neither a person with steps, nor the channel of a program.
var errNoSteps = errors.New("this person has no file in people.d, or no steps in it")

// route returns how this node reaches a recipient. After an error another node may be able to.
func (c *channelSender) route(recipient string) (r route, err error) {
	r.channel, _ = events.ChannelOf(recipient)
	if r.program, err = c.programs.Find(r.channel); err != nil {
		return r, err
	}
	if r.program == "" && r.channel == events.PersonChannel && c.configured(recipient).Sealed == "" {
		return r, errNoSteps
	}
	if r.program == "" && !slices.Contains(channels.Names(), r.channel) {
		return r, fmt.Errorf("there is no channel %q: neither an included one, nor a program %s%s in a plugin folder of this node",
			r.channel, program.Prefix, r.channel)
	}
	if r.settings, err = c.settings(c.configured(recipient)); err == nil {
		err = r.fill(c.m.secrets())
	}
	if catalog := c.m.catalog.Load(); r.program == "" && catalog != nil && len(oncall.Owners(*catalog, recipient)) > 0 {
		r.settings.Values = channels.AsStep(r.channel, r.settings.Values)
	}
	return r, err
}

// fill puts the secrets into the settings. An included channel leaves out what is wrong or lacks its secret, if it can do without.
func (r *route) fill(secrets named.Secrets) (err error) {
	if r.program != "" {
		r.settings, err = secrets.Channel(r.settings)
		return err
	}
	r.settings.Values = maps.Clone(r.settings.Values)
	for _, name := range slices.Sorted(maps.Keys(r.settings.Values)) {
		_, err := secrets.Text(r.settings.Values[name])
		if secret, ok := errors.AsType[*named.Error](err); ok && secret.Missing && channels.IsDispensable(r.channel, name) {
			delete(r.settings.Values, name)
			r.leftOut = cmp.Or(r.leftOut, fmt.Errorf("settings: %s: %w", name, err))
		}
	}
	if r.settings, err = secrets.Channel(r.settings); err != nil {
		return err
	}
	usable, mistake := channels.Usable(r.channel, channels.Settings(r.settings))
	r.settings = events.ChannelSettings(usable)
	r.leftOut = cmp.Or(r.leftOut, mistake)
	return nil
}

// configured returns the recipient's entry in the configuration.
func (c *channelSender) configured(recipient string) events.Recipient {
	if catalog := c.m.catalog.Load(); catalog != nil {
		for _, r := range catalog.Recipients {
			if events.SameRecipient(r.Address, recipient) {
				return r
			}
		}
	}
	return events.Recipient{Address: recipient}
}

// send makes one attempt to send notices to one recipient in one message.
func (c *channelSender) send(ctx context.Context, message *outbox.Send, o letter.Options, h hold) (answer delivery.Answer, f *outbox.Failure) {
	recipient := message.Items[0].Recipient
	if left := c.pause(recipient, c.m.now()); left > 0 {
		return answer, &outbox.Failure{Text: fmt.Sprintf("the service asked to wait for another %s", events.Span(left)), Waits: events.ForRecipient, After: left}
	}
	r, err := c.route(recipient)
	if errors.Is(err, errNoSteps) { // No other node knows better, so the fallback doesn't wait.
		return answer, &outbox.Failure{Fault: outbox.BadAddress, Text: err.Error()}
	}
	if err != nil {
		f := &outbox.Failure{Fault: outbox.BadSettings, Text: err.Error(), Waits: events.ForRecipient, Hint: "another node may be able to send it", NoRoute: true}
		c.failed(recipient, f, c.m.now())
		return answer, f
	}
	if r.calls() {
		return c.call(ctx, message, r, o, h)
	}
	for outage, first := range message.Thread { // A chat shows the outages of a host in one thread.
		if r.program == "" && message.Previous[outage] == "" {
			message.Previous[outage] = channels.InThread(r.channel, first)
		}
	}
	n := c.write(message, r, o)
	r = c.mentions.ofOnCall(r)
	if !h.still() {
		return answer, &outbox.Failure{Fault: outbox.Withdrawn, Text: "another mailer sends it"}
	}
	ctx, cancel := context.WithTimeout(ctx, channelTimeout)
	defer cancel()
	reference, refusal := r.send(ctx, c.programs, n)
	switch {
	case refusal == nil:
		c.delivered(recipient, c.m.now())
		if r.sendsSMS() && message.Turn {
			c.texts.sentByTurn(message.Items, reference, c.m.now())
		}
		return delivery.Answer{Text: reference}, nil
	case errors.Is(ctx.Err(), context.Canceled): // This mailer stops.
		return answer, &outbox.Failure{Fault: outbox.Withdrawn, Text: refusal.Text, Unclear: true}
	}
	return answer, c.notAccepted(recipient, refusal)
}

// write returns a message in the form for its channel.
func (c *channelSender) write(message *outbox.Send, r route, o letter.Options) events.Notification {
	if r.program != "" {
		return letter.Notify(message.Items, o, message.Previous)
	}
	settings := channels.Settings(r.settings)
	if channels.AcknowledgesAtOnce(r.channel, settings) {
		o.Earlier = o.Open
	}
	n := letter.Notify(message.Items, o, message.Previous)
	if channels.IsShort(r.channel) {
		n = letter.Short(n, message.Items, cmp.Or(c.m.catalog.Load(), &events.Catalog{}), o)
	}
	if channels.Sounds(r.channel) {
		n = forSleepers(message.Items, n)
	}
	if channels.ReadsReplies(r.channel, settings) {
		n = c.m.withCode(n)
	}
	return n
}

// notAccepted records that a service hasn't accepted a notification, and returns the failure for the outbox. After a final refusal the
// notification is given up, so the fallback doesn't wait. The recipient is reported all the same.
func (c *channelSender) notAccepted(recipient string, refusal *channels.Failure) *outbox.Failure {
	f := channelFailure(refusal)
	if refusal.Final {
		c.refusedForGood(recipient, f, c.m.now())
		return &outbox.Failure{Fault: outbox.BadAddress, Text: f.Text}
	}
	c.failed(recipient, f, c.m.now())
	return f
}

// send sends through a program or an included channel. A fault in the code of a channel is a failure like any other: it must not end
// the mailer.
func (r *route) send(ctx context.Context, programs *program.Programs, n events.Notification) (reference string, f *channels.Failure) {
	defer func() {
		if p := recover(); p != nil {
			f = &channels.Failure{Fault: channels.Temporary, Text: fmt.Sprintf("a fault in channel %s: %v; please report it", r.channel, p)}
		}
	}()
	if r.program != "" {
		return programs.Send(ctx, r.program, r.settings, n)
	}
	return channels.Send(ctx, r.channel, channels.Settings(r.settings), n)
}

// channelFaults are the faults that package channels knows.
var channelFaults = map[channels.Fault]outbox.Fault{
	channels.Temporary: outbox.Temporary, channels.Misconfigured: outbox.BadSettings, channels.Refused: outbox.BadAddress,
}

// channelFailure returns the failure of a channel. What waits for a channel always waits for the recipient: one whose service is down
// delays nobody else.
func channelFailure(f *channels.Failure) *outbox.Failure {
	out := &outbox.Failure{Fault: channelFaults[f.Fault], Text: f.Text, Waits: events.ForRecipient, After: f.After, Unclear: f.Fault == channels.Temporary}
	if out.Fault == outbox.BadSettings {
		out.Hint = "this won't pass by itself: see the recipient's file in alert.d"
	}
	return out
}
