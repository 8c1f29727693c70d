package customer

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	together  = 10 * time.Minute // how soon after the beginning of an incident the outage of another component still belongs to it
	sameEntry = time.Minute      // how soon after a component another one must fail to get no entry of its own
)

// tell adds to the incidents what was measured and what people wrote, in the order in which it happened.
func (m *maker) tell() {
	var marks []mark
	ended := map[*tracked]time.Time{}
	for _, c := range m.Components {
		ended[c] = m.dropEnded(c)
	}
	for _, c := range m.Components {
		marks = append(marks, m.marks(c, ended[c])...)
	}
	slices.SortStableFunc(marks, func(a, b mark) int { return cmp.Or(a.compare(b), cmp.Compare(a.outage, b.outage)) })
	for updates := m.untold(); len(marks)+len(updates) > 0; {
		if len(updates) == 0 || len(marks) > 0 && !marks[0].at.After(updates[0].Time) {
			if m.takesDown(marks[0]) {
				m.calm(marks[0].at)
			}
			m.measured(marks[0])
			marks = marks[1:]
		} else {
			if !updates[0].During {
				m.calm(moment.Earlier(updates[0].Time, m.now))
			}
			m.written(updates[0])
			updates = updates[1:]
		}
	}
	m.calm(m.now)
	m.Wait = events.Millis(m.wait())
	for _, s := range m.Incidents {
		for i, e := range s.Entries {
			if e.Heading == "" {
				s.Entries[i].Heading = m.words.Say(Entry{Stage: e.Stage, Ending: e.Ending}.Key())
			}
		}
	}
	m.rename() // A person may have opened one again.
}

// takesDown reports whether an outage appears in a component that has none. Other marks may come again, so their times must end no incident.
func (m *maker) takesDown(k mark) bool {
	_, p := m.openWith(k.component)
	wasDown := p != nil && p.Measured.Down()
	return k.step() > 0 && !wasDown
}

// untold returns the updates that aren't in the Record yet, the oldest first.
func (m *maker) untold() (all []Update) {
	for _, u := range m.Updates {
		if u.Page != m.page.Name {
			continue
		}
		if s := m.incident(u.Incident); s == nil && u.Time.After(m.Forgotten) || s != nil && !s.has(u.ID) {
			all = append(all, u)
		}
	}
	slices.SortFunc(all, func(a, b Update) int { return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.ID, b.ID)) })
	return all
}

func (m *maker) begin(id string, at time.Time) *story {
	s := &story{ID: id, Began: at, Title: m.words.Say(words.TitleNone)}
	m.Incidents = append(m.Incidents, s)
	return s
}

// measured applies a mark. One that changes nothing may come again.
func (m *maker) measured(k mark) {
	c := k.component
	s, p := m.destination(c)
	wasDown := p != nil && p.Measured.Down()
	if !wasDown && !k.state.Down() { // Several outages have ended at once.
		if p != nil {
			p.follow(k)
		}
		return
	}
	if s == nil {
		s = m.incidentFor(k)
	}
	if k.step() > 0 {
		s.lastOutage = k.outage
	}
	known := p != nil && (s.ByHand || p.Measured != "" && !m.first && !s.Held) // A component that flaps is no news.
	p = s.affect(c.named(), m.words)
	p.Measured, c.Since = k.state, moment.Later(c.Since, k.at)
	p.follow(k)
	p.settle(cmp.Or(k.from, k.at))
	switch {
	case !k.state.Down():
		c.Recovered, s.Recovered = k.at, moment.Later(s.Recovered, k.at)
	case !wasDown:
		c.Relapses++
		if cmp.Or(k.from, k.at).Sub(c.Recovered) > longestCalm {
			c.Relapses = 0
		}
		if !known {
			m.detected(s, p, k.at)
		}
	}
}

// incidentFor returns the incident for the outage of a component that is in none.
func (m *maker) incidentFor(k mark) *story {
	from := cmp.Or(k.from, k.at)
	for _, s := range slices.Backward(m.Incidents) {
		if s.open() && !s.ByHand && (from.Sub(s.Began) < together || s.lastOutage == k.outage) {
			return s
		}
	}
	return m.begin(unused(ID(m.page.Name, k.outage), func(id string) bool { return m.incident(id) != nil }), from)
}

// detected says that a component has failed. Soon after another one, it joins that one's entry, unless that is stored already. If many fail
// one after the other, recipients get two mails a minute at most; format 3 sent one.
func (m *maker) detected(s *story, p *part, at time.Time) {
	e, mailed := told{Time: at, Stage: Detected}, 0
	for i, o := range slices.Backward(s.Entries) {
		switch {
		case o.Stage != Detected || at.Sub(o.Time) > sameEntry:
		case o.found != nil && e.ID == "":
			e, s.Entries = o, slices.Concat(s.Entries[:i], s.Entries[i+1:])
		case !o.Quiet:
			mailed++
		}
	}
	if e.ID == "" {
		e.Quiet = mailed > 1 || mailed > 0 && m.first
	}
	e.found = added(e.found, p.Label)
	e.Text = m.words.Say(words.DetectedText, "components", m.words.List(e.found))
	if e.ID == "" {
		s.sayMeasured(e, at)
	} else {
		s.say(e)
	}
}

// calm ends the incidents whose checks have been up for long enough by a time.
func (m *maker) calm(by time.Time) {
	for _, s := range m.Incidents {
		at := m.steady(s)
		if at.IsZero() || at.After(by) {
			continue
		}
		if !m.first { // An edit may have shortened the wait.
			if m.wait() < m.Wait.Duration() { // The incident may have no component left that has noted the edit.
				at = by
			}
			for _, p := range s.Parts {
				if c := m.component(p.ID); c != nil {
					at = moment.Later(at, moment.Earlier(c.Since, by))
				}
			}
		}
		e := told{Time: at, Stage: Resolved, Text: m.words.Say(words.RecoveredText)}
		if !s.measured() || slices.ContainsFunc(s.Parts, func(p *part) bool { return p.Lost }) {
			e.Ending, e.Text = Closed, m.words.Say(words.ClosedText)
		}
		s.end(s.Recovered, e.Ending)
		s.sayMeasured(e, s.Recovered)
	}
}

// written applies what a person wrote.
func (m *maker) written(u Update) {
	s := m.incidentOf(u)
	e := told{ID: u.ID, Time: u.Time, Stage: u.Stage}
	switch {
	case s.Ending == Withdrawn: // The update has crossed a withdrawal, which is final.
	case u.Withdraws:
		e.Ending = Withdrawn
		s.end(cmp.Or(s.Ended, u.Time), Withdrawn)
	default:
		m.endOrReopen(s, u)
	}
	for _, key := range u.Components {
		p := s.affect(m.byKey(key), m.words)
		if s.open() {
			p.Declared = u.Impact
			p.settle(u.Time)
		}
	}
	s.say(e)
}

// incidentOf returns the incident that an update is about, and adds it if the Record lacks it.
func (m *maker) incidentOf(u Update) *story {
	if s := m.incident(u.Incident); s != nil {
		return s
	}
	s := m.begin(u.Incident, u.Time)
	if u.Opens {
		s.ByHand = true
		s.Held = true
	} else { // An outage had opened it, and it lost its checks before it was stored.
		s.Recovered = u.Time
	}
	return s
}

// endOrReopen applies the stage of an update to an incident that isn't withdrawn.
func (m *maker) endOrReopen(s *story, u Update) {
	// Before a page had its first Record, release 0.3 computed its incidents from the log. It showed one whose outages it didn't
	// find as over. It stays so, and nobody gets a late end.
	shownAsOver := m.first && !s.ByHand && !s.measured()
	// There, any update during an outage let an automatic incident end by itself.
	endsAsInFormat3 := m.first && !s.ByHand && s.down()
	// The author knew that the incident was over, and nothing was said about it after her update.
	reopens := !s.open() && !u.During && !u.Time.Before(s.latest())
	switch {
	case shownAsOver:
		s.Ended = u.Time
	case u.Stage == Resolved:
		s.resolve(u.Time)
	case endsAsInFormat3:
		s.Held = false
	case reopens:
		s.Ended = time.Time{}
		s.Ending = ""
		s.Held = true
	}
}

// resolve applies that a person has declared the incident resolved.
func (s *story) resolve(at time.Time) {
	switch {
	case s.down(): // An outage was on its way when she wrote that. The incident ends by itself after that outage.
		s.Held = false
	case s.open():
		s.end(at, "")
	default: // It is over already. She knows that it was resolved, even if dmonitor has seen no recovery.
		s.Ending = ""
	}
}
