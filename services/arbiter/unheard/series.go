package unheard

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A service that is down for 42 s of every 50 has no outage of five minutes. So each outage takes over the clocks of the one before it,
// unless the check was up for series.PauseLimit. The witness adds up for itself, so that it notices a mistake in the mailers' sums.

const (
	// seriesFormat is the first format in which people can acknowledge in a pause.
	seriesFormat = 7
	// mostEarlier is of how many earlier outages the deliveries still count. With more, the check is flapping, or people were notified again.
	mostEarlier = 16
)

// crashLoop is what an outage has taken over from those before it.
type crashLoop struct {
	began      time.Time // with the first outage that this witness knows
	repeated   bool      // this outage isn't the first
	countsFrom time.Time // when an acknowledgement has last made the clocks begin anew

	headStart time.Duration // how long the earlier outages have counted
	earlier   []earlierOutage
	calls     callRound
	unheard   bool // that was the last judgement
}

type earlierOutage struct {
	id            string
	waited        time.Duration
	knownFlapping bool
}

// goesOn reports whether an outage is open, or the check may be in a pause after it.
func (o *outage) goesOn(at time.Time) bool {
	return o.isOpen() || !o.removed && series.InPause(o.closed, at)
}

// follow makes an outage the next one of a series.
func (o *outage) follow(before *outage) {
	o.crashLoop = before.crashLoop
	o.repeated = true
	o.running = true
	o.counting = true
	last := earlierOutage{id: before.id, knownFlapping: before.knownFlapping}
	if !before.withheld { // The seconds until a mailer has suppressed an outage must not add up.
		o.headStart += before.down
		last.waited = before.waited
	}
	o.earlier = append(o.earlier, last)
	if len(o.earlier) > mostEarlier {
		o.earlier[1].waited += o.earlier[0].waited
		o.earlier = o.earlier[1:]
	}
}

// resetClocks forgets all time that has counted.
func (o *outage) resetClocks() {
	o.crashLoop = crashLoop{began: o.began, repeated: o.repeated, countsFrom: o.countsFrom}
	o.waited = 0
	o.down = 0
}

// waitedBefore returns for how long the earlier outages have reached nobody, since the last one that did.
func (w *Witness) waitedBefore(c *outageCase, now time.Time) (sum time.Duration) {
	for i := range c.earlier {
		e := &c.earlier[i]
		s := w.story(e.id)
		s.latest = now
		sum += e.waited
		if e.knownFlapping || !c.heardAt(s, now).IsZero() {
			sum = 0
		}
		if i == 0 && len(c.earlier) == mostEarlier { // It is about to pass its time on.
			e.waited = sum
		}
	}
	return sum
}

// noteAnswer keeps an acknowledgement, or its undoing, for the later outages of its check.
func (w *Witness) noteAnswer(r *events.Remark, now time.Time) {
	isKnown := slices.ContainsFunc(w.answers[r.Check], func(known events.Remark) bool {
		return known.Outage == r.Outage && known.Kind == r.Kind && known.Step == r.Step
	})
	if !isKnown && now.Sub(r.Time) <= series.Memory {
		w.answers[r.Check] = append(w.answers[r.Check], *r)
	}
}

// forgetAnswers drops the answers that no longer count.
func (w *Witness) forgetAnswers(now time.Time) {
	for check, all := range w.answers {
		w.answers[check] = slices.DeleteFunc(all, func(r events.Remark) bool { return now.Sub(r.Time) > series.Memory })
		if len(w.answers[check]) == 0 {
			delete(w.answers, check)
		}
	}
}

// earlierAnswer returns the last acknowledgement of another outage of the check that nobody has undone; nil: there is none.
func (w *Witness) earlierAnswer(o *outage) *events.Remark {
	all := w.answers[o.Check]
	for _, r := range slices.Backward(all) {
		if by := events.AcknowledgedBy(r.Outage, all); by != nil && r.Outage != o.id {
			return by
		}
	}
	return nil
}

// heedEarlierAnswer lets an outage count alone if somebody has acknowledged an earlier one of its series, and reports whether it does. A
// node that has started during a series doesn't know its beginning, and takes any acknowledgement that it has.
func (w *Witness) heedEarlierAnswer(o *outage) (alone bool) {
	by := w.earlierAnswer(o)
	if by == nil {
		return false
	}
	if by.Time.Before(o.began) && !o.began.Before(w.settled) {
		return false
	}
	from := moment.Later(by.Time, moment.Sooner(o.opened, by.Ends))
	if from.After(o.countsFrom) {
		o.countsFrom = from
		o.resetClocks()
	}
	return by.Ends.IsZero() || o.opened.Before(by.Ends)
}
