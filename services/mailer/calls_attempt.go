package mailer

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

// Why an attempt ends without a verdict, although nothing is wrong.
var (
	errWithdrawn = &channels.Failure{Text: "this mailer no longer waits for the call"}
	errBusy      = &channels.Failure{Text: "another call to this phone is under way"}
	errYielded   = &channels.Failure{Text: "an outage took the line"}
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

// prepare completes the need with what the recipient's settings say.
func (a *attempt) prepare(ctx context.Context, s channels.Settings) (f *channels.Failure) {
	a.phone, f = channels.NewPhone(a.recipient, s)
	if f != nil {
		return f
	}
	a.need.Limit = channels.PerHour(s)
	a.need.Gather = a.m.timing.gather
	a.need.Patience = a.m.timing.phone
	a.need.Page = a.m.channels.keyPage(ctx, a.phone.Answers())
	if a.phone.Answers() == "no" {
		a.need.Provable = false
	}
	if !a.need.Test {
		a.need.Tries = channels.Tries(s)
	}
	return nil
}

// run takes steps until the call has its verdict, or is refused.
func (a *attempt) run(ctx context.Context) *channels.Failure {
	for waited := false; ; waited = a.step.Other {
		unknown := a.log.alone && a.need.Call != "" && !a.step.Call.Dialed.IsZero() // Another mailer would place this call again.
		if ctx.Err() != nil || !unknown && !a.hold.still() {
			return errWithdrawn
		}
		if a.hold.progress != nil {
			a.hold.progress()
		}
		a.decide(ctx)
		blocked := a.step.Other && waited
		over := a.step.Action == phone.Done || a.step.Action == phone.Missed
		switch {
		case over && a.step.Call.Yielded:
			return errYielded
		case over, a.step.Action == phone.Refuse:
			return nil
		case a.step.Action == phone.Again:
			a.need = a.need.Again(a.step.Call)
			a.log.alone = false // The bus may be back, and another node may place the same try.
			continue
		case blocked && a.need.Test:
			return errBusy
		case (blocked || a.step.Action == phone.Later) && !a.need.Retries():
			// The outbox tries again, with the words that are true then. To wait here would hold up the rest of the storm, and after a
			// failure the outbox would try only one of its notifications.
			sleep.For(ctx, max(a.need.Gather, a.m.timing.due))
			return errWithdrawn
		case !a.step.Other:
			a.need.Call = a.step.Call.ID
		}
		if f := a.take(ctx); f != nil {
			return f
		}
	}
}

// decide finds the next step, from the log and from what has become of the outages.
func (a *attempt) decide(ctx context.Context) {
	if a.hold.standings != nil {
		standings := a.hold.standings()
		for i, o := range a.need.Outages {
			a.need.Outages[i].Standing = standings[o.ID]
		}
	}
	id := make([]byte, 8)
	_, _ = rand.Read(id) // It never fails.
	a.need.NewID = hex.EncodeToString(id)
	a.log.change(ctx, func(l phone.Log) phone.Log { l, a.step = l.Next(a.need, a.m.now()); return l })
	if a.step.Rang && a.hold.rang != nil {
		a.hold.rang()
	}
	missed := a.step.Action == phone.Missed || a.step.Action == phone.Again
	if missed && a.step.Call.Status.Answered() && !a.hasMajority(ctx) { // She may have tried to acknowledge.
		a.step.Action = phone.Done
	}
}

// hasMajority reports whether an acknowledgement could be stored. It waits for an election.
func (a *attempt) hasMajority(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), a.m.timing.call)
	defer cancel()
	for problem.UnlessSlow(a.m.bus.Majority(ctx)) != nil {
		sleep.For(ctx, a.m.timing.due)
		if ctx.Err() != nil {
			return false
		}
	}
	return true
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
		never = f != nil && !unclear
		if f == nil {
			a.m.metrics.calls.Inc()
		}
	case phone.Search:
		sleep.For(ctx, a.m.timing.due)
		late := a.m.now().Sub(c.Dialed) > phone.Dialing // Before that, the request may still be on its way.
		placed, f = a.phone.Search(ctx, c.Dialed)
		never = late && placed.SID == "" && (f == nil || f.Fault != channels.Temporary)
	case phone.Ask:
		placed = a.ask(ctx, &c)
	case phone.Cancel:
		placed = a.cancel(ctx, &c)
	case phone.HangUp:
		placed = a.hangUp(ctx, &c)
	default:
		sleep.For(ctx, a.m.timing.due)
	}
	if never {
		a.log.change(context.WithoutCancel(ctx), func(l phone.Log) phone.Log { return l.Without(c.ID) })
	} else if placed.SID != "" && placed.Status != c.Status {
		a.log.change(context.WithoutCancel(ctx), func(l phone.Log) phone.Log { return l.Learn(c.ID, placed.SID, placed.Status, a.m.now()) })
	}
	return f
}

// ask returns the state of a call; nothing if Twilio doesn't say it now.
func (a *attempt) ask(ctx context.Context, c *phone.Call) channels.Placed {
	sleep.For(ctx, a.m.timing.due)
	if !a.log.mayAsk(time.Now()) {
		return channels.Placed{}
	}
	placed, f := a.phone.Ask(ctx, c.SID)
	if f != nil { // The phone rings all the same.
		sleep.For(ctx, a.m.timing.due)
		return channels.Placed{}
	}
	return placed
}

// hangUp ends the call of a test or a drill. If Twilio doesn't take the request, the call goes on, and the outage's call would find the line
// busy. So the need then waits for it, as for any other call.
func (a *attempt) hangUp(ctx context.Context, c *phone.Call) channels.Placed {
	soon, stop := context.WithTimeout(ctx, a.m.timing.call/3)
	defer stop()
	if a.phone.HangUp(soon, c.SID) != nil {
		return a.ask(ctx, c)
	}
	return channels.Placed{SID: c.SID, Status: c.HungUp()}
}

// cancel gives up a call, unless it has moved on at the last moment. If Twilio doesn't take the request, the fallback doesn't wait for that.
func (a *attempt) cancel(ctx context.Context, c *phone.Call) channels.Placed {
	soon, stop := context.WithTimeout(ctx, a.m.timing.call/3)
	defer stop()
	placed, f := a.phone.Ask(soon, c.SID)
	if f == nil && placed.Status != c.Status {
		return placed
	}
	placed, f = a.phone.Cancel(soon, c.SID)
	switch {
	case ctx.Err() != nil:
		return channels.Placed{}
	case f == nil && placed.Status.Answered():
		return placed
	case f != nil && f.Fault == channels.Temporary:
		a.m.channels.cancelLater(a.recipient, c.SID)
	}
	return channels.Placed{SID: c.SID, Status: phone.Canceled}
}

// cancelLater asks Twilio to cancel a call until it answers, for as long as a call may stay in its queue.
func (c *channelSender) cancelLater(recipient, sid string) {
	const longestQueued = 24 * time.Hour
	c.followUps.add(func(ctx context.Context) {
		for began := time.Now(); ctx.Err() == nil && time.Since(began) < longestQueued; {
			sleep.For(ctx, max(c.m.timing.answers, time.Since(began)/10))
			way, err := c.route(recipient)
			if err != nil {
				return
			}
			p, f := channels.NewPhone(recipient, channels.Settings(way.settings))
			if f == nil {
				_, f = p.Cancel(ctx, sid)
				p.Close()
			}
			if f == nil || f.Fault != channels.Temporary {
				return
			}
		}
	})
}

// way returns how a call can be acknowledged.
func (a *attempt) way(c *phone.Call) phone.Way {
	mayAnswer := c.Test || a.need.Provable || a.m.mayAnswerAny(a.recipient, c.Bundle(c.Named)) // The call may name the outages of other needs.
	if !mayAnswer {
		return phone.Way{}
	}
	w := phone.Way{SMS: a.m.ring() != nil && a.phone.Answers() != "no"}
	if c.Page != "" {
		w.Key = phone.KeyAddress(c.Page, a.m.ring().AnswerToken(key.Answer{Recipient: a.recipient, Outage: c.ID, Expires: c.Dialed.Add(time.Hour)}))
	}
	return w
}
