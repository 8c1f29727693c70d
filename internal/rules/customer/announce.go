package customer

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// work is maintenance in a Record.
type work struct {
	ID         string    `json:"id"`
	Text       string    `json:"text"` // the public part of the reason; it may be empty
	From       time.Time `json:"from"`
	Until      time.Time `json:"until"`
	Components []named   `json:"components"`
	Adrift     bool      `json:"adrift,omitempty"` // the page has lost its checks after it began, so it ends as planned
	Daily      bool      `json:"daily,omitempty"`  // see occurrence
	Notes      []Note    `json:"notes"`            // the oldest first

	known time.Time // see occurrence
	ahead bool      // it hasn't begun
}

func (w *work) has(s Step) bool {
	return slices.ContainsFunc(w.Notes, func(n Note) bool { return n.Step == s })
}

// isRoutine reports whether a note only says that one more night of a daily line goes as it was announced.
func (w *work) isRoutine(n Note) bool {
	endsAsPlanned := n.Step == Completed && !w.has(NewEnd)
	return w.Daily && (n.Step == Begun || endsAsPlanned)
}

// ended returns the time of the last note; the zero time if more will follow.
func (w *work) ended() time.Time {
	if w.has(Completed) || w.has(CalledOff) {
		return w.Notes[len(w.Notes)-1].Time
	}
	return time.Time{}
}

func (w *work) touches(o *work) bool { return !w.From.After(o.Until) && !o.From.After(w.Until) }

func (w *work) affectsSame(o *work) bool {
	return len(w.Components) == len(o.Components) && !slices.ContainsFunc(w.Components, func(c named) bool { return !o.affects(c.ID) })
}

func (w *work) affects(component string) bool {
	return slices.ContainsFunc(w.Components, func(c named) bool { return c.ID == component })
}

func (w *work) goesOnAs(o *work) bool { return w.Text == o.Text && w.touches(o) && w.affectsSame(o) }

// successors says, in this order, what an announcement has become after an edit.
var successors = []func(was, now *work) bool{
	func(was, now *work) bool { return was.goesOnAs(now) && was.Until.Equal(now.Until) },
	(*work).goesOnAs,
	func(was, now *work) bool { return was.Text == now.Text && was.touches(now) },
	func(was, now *work) bool { return was.Until.Equal(now.Until) && was.affectsSame(now) },
	func(was, now *work) bool { return was.Text == now.Text && was.ahead && was.affectsSame(now) },
}

// announce adds to the Record what is announced, moved, begun and over.
func (m *maker) announce() {
	m.adopt()
	described := m.described()
	m.cover(described)
	wanted := m.wanted(described)
	next := map[*work]*work{}
	for _, was := range m.Record.Maintenance {
		was.ahead = was.From.After(m.now)
	}
	for _, follows := range successors {
		for _, was := range m.Record.Maintenance {
			if next[was] != nil || !was.ended().IsZero() {
				continue
			}
			if i := slices.IndexFunc(wanted, func(now *work) bool { return follows(was, now) }); i >= 0 {
				next[was] = wanted[i]
				wanted = slices.Delete(wanted, i, i+1)
			}
		}
	}
	for _, was := range m.Record.Maintenance {
		if was.ended().IsZero() {
			m.revise(was, next[was])
		}
	}
	for _, w := range wanted {
		// A node whose clock is ahead may have completed it.
		over := func(o *work) bool { return o.goesOnAs(w) && o.has(Completed) && o.Until.Equal(w.Until) }
		if !w.From.After(m.now.Add(Ahead)) && !slices.ContainsFunc(m.Record.Maintenance, over) {
			m.introduce(w)
		}
	}
}

// wanted returns the maintenance that is described now. Times that touch are one, if their words and components are the same.
func (m *maker) wanted(described []coverage) (joined []*work) {
	var all []*work
	byID := map[string]*work{}
	for _, c := range described {
		w := byID[c.ID]
		if w == nil {
			w = &work{ID: c.ID, Text: c.occurrence.text, From: c.From, Until: c.Until, Daily: c.occurrence.daily, known: c.occurrence.known}
			all, byID[c.ID] = append(all, w), w
		}
		w.Components = append(w.Components, m.component(c.Component).named())
	}
	for _, w := range all {
		i := slices.IndexFunc(joined, func(o *work) bool { return o.goesOnAs(w) })
		// A window that recurs without a pause would get a later end every day.
		if i < 0 || w.From.Equal(joined[i].Until) && w.known.Before(w.From) {
			joined = append(joined, w)
		} else {
			joined[i].Until = moment.Later(joined[i].Until, w.Until)
		}
	}
	return joined
}

// soon is how soon maintenance must begin to get only the message that it has begun. The clock of its author may be ahead.
const soon = 10 * time.Second

// introduce announces maintenance.
func (m *maker) introduce(w *work) {
	w.ID = unused(w.ID, func(id string) bool {
		return slices.ContainsFunc(m.Record.Maintenance, func(o *work) bool { return o.ID == id })
	})
	m.Record.Maintenance = append(m.Record.Maintenance, w)
	at := m.now
	if m.imports() { // Format 3 didn't store that time. It wasn't before the files were written.
		at = moment.Later(w.From.Add(-Ahead), m.page.Edited)
		if w.known.Before(w.From) {
			at = moment.Later(at, w.known)
		}
	}
	m.note(w, Announced, stamp(moment.Earlier(at, moment.Earlier(w.From, m.now))))
	w.Notes[0].Quiet = !m.imports() && (w.From.Sub(m.now) < soon || m.nextNight(w))
	m.revise(w, w)
}

// imports reports whether the maintenance that is described now was on the page before it had a Record.
func (m *maker) imports() bool { return m.first && !m.New }

// nextNight reports whether maintenance is only one more night of a line that was announced before, and has come into range.
func (m *maker) nextNight(w *work) bool {
	return slices.ContainsFunc(m.Record.Maintenance, func(o *work) bool {
		isAlike := o.ahead && o.Text == w.Text && o.affectsSame(w) && o.ended().IsZero()
		apart := w.From.Sub(o.From)
		isNext := w.From.After(m.now.Add(Ahead-day)) && apart.Abs() < 2*day
		isWeekLater := w.Daily && o.Daily && (apart-7*day).Abs() <= time.Hour // A line may skip weekends, and summer time may end.
		return isAlike && (isNext || isWeekLater)
	})
}

// revise brings maintenance in the Record up to date. described is what the files and silences say about it; nil if they no longer have it.
func (m *maker) revise(w, described *work) {
	if described != nil {
		m.amend(w, described)
	}
	if !w.From.After(m.now) && !w.has(Begun) {
		m.note(w, Begun, w.From)
	}
	gone := described == nil
	begun := w.has(Begun)
	// Suppose somebody edits a component during its maintenance, and the page loses the checks that were covered. The maintenance is gone
	// from the page's view, but nobody has said that it is over. So it is adrift, and ends as planned.
	w.Adrift = gone && begun && (w.Adrift || m.affectsEdited(w))
	stillAdrift := w.Adrift && w.Until.After(m.now)
	if !gone || stillAdrift {
		return
	}
	if !begun {
		m.note(w, CalledOff, m.now)
		return
	}
	w.Until = moment.Later(w.From, moment.Earlier(w.Until, m.now))
	m.note(w, Completed, w.Until)
}

// amend gives maintenance in the Record the text, times and components that are described, and adds a note if they differ. Once it has begun,
// its beginning stays.
func (m *maker) amend(w, described *work) {
	if !w.has(Begun) { // Afterwards, mails about its beginning may be under way.
		w.Daily = described.Daily
	}
	beginsInThePast := !w.From.After(m.now) && !described.From.After(m.now)
	if beginsInThePast && !w.has(Begun) {
		m.note(w, Begun, w.From)
	}
	begun := w.has(Begun)
	was := *w
	if !begun {
		w.From = described.From
	}
	w.Until = described.Until
	w.Text = described.Text
	w.Components = described.Components
	moved := !w.From.Equal(was.From) || !w.Until.Equal(was.Until)
	switch {
	case !w.affectsSame(&was):
		m.note(w, Changed, m.now)
	case moved && begun:
		m.note(w, NewEnd, m.now)
	case moved:
		m.note(w, Moved, m.now, "old_from", m.words.Moment(was.From))
	case w.Text != was.Text: // Like a correction, that is no news.
		m.note(w, Changed, m.now)
		w.Notes[len(w.Notes)-1].Quiet = true
	}
}

// affectsEdited reports whether the maintenance affects a component that was edited just now.
func (m *maker) affectsEdited(w *work) bool {
	return slices.ContainsFunc(w.Components, func(n named) bool {
		c := m.component(n.ID)
		return c != nil && c.edited
	})
}

// note adds a note. values has more placeholders for its text.
func (m *maker) note(w *work, s Step, at time.Time, values ...string) {
	id := unused(ID(w.ID, string(s)), func(id string) bool { return slices.ContainsFunc(w.Notes, func(n Note) bool { return n.ID == id }) })
	if len(w.Notes) > 0 {
		at = moment.Later(at, w.Notes[len(w.Notes)-1].Time)
	}
	values = append(values, "from", m.words.Moment(w.From), "until", m.words.Moment(w.Until), "components", m.words.List(labels(w.Components)))
	n := Note{ID: id, Time: at, Step: s, Heading: m.words.Say(s.Key()), Title: m.titleOf(w), Text: m.words.Say(steps[s].text, values...), Quiet: m.imports()}
	if s == Announced {
		n.Labels, n.Heading, n.Quiet = labels(w.Components), m.words.Say(words.Maintenance), false
	}
	w.Notes = append(w.Notes, n)
}

func (m *maker) titleOf(w *work) string { return cmp.Or(w.Text, m.words.Say(words.PlannedTitle)) }

func labels(components []named) (all []string) {
	for _, c := range components {
		all = append(all, c.Label)
	}
	return all
}

// adopt adds the maintenance that format 3 has stored: to the first Record, and after a time in which only such nodes ran.
func (m *maker) adopt() {
	for _, p := range m.Planned {
		missed := p.Until.After(m.Changed) && !p.Until.After(m.now) && !slices.ContainsFunc(m.Record.Maintenance, func(w *work) bool {
			return w.ID == p.ID || w.Text == p.Text && w.touches(&work{From: p.From, Until: p.Until})
		})
		if p.Page != m.page.Name || !m.first && !missed {
			continue
		}
		w := &work{ID: p.ID, Text: p.Text, From: stamp(p.From), Until: stamp(p.Until)}
		if w.Text == (words.Words{}).Say(words.PlannedTitle) {
			w.Text = ""
		}
		for _, key := range p.Components {
			w.Components = append(w.Components, m.byKey(key))
		}
		checks := slices.Compact(slices.SortedFunc(slices.Values(p.Checks), events.Check.Compare))
		for _, c := range m.Components { // It covered its checks in every component.
			if slices.ContainsFunc(m.checks[c.ID], func(one events.Check) bool { return slices.Contains(checks, one) }) || w.affects(c.ID) {
				m.Covers = append(m.Covers, coverage{ID: p.ID, Component: c.ID, Checks: checks, From: w.From, Until: w.Until})
			}
		}
		m.note(w, Announced, w.From.Add(-Ahead))
		m.Record.Maintenance = append(m.Record.Maintenance, w)
	}
}
