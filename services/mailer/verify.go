package mailer

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

const (
	verifyEvery = 7 * 24 * time.Hour // between two questions whether a service accepts a recipient's settings
	refusedLook = time.Hour          // the same after a refusal, until somebody has corrected it
)

// verifier asks services now and then whether they accept the recipients' settings. So an expired token is found before an outage. One mailer
// does it for all.
type verifier struct {
	m    *Mailer
	next map[string]time.Time // by recipient and settings
}

// run competes for the lease until ctx ends, as long as there is anything to verify.
func (v *verifier) run(ctx context.Context) error {
	for sleep.For(ctx, v.m.timing.verify); ctx.Err() == nil; sleep.For(ctx, v.m.timing.verify) {
		if len(v.routes()) == 0 {
			continue
		}
		err := v.m.bus.HoldLease(ctx, events.LeaseLogins, v.m.node, v.m.timing.lease, func(ctx context.Context, _ uint64) error {
			defer v.m.channels.refuses(nil) // Another mailer finds it out again.
			v.next = map[string]time.Time{}
			for ; ctx.Err() == nil; sleep.For(ctx, v.m.timing.verify) {
				v.verify(ctx, time.Now())
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

// routes returns the recipients whose settings can be verified.
func (v *verifier) routes() map[string]route {
	out := map[string]route{}
	for _, to := range v.m.recipients() {
		if !isChannel(to) {
			continue
		}
		if way, err := v.m.channels.route(to); err == nil && way.program == "" && channels.CanVerify(way.channel, channels.Settings(way.settings)) {
			out[to] = way
		}
	}
	return out
}

// verify asks about all recipients for whom it is time.
func (v *verifier) verify(ctx context.Context, now time.Time) {
	next := map[string]time.Time{}
	refused := map[string]channelState{}
	wary := map[string]bool{} // servers that have just refused a login: some lock out an address, also for notifications, if it has many
	for to, way := range v.routes() {
		server := channels.Server(way.channel, channels.Settings(way.settings))
		id, key := to+" "+string(way.settings.Reveal()), strings.ToLower(to)
		if due := v.next[id]; now.Before(due) || wary[server] {
			next[id] = due
			if s := v.m.channels.refusal(key); s != nil {
				refused[key] = *s
			}
			continue
		}
		f := way.verify(ctx, to)
		if ctx.Err() != nil {
			return
		}
		switch {
		case f == nil:
			next[id] = now.Add(verifyEvery)
		case f.Fault == channels.Temporary: // It says nothing about the settings.
			next[id] = now.Add(max(refusedLook, f.After))
		default:
			next[id], wary[server] = now.Add(refusedLook), f.RefusedLogin()
			s := channelState{why: channelFailure(f), since: now, last: now}
			if before := v.m.channels.refusal(key); before != nil {
				s.since = before.since
			}
			refused[key] = s
		}
	}
	v.next = next
	v.m.channels.refuses(refused)
}

// verify makes one attempt. A fault in the code of a channel must not end the mailer.
func (r *route) verify(ctx context.Context, recipient string) (f *channels.Failure) {
	defer func() {
		if p := recover(); p != nil {
			f = &channels.Failure{Text: fmt.Sprintf("a fault in channel %s: %v; please report it", r.channel, p)}
		}
	}()
	return channels.Verify(ctx, r.channel, recipient, channels.Settings(r.settings))
}

// refuses stores which recipients' settings are refused by their services, in lower case.
func (c *channelSender) refuses(all map[string]channelState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refused = all
}

// refusal returns why a service refuses a recipient's settings; nil if it doesn't, as far as this mailer knows.
func (c *channelSender) refusal(key string) *channelState {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s, ok := c.refused[key]; ok {
		return &s
	}
	return nil
}
