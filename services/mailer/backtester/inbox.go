package backtester

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// inbox counts what has arrived. The messages themselves are in the outages.
type inbox struct {
	parcels, messages int
	latest            map[line]latest
}

// line is the messages to one address about one check.
type line struct {
	check events.Check
	to    string // in lower case
}

// latest is the last message of a line that was the first about its outage.
type latest struct {
	outage string
	backtest.Message
}

func newInbox() inbox { return inbox{latest: map[line]latest{}} }

// arrive writes down one message, once for each outage that it is about.
func (w *world) arrive(items []letter.Item) {
	w.parcels++
	for len(items) > 0 {
		n := 1
		for n < len(items) && items[n].Outage.Outage == items[0].Outage.Outage { // The end follows its beginning.
			n++
		}
		w.receive(&items[0], &items[n-1])
		items = items[n:]
	}
	if w.messages > MostMessages {
		w.err = ErrTooMany
	}
}

// receive writes down what the items from first to last say about their outage.
func (w *world) receive(first, last *letter.Item) {
	o := w.byID[first.Outage.Outage]
	saysOver := last.Outage.Event.Ends() || !last.Closed.IsZero()
	channel, _ := events.ChannelOf(first.Recipient)
	isSilent := channel == phone.Channel && (saysOver || last.Acknowledged != nil) // No phone rings for that.
	if o == nil || isSilent || isRemark(first, events.Acknowledged) {
		return
	}
	key := line{o.Check, strings.ToLower(first.Recipient)}
	before := w.latest[key]
	m := before.Message
	saysDown := first.Outage.Event == events.Opened && !isRemark(first, events.Steady) || isRemark(first, events.Flapping)
	switch {
	case saysDown && before.outage != o.Outage:
		m = w.firstMessage(o, first)
		w.latest[key] = latest{o.Outage, m}
	case saysOver && !isRemark(first, events.Flapping):
		m.Kind = backtest.End
	default:
		m.Kind = backtest.Reminder
	}
	m.Time, m.Parcel, m.To = w.now, w.parcels, first.Recipient
	o.Messages = append(o.Messages, m)
	w.messages++
	if m.Kind == backtest.Down && !oncall.IsMachine(m.To) {
		w.react(o)
	}
}

func isRemark(item *letter.Item, kind events.RemarkKind) bool {
	return item.Remark != nil && item.Remark.Kind == kind
}

// firstMessage returns in whose name an address hears of an outage. That only describes the message: the outbox has decided it.
func (w *world) firstMessage(o *outage, item *letter.Item) backtest.Message {
	c, to := w.catalogFor(o), item.Recipient
	m := backtest.Message{Kind: backtest.Down, Recipient: to, LastResort: oncall.Orphan(c, o.Check)}
	recipients := oncall.Recipients(c, o.Check)
	due, _ := oncall.DueNow(c, recipients, o.Opened, item.Created)
	if i := slices.IndexFunc(due, func(p oncall.Person) bool { return events.SameRecipient(p.Address, to) }); i >= 0 {
		m.Person, m.Recipient = due[i].Name, due[i].Recipient.Address
		return m
	}
	// If the outage was suppressed at first, its delays count from a later moment, at which others may have been next in the rota.
	if i := slices.IndexFunc(recipients, func(r events.Recipient) bool { return oncall.MayReach(c, r.Address, to) }); i >= 0 {
		m.Recipient = recipients[i].Address
	}
	if owners := oncall.Owners(c, to); len(owners) > 0 {
		m.Person = events.PersonName(owners[0])
	}
	return m
}

// catalogFor returns the configuration with the alert of an outage, if it is one.
func (w *world) catalogFor(o *outage) events.Catalog {
	c := w.catalog
	if a := o.opening.Alert; a != nil {
		c.Alerts = map[events.Check]events.Reported{o.Check: {Alert: *a, By: o.opening.ReportedBy}}
	}
	return c
}

// noteRemark writes down why the outbox holds an outage back. Each of its causes is a Hold of the same name.
func (w *world) noteRemark(r *events.Remark) {
	o := w.byID[r.Outage]
	if o != nil && r.Kind == events.Suppressed && r.Event == events.Opened {
		o.hold(backtest.Hold(r.Cause), r.Until)
	}
}

// hold adds a reason that applies until some time; the zero time: that isn't known.
func (o *outage) hold(why backtest.Hold, until time.Time) {
	o.held = until
	if !slices.Contains(o.Held, why) {
		o.Held = append(o.Held, why)
	}
}

// stories returns the outages of the history and those that last into it, after the run.
func (w *world) stories() []backtest.Story {
	all := make([]backtest.Story, 0, len(w.outages))
	for _, o := range w.outages {
		if o.earlier && !o.isOpen(w.from) {
			continue
		}
		if len(o.Messages) == 0 && w.byID[o.Outage] != nil {
			w.explainSilence(o)
		}
		story := o.Story
		if o.earlier { // The run has let it begin with the lead-in at the earliest.
			story.Opened = o.opening.Opened.Round(0)
		}
		all = append(all, story)
	}
	return all
}

// explainSilence adds the reason why nobody has heard of an outage, unless something has held it back to its end.
func (w *world) explainSilence(o *outage) {
	wasFree := len(o.Held) == 0 || !o.held.IsZero() && o.held.Before(w.until) && o.isOpen(o.held)
	switch {
	case len(oncall.Recipients(w.catalogFor(o), o.Check)) == 0:
		o.Held = []backtest.Hold{backtest.Unwanted}
	case wasFree:
		o.hold(backtest.NotDue, time.Time{})
	}
}
