package unheard

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Judgement is what a witness has found.
type Judgement struct {
	Unheard []Outage // the oldest first
	Record  []string // open outages that are heard for good, and not stored as such yet
	Erase   []string // outages that are stored as heard, and over
}

// Outage is one that has reached nobody.
type Outage struct {
	events.Check
	ID      string
	Problem events.Problem

	opened time.Time // of the first outage in its series
}

// Watches reports whether an outage is open that may be unheard. Otherwise nobody needs to read deliveries and remarks.
func (w *Witness) Watches() bool {
	for _, o := range w.last {
		if _, watched := w.caseOf(o); watched {
			return true
		}
	}
	return false
}

// Overlooked reports, once, that an open outage has become known long after its beginning, as after a split. What the logs say about it may
// have been dropped, so they have to be read again from their beginning.
func (w *Witness) Overlooked(now time.Time) (some bool) {
	for _, o := range w.last {
		if o.isOpen() && !o.met {
			o.met = true
			some = some || o.inNet && now.Sub(o.opened).Abs() > strayFor/2
		}
	}
	return some
}

// outageCase has what decides about one outage.
type outageCase struct {
	*outage
	catalog    events.Catalog // with its alert
	recipients []events.Recipient
}

// caseOf returns the case of an outage, and whether it may be unheard.
func (w *Witness) caseOf(o *outage) (c outageCase, watched bool) {
	lasts := o.isOpen() || o.unheard && o.repeated // After its first outage, nothing says that a check will fail again.
	if !lasts || !o.inNet || w.recorded[o.id] {
		return c, false
	}
	c = outageCase{outage: o, catalog: w.catalog}
	if o.alert != nil {
		c.catalog.Alerts = map[events.Check]events.Reported{o.Check: *o.alert}
	}
	def, configured := c.catalog.Definition(o.Check)
	if !configured || def.NoRecipients {
		return c, false
	}
	c.recipients = oncall.Recipients(c.catalog, o.Check)
	return c, w.notifies || len(c.recipients) > 0
}

// Judge lets the outages' clocks run up to now. Call it every few seconds, with the logs read up to their ends.
func (w *Witness) Judge(now time.Time) (j Judgement) {
	if w.settled.IsZero() {
		return j
	}
	passed := time.Duration(0)
	if !w.judged.IsZero() {
		passed = max(now.Sub(w.judged), 0)
	}
	w.judged = now
	covers := w.coversAt(now)
	open := map[string]bool{}
	for _, o := range w.last {
		if !o.goesOn(now) {
			o.resetClocks()
			o.alert = nil
			continue
		}
		s := w.story(o.id)
		s.latest = now
		open[o.id] = o.isOpen()
		c, watched := w.caseOf(o)
		if !watched {
			if o.isOpen() {
				o.resetClocks()
			}
			continue
		}
		o.unheard = covers.isUnheard(&c, s, passed)
		switch {
		case o.unheard:
			j.Unheard = append(j.Unheard, Outage{Check: o.Check, ID: o.id, Problem: c.problem(w.reason(&c, s, now)), opened: o.began})
		case o.isOpen() && w.isHeardForGood(&c, s, now):
			j.Record = append(j.Record, o.id)
		}
	}
	if now.Sub(w.settled) >= Patience { // Before that, the copy of the log that was read may lack an outage.
		j.Erase = slices.DeleteFunc(slices.Sorted(maps.Keys(w.recorded)), func(id string) bool { return open[id] })
	}
	slices.Sort(j.Record)
	slices.SortFunc(j.Unheard, func(a, b Outage) int { return cmp.Or(a.opened.Compare(b.opened), a.Check.Compare(b.Check)) })
	w.forget(now)
	return j
}

// isUnheard lets an outage's clocks run, and judges it. They also run while it is heard: a service may yet report that a message has failed.
func (v *covers) isUnheard(c *outageCase, s *story, passed time.Duration) bool {
	alone := v.heedEarlierAnswer(c.outage)
	waitedBefore := v.waitedBefore(c, v.now)
	c.knownFlapping = v.isKnownFlapping(c, s, v.now)
	var results results
	if len(v.calls) > 0 {
		results = v.resultsOf(c, s)
	}
	mayBeUnheard := c.unheard && c.repeated && !alone // In a pause, it stays so.
	switch {
	case s.isAcknowledged(c.id, v.now):
		c.calls = callRound{}
		c.stopClocks(s)
		return false
	case !c.isOpen():
		mayBeUnheard = mayBeUnheard && !v.isPlanned(c)
	case v.isPlanned(c), alone && c.knownFlapping:
		c.stopClocks(s)
		return false
	case v.waits(c, s):
		c.stopClocks(s)
	case v.isBehindParents(c, s):
		c.stopClocks(s)
		return false
	default:
		start := v.start(c, s)
		c.runClocks(s, start, passed, v.now)
		if len(v.calls) > 0 {
			v.followCalls(c, &results, start)
		}
		mayBeUnheard = c.running || c.sleptThrough()
	}
	heard := c.knownFlapping || !c.heardAt(s, v.now).IsZero()
	reachedNobody := !heard && waitedBefore+c.waited >= Patience
	wokeNobody := c.sleptThrough() && !results.inHands
	return mayBeUnheard && (reachedNobody || wokeNobody)
}

// isHeardForGood reports whether nothing can make an outage unheard any more.
func (w *Witness) isHeardForGood(c *outageCase, s *story, now time.Time) bool {
	at := c.heardAt(s, now)
	return !at.IsZero() && now.Sub(at) >= finalAfter && !w.callsMayDecide(c, s, now)
}

// heardAt returns when the first message that counts was accepted; zero: none was.
func (c *outageCase) heardAt(s *story, now time.Time) (at time.Time) {
	for notice, v := range s.verdicts {
		// Twilio accepts each SMS of a reminder, and reports its failure seconds later. No heartbeat may slip out in between.
		awaitsCarrier := c.unheard && isSMS(v.to) && now.Sub(v.at).Abs() < carrierWait
		if !v.accepted || awaitsCarrier {
			continue
		}
		if v.counted || c.counts(v.to, now) {
			v.counted = true
			s.verdicts[notice] = v
			at = moment.Sooner(at, v.at)
		}
	}
	return at
}

func isSMS(address string) bool {
	channel, _ := events.ChannelOf(address)
	return channel == phone.SMSChannel
}

// counts reports whether a message to an address proves that the outage is heard.
func (c *outageCase) counts(address string, now time.Time) bool {
	return !oncall.IsMachine(address) || !slices.ContainsFunc(oncall.All(c.catalog, c.recipients, now), isPerson)
}

func isPerson(address string) bool { return !oncall.IsMachine(address) }

// stopClocks notes that an outage is suppressed or acknowledged.
func (c *outageCase) stopClocks(s *story) {
	// A mailer looks at the parents for some seconds before it suppresses the first notification. So nobody was due after all.
	c.wasDue = c.wasDue && s.suppression == nil
	c.withheld = s.suppression != nil && !s.isSuppressedBy(events.ByFlapping)
	c.running = false
	c.counting = false
}

// runClocks adds the time that has passed to the outage's clocks. One that stood still has started at some moment since the last judgement.
func (c *outageCase) runClocks(s *story, start time.Time, passed time.Duration, now time.Time) {
	if c.counting {
		c.down += passed
	}
	c.counting = true
	c.withheld = false
	if c.knownFlapping {
		c.wasDue = false
		c.running = false
		return
	}
	if !c.wasDue {
		due, later := c.whoIsDue(start, now)
		c.wasDue = len(due) > 0 || s.hasFailure()
		if !c.wasDue && !later.IsZero() { // It waits on purpose, perhaps since an edit.
			c.waited = 0
			c.running = false
			return
		}
	}
	if c.running {
		c.waited += passed
	}
	c.running = true
}

// whoIsDue returns the addresses that are due and count, and when others may be; zero: never.
func (c *outageCase) whoIsDue(start, now time.Time) (due []string, later time.Time) {
	people, later := oncall.DueNow(c.catalog, c.recipients, start, now)
	for _, p := range people {
		if c.counts(p.Address, now) {
			due = append(due, p.Address)
		}
	}
	return due, later
}

// isAcknowledged reports whether an outage is acknowledged. "Remind me" ends at its time, also if no mailer stores that.
func (s *story) isAcknowledged(outage string, now time.Time) bool {
	by := events.AcknowledgedBy(outage, s.answers)
	return by != nil && (by.Ends.IsZero() || now.Before(by.Ends))
}

// hasFailure reports whether a notification of a person has failed. That proves that she was due, also before this node started.
func (s *story) hasFailure() bool {
	for _, v := range s.verdicts {
		if v.failure != "" && isPerson(v.to) {
			return true
		}
	}
	return false
}
