package backtester

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

const (
	node       = "trial"
	warmUp     = time.Minute // a mailer that has just started is cautious
	askEvery   = 64          // steps between two calls of goOn
	forgetting = 2 * day     // after its end, the outbox no longer asks about the notices of an outage
)

// world is one run: a mailer, and all that it deals with.
type world struct {
	mailer  *outbox.State
	catalog events.Catalog
	outages []*outage
	byID    map[string]*outage
	coming  map[events.Check][]*outage // those that haven't ended yet, in order

	from       time.Time // of the history
	now, until time.Time
	present    time.Time // when the mailer last heard that its node is up
	agenda     agenda
	inputs     []outbox.Input // that the mailer gets before any time passes
	err        error          // why the run can't go on

	bus
	inbox
}

func newWorld(m Mailer, h *backtest.History, c events.Catalog) *world {
	w := &world{
		catalog: c, outages: plot(h), byID: map[string]*outage{}, coming: map[events.Check][]*outage{},
		from: h.From, now: beginningOf(h).Add(-warmUp), until: h.Until.Round(0), bus: newBus(), inbox: newInbox(),
	}
	timing := outbox.DefaultTiming
	timing.Reread = 2 * backtest.Longest // This mailer misses nothing.
	w.mailer = outbox.New(outbox.Options{Node: node, Flapping: m.Flapping, Remind: m.Remind, Traits: m.Traits, Timing: timing}, w.now)
	w.give(outbox.Configured{Catalog: c})
	for _, s := range h.Silences {
		w.at(s.From, func() { w.give(outbox.Silenced{Silence: s}) })
	}
	for _, o := range w.outages {
		w.planOutage(o)
	}
	for _, r := range h.Remarks {
		w.planAnswer(r, h.Notified[r.Outage])
	}
	return w
}

func (w *world) at(t time.Time, do func()) { w.agenda.add(moment.Later(t, w.now), do) }

func (w *world) give(in outbox.Input) { w.inputs = append(w.inputs, in) }

func (w *world) planOutage(o *outage) {
	if why := o.whyNot(&w.catalog); why != "" {
		o.hold(why, time.Time{})
		return
	}
	w.byID[o.Outage] = o
	w.coming[o.Check] = append(w.coming[o.Check], o)
	w.at(o.Opened, func() { w.commit(o.event(events.Opened, w.now)) })
	if o.ending == "" {
		return
	}
	w.at(o.Closed, func() {
		w.coming[o.Check] = w.coming[o.Check][1:]
		w.commit(o.event(o.ending, w.now))
		w.at(w.now.Add(forgetting), func() { w.forget(o) })
	})
}

// planAnswer plans an acknowledgement, or its undoing. notified is when the history has the first notification of a person.
func (w *world) planAnswer(r events.Remark, notified time.Time) {
	o := w.byID[r.Outage]
	hasRunOut := r.Kind == events.Unacknowledged && !r.Ends.IsZero() // The mailer says that itself.
	switch {
	case o == nil, hasRunOut:
	case !o.isOpen(r.Time): // Between two crashes, it keeps the delays from adding up.
		w.at(r.Time, func() { w.give(outbox.Remarked{Remark: r}) })
	case notified.IsZero() || r.Time.Before(notified):
		w.at(moment.Later(r.Time, o.Opened), func() { w.answer(o, r) })
	default:
		o.notified = notified
		o.answers = append(o.answers, r)
	}
}

// react plans the answers that follow the first notification of a person.
func (w *world) react(o *outage) {
	for _, r := range o.answers {
		w.at(w.now.Add(r.Time.Sub(o.notified)), func() { w.answer(o, r) })
	}
	o.answers = nil
}

// answer acknowledges an outage now, or undoes that.
func (w *world) answer(o *outage, r events.Remark) {
	if !o.isOpen(w.now) {
		return
	}
	if !r.Ends.IsZero() {
		r.Ends = w.now.Add(r.Ends.Sub(r.Time))
	}
	r.Time = w.now
	if r.Kind == events.Acknowledged && len(o.Messages) == 0 {
		o.hold(backtest.Acknowledged, r.Ends)
	}
	w.give(outbox.Remarked{Remark: r})
}

// vote returns what a run of a check finds now. A check whose outage is about to be committed is down already.
func (w *world) vote(c events.Check) events.Vote {
	if next := w.coming[c]; len(next) > 0 && next[0].Opened.Sub(w.now) < quiet.ParentTimeout {
		return events.Down
	}
	return events.Up
}

// play lets the whole history happen.
func (w *world) play(goOn func() error) error {
	for steps := 0; w.err == nil; steps++ {
		switch {
		case steps%askEvery == 0:
			w.err = goOn()
		case len(w.inputs) > 0:
			w.step()
		case !w.advance():
			return nil
		}
	}
	return w.err
}

// step gives the mailer its next input, and carries out what follows.
func (w *world) step() {
	in := w.inputs[0]
	w.inputs[0] = nil
	w.inputs = w.inputs[1:]
	w.mailer.Step(in, w.now)
	for _, e := range w.mailer.Ready() {
		w.carryOut(e)
	}
}

// advance sets the clock to the next thing that is due, and begins that. It returns false at the end of the history.
func (w *world) advance() bool {
	alarm, planned := w.mailer.Next(), w.agenda.next()
	next := moment.Later(moment.Sooner(alarm, planned), w.now)
	if next.After(w.until) || alarm.IsZero() && planned.IsZero() {
		return false
	}
	w.now = next
	w.mailer.Skip(next)
	if w.now.Sub(w.present) >= events.PresenceInterval {
		w.present = w.now
		w.give(outbox.Present{Node: node, Site: node})
	}
	if planned.Equal(next) {
		w.agenda.take()()
	} else {
		w.give(outbox.Tick{})
	}
	return true
}
