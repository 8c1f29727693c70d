package customer

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/internal/view/past"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Day is a day of a component, in UTC.
type Day struct {
	From   time.Time
	State  State         // the worst; Unknown: it wasn't monitored
	Lasted time.Duration // how long its incidents lasted on that day; without one, how long checks were down
	Link   string        // the id of its worst incident, or else of its maintenance
}

// firstDay returns the beginning of the first day that a page shows.
func (m *maker) firstDay() time.Time { return past.First(events.Day, Days, m.Now) }

// uptimes returns the times of a component on each day.
func (m *maker) uptimes(component string) (days [Days]past.Times) {
	for _, c := range m.checks[component] {
		announced := func(from, until time.Time) time.Duration { return length(m.planned[c], interval{from, until}) }
		past.AddUp(days[:], events.Day, m.firstDay(), m.Summaries[c], func(s *events.Summary) past.Times { return past.Public(s, announced) })
	}
	return days
}

// length returns how much of a union lies in an interval.
func length(all []interval, in interval) (sum time.Duration) {
	for _, i := range all {
		if i = i.within(in); !i.empty() {
			sum += i.until.Sub(i.from)
		}
	}
	return sum
}

func (m *maker) available(component string) *float64 {
	var sum past.Times
	for _, u := range m.uptimes(component) {
		sum = sum.Plus(u)
	}
	return sum.Percent()
}

func (m *maker) days(component string, now State, stories []*story, p *Page) []Day {
	var stretches []stretch
	var down []interval
	for _, s := range stories {
		for _, one := range s.stretches[component] {
			stretches, down = append(stretches, one), append(down, one.interval)
		}
	}
	down = union(down)
	for _, w := range p.Maintenance {
		if slices.Contains(w.Components, component) {
			stretches = append(stretches, stretch{interval{w.From, w.Until}, InMaintenance, w.ID})
		}
	}
	days := make([]Day, Days)
	for n, u := range m.uptimes(component) {
		from := m.firstDay().Add(time.Duration(n) * day)
		d, whole := Day{From: from, State: Operational}, interval{from, moment.Earlier(from.Add(day), m.Now.Add(time.Nanosecond))}
		for _, s := range stretches {
			if !s.within(whole).empty() && worse(d.State, s.state) != d.State {
				d.State, d.Link = s.state, s.link
			}
		}
		switch today := n == Days-1; {
		case d.State.Down():
			d.Lasted = length(down, interval{from, moment.Earlier(whole.until, p.Time)})
		case today && now.Down(): // It is too young for an incident.
			d.State, d.Link = now, ""
		case d.Link == "" && u.Up+u.Down == 0 && (!today || now == Unknown):
			d.State = Unknown
		default:
			d.Lasted = u.Down.Duration()
		}
		days[n] = d
	}
	return days
}
