package mailer

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/internal/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/letter"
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
		if i := slices.IndexFunc(items, func(i letter.Item) bool { return i.Outage.Outage == s.Outage }); items[0].Trouble != nil {
			o.Title = s.Title
		} else if i < 0 || items[i].Bulletin != nil {
			continue
		} else if o.Check = items[i].Outage.Check; items[i].Outage.Alert != nil {
			o.Title = items[i].Outage.Alert.Title
		}
		for _, i := range items {
			if i.Outage.Outage == s.Outage && i.Remark != nil {
				o.Again = moment.Later(o.Again, i.Remark.Time)
			}
		}
		if s.Where != nil && len(s.Where.Text) <= phone.MostWhere {
			o.Where = s.Where.Text
		}
		if s.State != "DOWN" {
			o.State = strings.ToLower(s.State)
		}
		all = append(all, o)
	}
	return all
}

// call is send for a phone.
func (c *channelSender) call(ctx context.Context, message *outbox.Send, r route, o letter.Options, h hold) (string, *outbox.Failure) {
	o.Answer = nil // A call has a token of its own.
	need := phone.Need{Outages: ringsFor(message.Items, letter.Notify(message.Items, o, nil))}
	if len(need.Outages) == 0 {
		return phone.NoCall, nil
	}
	return c.ring(ctx, message.Items[0].Recipient, r, need, h)
}

// ring makes a phone ring, and waits until somebody answers or the call ends. A call that is missed, or beyond the limit, is given up: then
// the fallback is notified at once, and nothing rings later.
func (c *channelSender) ring(ctx context.Context, recipient string, r route, need phone.Need, h hold) (string, *outbox.Failure) {
	a := attempt{m: c.m, recipient: recipient, need: need, hold: h, log: c.logs.open(recipient, h.progress != nil)}
	var refusal *channels.Failure
	if a.phone, refusal = channels.NewPhone(recipient, channels.Settings(r.settings)); refusal == nil {
		defer a.phone.Close()
		a.need.Limit, a.need.Gather, a.need.Page = channels.PerHour(channels.Settings(r.settings)), c.m.timing.gather, c.keyPage(ctx, a.phone.Answers())
		refusal = a.run(ctx)
	}
	outcome := a.step.Call.Outcome(need.Outages)
	switch {
	case refusal == errWithdrawn, refusal != nil && ctx.Err() != nil:
		return "", &outbox.Failure{Fault: outbox.Withdrawn, Text: refusal.Text}
	case refusal == errBusy:
		return "", &outbox.Failure{Text: refusal.Text, Waits: events.ForRecipient}
	case refusal != nil:
		f := channelFailure(refusal)
		if f.Unclear = false; !need.Test { // The next attempt finds out whether the call was placed.
			c.failed(recipient, f, time.Now())
		}
		return "", f
	case a.step.Action == phone.Refuse:
		c.m.metrics.callsRefused.Inc()
		return "", &outbox.Failure{Fault: outbox.BadAddress, Text: fmt.Sprintf("no call: the limit of %s in an hour is reached", events.Count(a.need.Limit, "call"))}
	}
	c.delivered(recipient, time.Now()) // The settings work.
	if a.step.Call.Status.Missed() {
		return "", &outbox.Failure{Fault: outbox.BadAddress, Text: outcome}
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

// Why an attempt ends without a call, although nothing is wrong.
var (
	errWithdrawn = &channels.Failure{Text: "this mailer no longer waits for the call"}
	errBusy      = &channels.Failure{Text: "another call to this phone is under way"}
)

// attempt takes the steps of a call for one notification.
type attempt struct {
	m         *Mailer
	recipient string
	need      phone.Need
	hold      hold
	phone     channels.Phone
	log       *callLog
	step      phone.Step // the last one
}

// run takes steps until the call is done or refused.
func (a *attempt) run(ctx context.Context) *channels.Failure {
	for waited := false; ; waited = a.step.Other {
		unknown := a.log.alone && a.need.Call != "" && !a.step.Call.Dialed.IsZero() // Another mailer would place this call again.
		if ctx.Err() != nil || !unknown && !a.hold.still() {
			return errWithdrawn
		}
		if a.hold.progress != nil {
			a.hold.progress()
		}
		id := make([]byte, 8)
		_, _ = rand.Read(id) // It never fails.
		a.need.NewID = hex.EncodeToString(id)
		a.log.change(ctx, func(l phone.Log) phone.Log { l, a.step = l.Next(a.need, time.Now()); return l })
		switch {
		case a.step.Action == phone.Done, a.step.Action == phone.Refuse:
			return nil
		case a.step.Other && waited && a.need.Test:
			return errBusy
		case a.step.Other && waited, a.step.Action == phone.Later:
			// The outbox tries again, with the words that are true then. To wait here would hold up the rest of the storm, and after a
			// failure the outbox would try only one of its notifications.
			pause(ctx, max(a.need.Gather, a.m.timing.due))
			return errWithdrawn
		case !a.step.Other:
			a.need.Call = a.step.Call.ID
		}
		if f := a.take(ctx); f != nil {
			return f
		}
	}
}

// take carries out the step.
func (a *attempt) take(ctx context.Context) (f *channels.Failure) {
	c := a.step.Call
	var placed channels.Placed
	never := false
	switch a.step.Action {
	case phone.Dial:
		var unclear bool
		placed, unclear, f = a.phone.Dial(ctx, c.Script(a.way(&c)))
		if never = f != nil && !unclear; f == nil {
			a.m.metrics.calls.Inc()
		}
	case phone.Search:
		pause(ctx, a.m.timing.due)
		late := time.Since(c.Dialed) > phone.Dialing // Before that, the request may still be on its way.
		placed, f = a.phone.Search(ctx, c.Dialed)
		never = late && placed.SID == "" && (f == nil || f.Fault != channels.Temporary)
	case phone.Ask:
		pause(ctx, a.m.timing.due)
		var unknown *channels.Failure
		if placed, unknown = a.phone.Ask(ctx, c.SID); unknown != nil { // The phone rings all the same.
			placed = channels.Placed{}
			pause(ctx, a.m.timing.due)
		}
	default:
		pause(ctx, a.m.timing.due)
	}
	if never {
		a.log.change(context.WithoutCancel(ctx), func(l phone.Log) phone.Log { return l.Without(c.ID) })
	} else if placed.SID != "" && placed.Status != c.Status {
		a.log.change(context.WithoutCancel(ctx), func(l phone.Log) phone.Log { return l.Learn(c.ID, placed.SID, placed.Status, time.Now()) })
	}
	return f
}

// way returns how a call can be acknowledged.
func (a *attempt) way(c *phone.Call) phone.Way {
	w := phone.Way{SMS: a.m.ring() != nil && a.phone.Answers() != "no"}
	if c.Page != "" {
		w.Key = phone.KeyAddress(c.Page, a.m.ring().AnswerToken(key.Answer{Recipient: a.recipient, Outage: c.ID, Expires: c.Dialed.Add(time.Hour)}))
	}
	return w
}
