package history

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// simulation finds out of which outages people are notified. As long as there are no recipients, as in a comparison with another tool, the
// mailers decide nothing. So it applies their rules to the log of outages, with the configuration that is in force now.
type simulation struct {
	book     *quiet.Book
	checks   []events.Check // that the book knows
	clock    time.Time
	withheld map[string]events.Cause // by outage; of the others people are notified
}

// Before is how long ago outages still matter for later ones: they may be parents, or the check may be flapping.
const Before = quiet.KeepFor

// Withheld applies the rules for notifications to a log of outages, and returns why people are not notified of some, by outage. What mailers
// really did is in the remarks, and counts more. So many outages within an hour as flaps says count as flapping.
func Withheld(log []events.Outage, catalog events.Catalog, silences []events.Silence, remarks []events.Remark, flaps int, now time.Time) map[string]events.Cause {
	if len(log) == 0 {
		return nil
	}
	r := &simulation{book: quiet.New("rehearsal", flaps), clock: log[0].Time, withheld: map[string]events.Cause{}}
	r.book.Catalog(catalog, r.clock)
	for _, s := range silences {
		r.book.Silence(s, r.clock)
	}
	acknowledged := slices.DeleteFunc(slices.Clone(remarks), func(m events.Remark) bool {
		return m.Kind != events.Acknowledged && m.Kind != events.Unacknowledged
	})
	pruned := r.clock
	for i, o := range log {
		for len(acknowledged) > 0 && acknowledged[0].Time.Before(o.Time) {
			r.wait(acknowledged[0].Time)
			r.book.Remark(acknowledged[0])
			acknowledged = acknowledged[1:]
		}
		r.wait(o.Time)
		r.event(o, log[i+1:])
		if o.Time.Sub(pruned) > time.Hour {
			pruned = o.Time
			for _, c := range r.checks {
				r.book.Forget(c, pruned)
			}
			r.checks = slices.DeleteFunc(r.checks, func(c events.Check) bool { return !r.book.Knows(c) })
		}
	}
	r.wait(now)
	really := map[string]events.Cause{}
	for _, m := range remarks {
		switch {
		case m.Kind == events.Suppressed && m.Event == events.Opened:
			if cause, known := really[m.Outage]; !known || cause != "" {
				really[m.Outage] = m.Cause
			}
		case m.Kind == events.Reminded || m.Kind == events.Flapping:
			really[m.Outage] = ""
		}
	}
	for outage, cause := range really {
		r.withheld[outage] = cause
		if cause == "" {
			delete(r.withheld, outage)
		}
	}
	return r.withheld
}

// event decides about an event. Before people are notified of a host with parents, these are checked at once. Whether they were down then is
// in the log: their outages follow soon.
func (r *simulation) event(o events.Outage, next []events.Outage) {
	if i, known := slices.BinarySearchFunc(r.checks, o.Check, events.Check.Compare); !known {
		r.checks = slices.Insert(r.checks, i, o.Check)
	}
	d := r.book.Judge(o, false, o.Time)
	if len(d.Parents) > 0 {
		for _, p := range next {
			if p.Time.Sub(o.Time) > quiet.ParentTimeout {
				break
			}
			if p.Event == events.Opened && slices.Contains(d.Parents, p.Check) {
				r.book.Outage(p)
			}
		}
		d = r.book.Judge(o, true, o.Time)
	}
	if d.Notify && d.Remark == nil && o.Event == events.Opened {
		r.book.Notified(o.Check, o.Outage, o.Time)
	}
	r.carryOut(d)
}

// wait lets time pass until a moment, and does what is due meanwhile.
func (r *simulation) wait(until time.Time) {
	for r.clock.Before(until) {
		next := until
		for _, c := range r.checks {
			d, at := r.book.Due(c, r.clock)
			r.carryOut(d)
			if d.Remark != nil { // Something else may be due after it.
				at = r.clock.Add(time.Second)
			}
			if at.After(r.clock) && at.Before(next) {
				next = at
			}
		}
		r.clock = next
	}
}

func (r *simulation) carryOut(d quiet.Decision) {
	switch {
	case d.Remark == nil:
		return
	case d.Notify, d.Remark.Kind == events.Reminded: // After `for`, people get the usual notice.
		delete(r.withheld, d.Remark.Outage)
	case d.Remark.Event == events.Opened:
		r.withheld[d.Remark.Outage] = d.Remark.Cause
	}
	r.book.Remark(*d.Remark)
}
