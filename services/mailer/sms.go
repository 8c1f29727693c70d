package mailer

import (
	"context"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// Each mailer that hears or reads the delivery of an SMS asks Twilio what became of it, so nothing is lost with the sender. Whoever learns
// that it has failed stores a second delivery for each of its notices.

// sendsSMS reports whether the route is the included channel that sends SMS.
func (r *route) sendsSMS() bool { return r.program == "" && r.channel == phone.SMSChannel }

// texts are the recent SMS.
type texts struct {
	mu     sync.Mutex
	all    map[string]*text    // by Twilio's name for it
	byTurn map[string]turnText // by the id of a notice: its delivery will lack that name
}

type turnText struct {
	sid  string
	sent time.Time
}

// text is one SMS. The mutex of texts guards its deliveries and its failure.
type text struct {
	sid, recipient string
	sent           time.Time
	own            bool            // this mailer has sent it
	notices        map[string]bool // whose deliveries are known
	deliveries     []events.Delivery
	failure        delivery.Answer // empty: it hasn't failed, as far as is known
}

// sentByTurn remembers an SMS that was sent without the queue.
func (t *texts) sentByTurn(items []letter.Item, sid string, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.byTurn, func(_ string, old turnText) bool { return now.Sub(old.sent) > phone.VerdictWithin })
	for _, i := range items {
		t.byTurn[i.ID] = turnText{sid, now}
	}
}

// learn takes a delivery that was heard or read, any number of times.
func (c *channelSender) learn(d events.Delivery) {
	now := c.m.now()
	recentSMS := channelOf(d.Recipient) == phone.SMSChannel && now.Sub(d.Time) < phone.VerdictWithin
	if !recentSMS || d.Outcome != events.Sent {
		return
	}
	t := &c.texts
	t.mu.Lock()
	defer t.mu.Unlock()
	sid := d.Answer
	if delivery.ByTurn(&d) {
		sid = t.byTurn[d.Notice].sid
	}
	if !strings.HasPrefix(sid, "SM") && !strings.HasPrefix(sid, "MM") {
		return
	}
	x := t.all[sid]
	if x == nil {
		maps.DeleteFunc(t.all, func(_ string, old *text) bool { return now.Sub(old.sent) > phone.VerdictWithin })
		x = &text{sid: sid, recipient: d.Recipient, sent: d.Time, own: d.By == c.m.node || delivery.ByTurn(&d), notices: map[string]bool{}}
		t.all[sid] = x
		c.followUps.add(func(ctx context.Context) { c.awaitVerdict(ctx, x) })
	}
	if x.notices[d.Notice] {
		return
	}
	x.notices[d.Notice] = true
	x.deliveries = append(x.deliveries, d)
	if failure := x.failure; failure.Code.Undelivered() {
		c.followUps.add(func(ctx context.Context) { c.takeBack(ctx, d, failure) })
	}
}

// awaitVerdict asks Twilio about an SMS until it has arrived or failed, or is too old.
func (c *channelSender) awaitVerdict(ctx context.Context, x *text) {
	began := time.Now()
	age := func() time.Duration { return max(c.m.now().Sub(x.sent), time.Since(began)) } // The sender's clock may be ahead.
	for beats := phone.AskAfter(0, x.own); ; beats = phone.AskAfter(age(), x.own) {
		sleep.For(ctx, time.Duration(beats)*c.m.timing.due)
		if ctx.Err() != nil || age() > phone.VerdictWithin {
			return
		}
		way, err := c.route(x.recipient)
		if err != nil { // The configuration may not be read yet.
			continue
		}
		if !way.sendsSMS() {
			return
		}
		asking, cancel := context.WithTimeout(ctx, c.m.timing.call)
		sms, f := channels.AskSMS(asking, x.recipient, channels.Settings(way.settings), x.sid)
		cancel()
		switch {
		case f != nil:
			c.m.log.Debug().Err(f).Msgf("can't find out what became of an SMS to %s", x.recipient)
			sleep.For(ctx, f.After)
		case sms.Status.Arrived():
			return
		case sms.Status.Failed():
			c.undelivered(ctx, x, delivery.AnswerUndelivered(sms.Code, x.recipient))
			return
		case sms.Status.Stuck(int(time.Since(began) / c.m.timing.due)):
			c.undelivered(ctx, x, delivery.AnswerNeverLeft())
			return
		}
	}
}

// undelivered takes back all deliveries of an SMS.
func (c *channelSender) undelivered(ctx context.Context, x *text, failure delivery.Answer) {
	c.texts.mu.Lock()
	x.failure = failure
	all := x.deliveries
	c.texts.mu.Unlock()
	for _, d := range all {
		c.takeBack(ctx, d, failure)
	}
}

// takeBack stores that a notice wasn't delivered after all, unless another mailer has. It tries until it succeeds.
func (c *channelSender) takeBack(ctx context.Context, sent events.Delivery, failure delivery.Answer) {
	for ctx.Err() == nil {
		err := c.recordFailure(ctx, sent, failure)
		if err == nil {
			return
		}
		c.m.log.Debug().Err(err).Msgf("can't record that an SMS to %s has failed; trying again", sent.Recipient)
		sleep.For(ctx, c.m.timing.First)
	}
}

func (c *channelSender) recordFailure(ctx context.Context, sent events.Delivery, failure delivery.Answer) error {
	ctx, cancel := context.WithTimeout(ctx, c.m.timing.call)
	defer cancel()
	last, err := c.m.bus.FindDelivery(ctx, sent.Notice)
	if err != nil || last != nil && delivery.Undelivered(last) {
		return err
	}
	if last == nil { // It was heard, but isn't stored yet. The last delivery in the log counts, so it must not come later.
		if err := c.m.bus.PutDelivery(ctx, sent); err != nil {
			return err
		}
	}
	failed := sent
	failed.Outcome = events.Failed
	delivery.SetAnswer(&failed, failure)
	failed.By = c.m.node
	failed.Time = moment.Later(c.m.now(), sent.Time.Add(time.Millisecond)).UTC()
	if err := c.m.bus.PutDelivery(ctx, failed); err != nil {
		return err
	}
	c.m.log.Error().Msgf("%s was not notified after all: %s", sent.Recipient, failure.Text)
	c.m.metrics.count(outbox.Note{Counter: outbox.CountFailed, Count: 1})
	return nil
}
