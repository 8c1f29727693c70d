package mailer

import (
	"cmp"
	"context"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// calls reports whether the route is the included channel that calls.
func (r *route) calls() bool { return r.program == "" && r.channel == phone.Channel }

// forSleepers returns a notification for a channel that wakes people. There, an acknowledgement counts also if it ends by itself.
func forSleepers(items []letter.Item, n events.Notification) events.Notification {
	n.Subjects = slices.Clone(n.Subjects)
	for i, s := range n.Subjects {
		n.Subjects[i].Acknowledged = slices.ContainsFunc(items, func(i letter.Item) bool { return i.Outage.Outage == s.Outage && i.Acknowledged != nil })
	}
	return n
}

// ringsFor returns what in a notification is a reason to wake somebody.
func ringsFor(items []letter.Item, n events.Notification) (all []phone.Outage) {
	for _, s := range forSleepers(items, n).Subjects {
		if s.Ends || s.Acknowledged {
			continue
		}
		o := phone.Outage{ID: s.Outage, Since: s.Since}
		i := slices.IndexFunc(items, func(i letter.Item) bool { return i.Outage.Outage == s.Outage })
		if items[0].Trouble != nil {
			o.Title = s.Title
		} else if i < 0 || items[i].Bulletin != nil {
			continue
		} else {
			o.Check = items[i].Outage.Check
			if items[i].Outage.Alert != nil {
				o.Title = items[i].Outage.Alert.Title
			}
		}
		for _, i := range items {
			if i.Outage.Outage == s.Outage && i.Remark != nil {
				o.Again = moment.Later(o.Again, i.Remark.Time)
			}
		}
		if s.Where != nil {
			o.Where = spokenWhere(s.Where.Text)
		}
		if s.State != "DOWN" {
			o.State = strings.ToLower(s.State)
		}
		all = append(all, o)
	}
	return all
}

// spokenWhere returns as much as a call says about where a check breaks: the whole text, its first sentence, or nothing.
func spokenWhere(text string) string {
	if len(text) <= phone.MostWhere {
		return text
	}
	if first, _, _ := strings.Cut(text, ". "); len(first) < phone.MostWhere {
		return first + "."
	}
	return ""
}

// call is send for a phone.
func (c *channelSender) call(ctx context.Context, message *outbox.Send, r route, o letter.Options, h hold) (delivery.Answer, *outbox.Failure) {
	o.Answer = nil // A call has a token of its own.
	need := phone.Need{Outages: ringsFor(message.Items, letter.Notify(message.Items, o, nil))}
	if len(need.Outages) == 0 {
		return delivery.AnswerNoCall(), nil
	}
	recipient := message.Items[0].Recipient
	if first := slices.MinFunc(message.Items, func(a, b letter.Item) int { return a.Again - b.Again }); first.Again > 0 {
		need = need.Repeats(first.Again, cmp.Or(first.Due, first.Created))
	}
	may := c.m.mayAnswer(recipient)
	mayAnswer := slices.ContainsFunc(message.Items, func(i letter.Item) bool { return may(&i.Outage) })
	need.Provable = mayAnswer && c.m.ring() != nil && !message.Turn && message.Items[0].Trouble == nil
	return c.ring(ctx, recipient, r, need, h)
}

// ring makes a phone ring, and waits until it is known whether that has reached somebody. A call whose last try is missed, or that is
// beyond the limit, is given up: then the fallback is notified at once, and nothing rings later.
func (c *channelSender) ring(ctx context.Context, recipient string, r route, need phone.Need, h hold) (delivery.Answer, *outbox.Failure) {
	a := attempt{m: c.m, recipient: recipient, need: need, hold: h, log: c.logs.open(recipient, h.progress != nil)}
	refusal := a.prepare(ctx, channels.Settings(r.settings))
	if refusal == nil {
		defer a.phone.Close()
		refusal = a.run(ctx)
	}
	switch {
	case refusal == errWithdrawn, refusal != nil && ctx.Err() != nil:
		return delivery.Answer{}, &outbox.Failure{Fault: outbox.Withdrawn, Text: refusal.Text}
	case refusal == errBusy, refusal == errYielded:
		return delivery.Answer{}, &outbox.Failure{Text: refusal.Text, Waits: events.ForRecipient, Busy: refusal == errBusy, Yielded: refusal == errYielded}
	case refusal != nil && need.Test: // No notification waits, so it is no problem of this node.
		return delivery.Answer{}, channelFailure(refusal)
	case refusal != nil:
		f := c.notAccepted(recipient, refusal)
		f.Unclear = false // The next attempt finds out whether the call was placed.
		return delivery.Answer{}, f
	}
	outcome := delivery.AnswerOfCall(&a.step, &a.need)
	if a.step.Action == phone.Refuse {
		c.m.metrics.callsRefused.Inc()
	} else {
		c.delivered(recipient, c.m.now()) // The settings work.
	}
	if a.step.Action != phone.Done {
		return delivery.Answer{}, &outbox.Failure{Fault: outbox.BadAddress, Text: outcome.Text, InVain: a.step.InVain(&a.need)}
	}
	return outcome, nil
}

// keyPage returns the address of the page if Twilio can send a key there; otherwise nothing.
func (c *channelSender) keyPage(ctx context.Context, answers string) string {
	page := c.m.letterOptions().Page
	switch {
	case answers == "key" && c.m.ring() != nil:
		return page
	case answers != "" || c.m.ring() == nil || !phone.IsPublic(page, nil):
		return ""
	}
	var has []netip.Addr
	if u, err := url.Parse(page); err == nil && c.resolver != nil {
		ctx, cancel := context.WithTimeout(ctx, c.m.timing.Courtesy)
		defer cancel()
		has, _ = c.resolver.LookupNetIP(ctx, "ip", u.Hostname()) // Without an answer the name decides.
	}
	if !phone.IsPublic(page, has) {
		return ""
	}
	return page
}
