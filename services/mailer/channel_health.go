package mailer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

const (
	// channelReportAfter is how long a failure that may pass by itself isn't reported.
	channelReportAfter = 2 * time.Minute
	// channelForgetAfter is how long a failure is reported without another attempt: then nothing waits for the recipient any more.
	channelForgetAfter = 24 * time.Hour
	// channelWatch is how often the channels' problems are updated.
	channelWatch = 5 * time.Second
)

// channelState is what has gone wrong with a recipient since it was last notified.
type channelState struct {
	why         *outbox.Failure
	since, last time.Time
	next        time.Time // the service has asked not to try before
	final       bool      // no notification waits, so no attempt will find out that it works again
}

// failed records a failed attempt. A failure of the settings outweighs one that may pass by itself.
func (c *channelSender) failed(recipient string, f *outbox.Failure, now time.Time) {
	if f.Fault == outbox.BadAddress {
		return // It concerns one notification, and is recorded with it.
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.states[strings.ToLower(recipient)]
	if s == nil {
		s = &channelState{since: now, why: f}
		c.states[strings.ToLower(recipient)] = s
	}
	if f.Fault != outbox.Temporary || s.why.Fault == outbox.Temporary {
		s.why = f
	}
	s.last, s.next = now, now.Add(f.After)
	s.final = false
}

// refusedForGood records a failed attempt whose notification is given up.
func (c *channelSender) refusedForGood(recipient string, f *outbox.Failure, now time.Time) {
	c.failed(recipient, f, now)
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.states[strings.ToLower(recipient)]; s != nil {
		s.final = true
	}
}

// delivered records that a recipient was notified, by any mailer. A delivery that is stored late says nothing about a failure since.
func (c *channelSender) delivered(recipient string, at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.states[strings.ToLower(recipient)]; s != nil && s.last.Sub(at) > told.Skew {
		return
	}
	delete(c.states, strings.ToLower(recipient))
	delete(c.refused, strings.ToLower(recipient))
}

// pause returns for how long the recipient's service has asked not to be called.
func (c *channelSender) pause(recipient string, now time.Time) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.states[strings.ToLower(recipient)]; s != nil {
		return s.next.Sub(now)
	}
	return 0
}

// watch reports until ctx ends which recipients can't be notified. It also finds that out before there is anything to send.
func (c *channelSender) watch(ctx context.Context) {
	reported := map[string]events.Problem{}
	chats := oncall.FailingChats{}
	tick := proc.NewTicker(channelWatch)
	defer tick.Stop()
	for {
		c.logs.refresh(ctx)
		found := c.problems(c.m.now())
		if catalog := c.m.catalog.Load(); catalog != nil {
			chats.SpareHeartbeat(found, *catalog, func(chat string) bool { return c.m.operatorKnows(ctx, *catalog, chat) }, c.m.now())
		}
		for key, p := range found {
			if reported[key] != p {
				if _, known := reported[key]; !known {
					c.m.log.Warn().Msgf("%s. %s", p.Text, p.Remedy)
				}
				if c.m.problems != nil {
					c.m.problems.Report(key, p)
				}
			}
		}
		for key := range reported {
			if _, still := found[key]; !still && c.m.problems != nil {
				c.m.problems.Resolve(key)
			}
		}
		reported = maps.Clone(found)
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// problems returns what keeps recipients from being notified by this node, by key.
func (c *channelSender) problems(now time.Time) map[string]events.Problem {
	out := c.mentions.problems()
	for _, r := range c.m.recipients() {
		if !isChannel(r) {
			continue
		}
		way, err := c.route(r)
		if p, ok := c.problem(r, way, err, now); ok {
			if p.Urgent {
				p.Recipient = r
			}
			out[problemKey(r)] = p
		}
		if err == nil && way.leftOut != nil {
			out["setting "+strings.ToLower(r)] = way.settingLeftOut(r)
		}
	}
	return out
}

// settingLeftOut returns the problem that a recipient is notified without one of its settings.
func (r *route) settingLeftOut(recipient string) events.Problem {
	remedy := "Correct alert.d/" + recipient
	if secret, ok := errors.AsType[*named.Error](r.leftOut); ok {
		remedy = secret.Remedy()
	}
	return problem.New(problem.SettingLeftOut, events.Problem{
		Subject: recipient, Cause: r.leftOut.Error(), Remedy: remedy,
		Text: fmt.Sprintf("A setting of %s is wrong, and is left out: %v", recipient, r.leftOut),
	})
}

func problemKey(recipient string) string { return "notify " + strings.ToLower(recipient) }

// lastFailure returns what has gone wrong with a recipient lately; nil if nothing has.
func (c *channelSender) lastFailure(recipient string, now time.Time) *channelState {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.states[strings.ToLower(recipient)]
	if s == nil || now.Sub(s.last) > channelForgetAfter {
		return nil
	}
	if s.final && c.configured(recipient).Edited.After(s.last) { // Somebody has probably corrected the number.
		return nil
	}
	out := *s
	return &out
}

// problem returns what keeps a recipient from being notified. Way and err are from route.
func (c *channelSender) problem(recipient string, way route, err error, now time.Time) (p events.Problem, found bool) {
	s := c.lastFailure(recipient, now)
	if s == nil {
		s = c.refusal(strings.ToLower(recipient))
	}
	if secret, ok := errors.AsType[*named.Error](err); ok && secret.Missing {
		return cantNotify(problem.ChannelLacksSecret, recipient, secret.Name, err, secret.Remedy()), true
	}
	if errors.Is(err, errNoSteps) {
		return cantNotify(problem.PersonLacksSteps, recipient, "", err, way.remedy(recipient, err, outbox.Temporary)), true
	}
	if err != nil { // It is urgent only if a notification waits for this: another node may be able to send it.
		return problem.New(problem.ChannelUnusable, events.Problem{
			Subject: recipient, Cause: err.Error(),
			Urgent: s != nil, Text: fmt.Sprintf("This node can't notify %s: %v", recipient, err), Remedy: way.remedy(recipient, err, outbox.Temporary),
		}), true
	}
	if way.program == "" {
		if err := channels.Validate(way.channel, channels.Settings(way.settings)); err != nil {
			return cantNotify(problem.ChannelInvalid, recipient, err.Error(), err, "Correct alert.d/"+recipient), true
		}
	}
	if way.calls() {
		if p, found := c.logs.limitReached(recipient, way, now); found {
			return p, true
		}
	}
	if s == nil || s.why.Fault == outbox.Temporary && now.Sub(s.since) < channelReportAfter {
		return c.noButtons(recipient, way)
	}
	if s.final {
		p = cantNotify(problem.ChannelGivenUp, recipient, s.why.Error(), s.why,
			"Its notifications go to the fallback instead. After the repair, run: dmonitor notify --test "+recipient)
	} else {
		remedy := way.remedy(recipient, nil, s.why.Fault) // It names the program or service, which is a part of the cause.
		p = cantNotify(problem.ChannelFails, recipient, problem.Facts(s.why, remedy), s.why, remedy+"; notifications are tried again for a day")
	}
	p.Since = s.since
	return p, true
}

// cantNotify returns the problem that a recipient is out of reach.
func cantNotify(code problem.Code, recipient, cause string, why error, remedy string) events.Problem {
	return problem.New(code, events.Problem{
		Subject: recipient, Cause: cause, Urgent: true, Text: fmt.Sprintf("%s can't be notified: %v", recipient, why), Remedy: remedy,
	})
}

// remedy returns what to do if there is no route to a recipient (err), or an attempt fails.
func (r *route) remedy(recipient string, err error, f outbox.Fault) string {
	secret, lacksSecret := errors.AsType[*named.Error](err)
	switch {
	case lacksSecret:
		return secret.Remedy()
	case errors.Is(err, errNoSteps):
		return fmt.Sprintf("Write notify: into people.d/%s, or correct the name; dmonitor validate says where it is", events.PersonName(recipient))
	case errors.Is(err, events.ErrNoSettings):
		return "Give all nodes the same cluster key (dmonitor keygen), or this node its own copy of alert.d/" + recipient
	case err != nil:
		return "Install the program on this node, or correct or remove alert.d/" + recipient
	case r.program != "":
		return fmt.Sprintf("Check the program %s and alert.d/%s", r.program, recipient)
	case f == outbox.Temporary:
		return "Check that this node reaches the service of channel " + r.channel
	default:
		return "Correct alert.d/" + recipient
	}
}
