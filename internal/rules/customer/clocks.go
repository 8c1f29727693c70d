package customer

import (
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// If a Record is from the future, either its writer's clock was ahead, or this node's is behind. The Record can't tell which. So the page goes
// on from now, in a way that repeats nothing and loses nothing if now is the wrong one of the two.

// By how much the last writer's clock may have been ahead.
const (
	usualClock = 10 * time.Minute
	wrongClock = 2 * day
)

// mostTold limits tracked.Told. If more outages have ended after now, it is this clock that is wrong.
const mostTold = 1000

// impossible reports whether the clock can't be right, as after a boot in 1970. Nothing is stored then.
func (f *Facts) impossible() bool { return f.Now.Before(moment.Earliest) }

// inFuture reports whether a time is later than clocks usually differ.
func (m *maker) inFuture(t time.Time) bool { return t.Sub(m.now) >= usualClock }

// allowForClocks keeps this node from undoing what one with a faster clock has done.
func (m *maker) allowForClocks() {
	switch ahead := m.Changed.Sub(m.now); {
	case ahead <= 0:
	case ahead < usualClock || m.impossible():
		m.now = m.Changed
	case ahead > wrongClock:
		m.leaveFuture()
	}
}

// leaveFuture moves what would keep the page waiting for days to now. Incidents that are over and finished days stay as they are.
func (m *maker) leaveFuture() {
	m.notAfterNow(&m.Created, &m.Forgotten)
	for to, since := range m.Recipients {
		m.Recipients[to] = moment.Earlier(since, m.now)
	}
	for _, c := range m.Components {
		c.Counted = moment.Earlier(c.Counted, m.now.Truncate(day))
		m.notAfterNow(&c.Added, &c.Recovered)
		for i := range c.Members {
			m.notAfterNow(&c.Members[i].From, &c.Members[i].Until)
		}
	}
	for _, s := range m.Incidents {
		for i, e := range s.Entries { // They were mailed, and would be news once more.
			s.Entries[i].Quiet = e.Quiet || e.Time.After(m.now)
		}
		if s.open() {
			m.bringForward(s)
		}
	}
}

// bringForward lets an open incident have begun by now, so that it can end.
func (m *maker) bringForward(s *story) {
	m.notAfterNow(&s.Began, &s.Recovered)
	for i := range s.Entries {
		m.notAfterNow(&s.Entries[i].Time)
	}
	for _, p := range s.Parts {
		for i := range p.Stretches {
			m.notAfterNow(&p.Stretches[i].From, &p.Stretches[i].Until)
		}
	}
}

func (m *maker) notAfterNow(times ...*time.Time) {
	for _, t := range times {
		*t = moment.Earlier(*t, m.now)
	}
}

// resume lets a component take new outages although it has had all up to a time in the future. It notes those that it has had, by their ids.
func (m *maker) resume(c *tracked, settings events.Component) {
	if m.inFuture(c.Since) {
		told := map[string]time.Time{}
		maps.Copy(told, c.Told)
		_, p := m.openWith(c)
		for _, o := range m.Outages {
			until := stamp(o.Until)
			if until.After(m.now) && !until.After(c.Since) && !p.has(o.ID) && m.hasCheck(settings, o.Check) {
				told[o.ID] = until
			}
		}
		if len(told) <= mostTold {
			c.Since, c.Told = m.now, told
		}
	}
	maps.DeleteFunc(c.Told, func(_ string, until time.Time) bool { return until.Before(c.Since.Add(-day)) })
}

// byNow returns an outage of a component without the times that a fast clock has given it. The log is right that it has begun, or ended.
func (m *maker) byNow(c *tracked, o Outage) Outage {
	_, p := m.openWith(c)
	switch {
	case p.has(o.ID) && m.inFuture(o.Until):
		if c.Told == nil {
			c.Told = map[string]time.Time{}
		}
		c.Told[o.ID] = stamp(o.Until)
		o.From, o.Until = moment.Earlier(o.From, c.Since), m.now
	case p.has(o.ID):
		o.From = moment.Earlier(o.From, c.Since)
	case o.Until.IsZero() && m.inFuture(o.From):
		o.From = m.now.Add(-m.page.After.Duration())
	}
	return o
}
