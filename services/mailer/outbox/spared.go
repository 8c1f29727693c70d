package outbox

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// If only some recipients of a check are notified of its parents, the parents suppress its outage only for those (quiet.Book.Spared). While
// they do, these people are no recipients. Afterwards they are recipients with a longer delay.

// unspared returns some recipients of a story, without those for whom the parents suppress it.
func (o *owing) unspared(x *story, recipients []events.Recipient) []events.Recipient {
	spared := o.book.Spared(o.t.check)
	if len(spared) == 0 {
		return recipients
	}
	x.maySpare = true
	cover, spares := o.book.Spares(o.t.check, x.id, o.now)
	if !spares {
		return recipients
	}
	if !x.over() {
		o.next = moment.Sooner(o.next, cover.Until)
	}
	return x.without(spared, recipients)
}

// leaveToEvent returns some recipients of a story, without those who may be spared it, while its event is on its way here. A customer's notice
// may overtake that event, and only the event makes a mailer check the parents.
func (o *owing) leaveToEvent(x *story, recipients []events.Recipient) []events.Recipient {
	spared := o.book.Spared(o.t.check)
	until := x.began.Add(quiet.ParentTimeout)
	if len(spared) == 0 || !x.heard.IsZero() || !o.now.Before(until) {
		return recipients
	}
	o.next = moment.Sooner(o.next, until)
	return x.without(spared, recipients)
}

// without returns the recipients who aren't spared. That others are spared makes nobody the last resort whose hours are over.
func (x *story) without(spared []string, recipients []events.Recipient) []events.Recipient {
	rest := slices.DeleteFunc(slices.Clone(recipients), func(r events.Recipient) bool { return slices.Contains(spared, r.Address) })
	if oncall.Over(rest, x.began) && !oncall.Over(recipients, x.began) {
		return nil
	}
	return rest
}

// delaySpared returns some recipients of a story, with delays that count from start. Those of the recipients who were spared it at first
// count from the first notification of one of them.
func (o *owing) delaySpared(x *story, recipients []events.Recipient, start time.Time) []events.Recipient {
	spared := o.book.Spared(o.t.check)
	if len(spared) == 0 {
		return recipients
	}
	notified := o.firstAttemptAt(x, spared)
	freed := o.book.SparedUntil(o.t.check, x.id, cmp.Or(notified, o.now))
	if !freed.After(start) {
		return recipients
	}
	later := max(moment.Earlier(cmp.Or(notified, freed), o.now).Sub(start), 0)
	recipients = slices.Clone(recipients)
	for i := range recipients {
		if r := &recipients[i]; slices.Contains(spared, r.Address) {
			r.After += events.Millis(later)
		}
	}
	return recipients
}

// firstAttemptAt returns when the first attempt to notify one of the spared recipients of a story has ended; the zero time: not yet.
func (o *owing) firstAttemptAt(x *story, spared []string) (notified time.Time) {
	for _, r := range o.t.rows {
		isSpared := slices.ContainsFunc(spared, func(name string) bool { return oncall.MayReach(*o.catalog, name, r.to) })
		if r.story == x && r.role().opens() && isSpared {
			notified = moment.Sooner(notified, r.firstAttempt())
		}
	}
	return notified
}

// firstForSpared adds the first notification of those who were spared an outage that was acknowledged before any of them heard of it.
// Otherwise their last message would say that the parent is up. It goes to whoever is due first, and doesn't escalate: nobody could stop that.
func (o *owing) firstForSpared(x *story, acknowledged *events.Remark) {
	spared := o.book.Spared(o.t.check)
	if len(spared) == 0 || o.mayHaveExpired(x.began) { // Then no row says whether they have heard.
		return
	}
	notified := o.firstAttemptAt(x, spared)
	if !notified.IsZero() && notified.Before(acknowledged.Time) {
		return
	}
	if until, isQuiet := o.book.QuietForSpared(o.t.check, x.id, o.now); isQuiet {
		o.next = moment.Sooner(o.next, until)
		return
	}
	at := moment.Sooner(notified, o.now)
	freed := o.book.SparedUntil(o.t.check, x.id, at)
	if freed.IsZero() {
		return
	}
	recipients := slices.DeleteFunc(slices.Clone(x.recipients(o.catalog)), func(r events.Recipient) bool { return !slices.Contains(spared, r.Address) })
	people, next := oncall.DueNow(*o.catalog, recipients, freed, at)
	if notified.IsZero() {
		o.next = moment.Sooner(o.next, next)
	}
	for _, p := range people {
		if !o.missedWhileRemoved(x, p.Address, false) { // She would get a reminder.
			o.latestWord(x, person{to: p.Address, timed: true}, &quiet.Standing{}, recipients, freed)
		}
	}
}
