package customer

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Day is a day of a component, in UTC.
type Day struct {
	From   time.Time
	State  State         // the worst; Unknown: it wasn't monitored
	Lasted time.Duration // how long its incidents lasted on that day; without one, how long checks were down
	Link   string        // the id of its worst incident, or else of its maintenance
}

// tally is the availability of a component on a day, added up over its checks.
type tally struct {
	Up        events.Millis            `json:"up_ms"`
	Down      events.Millis            `json:"down_ms,omitempty"`
	Incidents map[string]events.Millis `json:"incidents,omitempty"` // their parts of Down, in case they are withdrawn
}

// daySettles is how long after its end all summaries of a day are stored.
const daySettles = time.Hour

// firstDay returns the beginning of the first day that a page shows.
func (m *maker) firstDay() time.Time { return past.First(events.Day, Days, m.now) }

func date(t time.Time) string { return t.UTC().Format(time.DateOnly) }

// Uncounted returns the checks whose summaries the pages need, sorted.
func (f *Facts) Uncounted() (all []events.Check) {
	for i := range f.Catalog.Pages {
		m := f.maker(&f.Catalog.Pages[i])
		for _, c := range m.Components {
			for _, one := range m.members(c) {
				all = append(all, one.Check)
			}
		}
	}
	slices.SortFunc(all, events.Check.Compare)
	return slices.Compact(all)
}

// count puts the days that are finished into the Record, and drops what only they needed.
func (m *maker) count() {
	until := moment.Earlier(m.Summed, m.now).Add(-daySettles).UTC().Truncate(day)
	for _, c := range m.Components {
		unread := func(one member) bool { _, ok := m.Summaries[one.Check]; return !ok }
		if !until.After(c.Counted) || moment.Later(c.Counted, m.firstDay()).Before(m.Unsummed) || slices.ContainsFunc(m.members(c), unread) {
			continue
		}
		all := m.tallies(c)
		maps.DeleteFunc(all, func(d string, _ tally) bool { return d < date(m.firstDay()) || d >= date(until) && !c.finished(d) })
		c.Days, c.Counted = all, until
		c.Members = slices.DeleteFunc(c.Members, func(one member) bool { return !one.Until.IsZero() && one.Until.Before(until) })
		c.Since = moment.Later(c.Since, until.Add(-wrongClock)) // No outage that ended before is looked at again.
		needed := until.Add(-wrongClock)
		for _, sp := range m.spans(c) {
			needed = moment.Earlier(needed, sp.outage.From)
		}
		m.Covers = slices.DeleteFunc(m.Covers, func(one coverage) bool { return one.Component == c.ID && one.Until.Before(needed) })
	}
}

// finished reports whether the Record has a day. After a wrong clock, that may be one after Counted.
func (c *tracked) finished(date string) bool {
	_, ok := c.Days[date]
	return ok
}

// tallies returns the days of a component: those in the Record, and the later ones from the summaries.
func (m *maker) tallies(c *tracked) map[string]tally {
	all := map[string]tally{}
	maps.Copy(all, c.Days)
	incidents := map[string]interval{}
	for _, s := range m.Incidents {
		if p := s.part(c.ID); p != nil && p.Measured != "" && (s.open() || s.Ended.After(c.Counted)) {
			const slack = 2 * time.Second // Each arbiter counts from when it hears of an event.
			incidents[s.ID] = interval{p.Stretches[0].From.Add(-slack), p.Stretches[len(p.Stretches)-1].interval().until.Add(slack)}
		}
	}
	plannedFor := m.planned(c)
	for _, one := range m.members(c) {
		planned := plannedFor(one.Check)
		announced := func(from, until time.Time) time.Duration { return length(planned, interval{from, until}) }
		for i := range m.Summaries[one.Check] {
			s := &m.Summaries[one.Check][i]
			if s.From.Before(c.Counted) || c.finished(date(s.From)) {
				continue
			}
			times := func(in interval) past.Times {
				return past.Public(new(summary.Within(*s, in.from, in.until)), announced)
			}
			had, t := interval{one.From, one.Until}, all[date(s.From)]
			sum := times(had)
			t.Up += sum.Up + c.upBeforeReturn(one, s, m.now)
			t.Down += sum.Down
			for id, in := range incidents {
				if sum.Down > 0 {
					t.blame(id, times(in.within(had)).Down)
				}
			}
			all[date(s.From)] = t
		}
	}
	return all
}

func (t *tally) blame(incident string, down events.Millis) {
	if down <= 0 {
		return
	}
	if t.Incidents == nil {
		t.Incidents = map[string]events.Millis{}
	}
	t.Incidents[incident] += down
}

// upBeforeReturn returns the up time that a summary seems to have while a member was away, if it left and came back in that period.
// Suppose a check is paused from 04:00 to 10:00. Its summary doesn't say when, so summary.Within takes it to have run until 18:00.
// A report counts those six hours, and the page must not lose them. If the summary lacks no time, the host was with another customer instead.
func (c *tracked) upBeforeReturn(one member, s *events.Summary, now time.Time) events.Millis {
	end := moment.Earlier(s.From.Add(s.Period.Length()), now)
	paused := events.Millis(end.Sub(moment.Later(s.From, s.First))) - s.Up - s.Down - s.Silenced - s.Blind
	for _, earlier := range slices.Backward(c.Members) {
		hasLeft := earlier.Check == one.Check && earlier.Until.After(s.From) && !earlier.Until.After(one.From)
		if hasLeft && one.From.Before(end) {
			return max(min(summary.Within(*s, earlier.Until, one.From).Up, paused), 0)
		}
	}
	return 0
}

// length returns how much of a union lies in an interval.
func length(all []interval, in interval) (sum time.Duration) {
	for _, i := range all {
		sum += i.within(in).length()
	}
	return sum
}

// times returns a day without the incidents that were withdrawn.
func (m *maker) times(t tally) past.Times {
	for id, down := range t.Incidents {
		if s := m.incident(id); s != nil && s.Ending == Withdrawn {
			t.Down -= down
		}
	}
	return past.Times{Up: t.Up, Down: max(t.Down, 0)}
}

// colour is a time that colours the days of a component.
type colour struct {
	interval
	state State
	link  string
}

// colours returns the incidents and the maintenance of a component.
func (m *maker) colours(c *tracked) (all []colour) {
	for _, s := range m.Incidents {
		if p := s.part(c.ID); p != nil && s.Ending != Withdrawn {
			for _, one := range p.Stretches {
				all = append(all, colour{one.interval(), one.State, s.ID})
			}
		}
	}
	for _, w := range m.Record.Maintenance {
		if w.affects(c.ID) && !w.has(CalledOff) {
			all = append(all, colour{interval{w.From, w.Until}, InMaintenance, w.ID})
		}
	}
	return all
}

// days returns the days of a component that has a state now, and its availability.
func (m *maker) days(c *tracked, now State) ([]Day, *float64) {
	colours, tallies := m.colours(c), m.tallies(c)
	var down []interval
	for _, one := range colours {
		if one.state.Down() {
			down = append(down, one.interval)
		}
	}
	down = union(down)
	var sum past.Times
	days := make([]Day, Days)
	for n := range days {
		from := m.firstDay().Add(time.Duration(n) * day)
		d, whole, u := Day{From: from, State: Operational}, interval{from, moment.Earlier(from.Add(day), m.now.Add(time.Nanosecond))}, m.times(tallies[date(from)])
		for _, one := range colours {
			if !one.within(whole).empty() && worse(d.State, one.state) != d.State {
				d.State, d.Link = one.state, one.link
			}
		}
		_, known := tallies[date(from)]
		known = known && (u.Up+u.Down > 0 || len(tallies[date(from)].Incidents) > 0) || c.Patterns == "" && whole.until.After(moment.Later(m.Created, c.Added))
		switch today := n == Days-1; {
		case d.State.Down():
			d.Lasted = length(down, interval{from, moment.Earlier(whole.until, m.now.Truncate(time.Minute))})
		case today && now.Down(): // It is too young for an incident.
			d.State, d.Link = now, ""
		case d.Link == "" && !known && (!today || now == Unknown):
			d.State = Unknown
		default:
			d.Lasted = u.Down.Duration()
		}
		days[n], sum = d, sum.Plus(u)
	}
	return days, sum.Percent()
}
