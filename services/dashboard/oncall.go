package dashboard

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	calendarWeeks = 5
	colours       = 6 // for people; see page.css
)

// onCallData is the data of the page about who is on call.
type onCallData struct {
	Calendars      []calendar
	Changes        changes
	Unknown        bool   // the configuration hasn't been read
	HasPeople      bool   // somebody has steps, so turns can be swapped
	Earlier, Later string // the values of "from" for other weeks; Earlier is empty for the present ones
}

// Title returns the title of the browser's tab.
func (onCallData) Title() string { return "On call" }

// calendar is some weeks of a rota, in the rota's zone.
type calendar struct {
	Rota, Zone string
	Now, Next  string        // who is on call; empty: nobody
	HandOver   time.Time     // zero: never
	Days       []calendarDay // from a Monday on
}

type calendarDay struct {
	Date        time.Time
	Today, Past bool
	Duties      []dayDuty
	Away        []string
}

// dayDuty is the part of a turn that lies in one day.
type dayDuty struct {
	Link    string // to the turn's page; empty: this part is over
	Swapped bool
	People  string // empty: nobody
	From    string // the time of day; empty: since the day before
	Because string
	Colour  int
}

func (d *Dashboard) onCall(r *http.Request) (onCallData, error) {
	at, ahead := d.now(), 0
	if text := r.URL.Query().Get("from"); text != "" {
		from, err := time.Parse(time.DateOnly, text)
		if err != nil || from.After(at.AddDate(5, 0, 0)) {
			return onCallData{}, pageError{http.StatusBadRequest, "from: want a day in the next five years, such as " + at.Format(time.DateOnly)}
		}
		ahead = max(0, int(from.Sub(at.UTC().Truncate(events.Day.Length()))/events.Day.Length()))
	}
	day := func(days int) string { return at.UTC().AddDate(0, 0, days).Format(time.DateOnly) }
	data := onCallData{Later: day(ahead + 7*calendarWeeks)}
	if ahead > 0 {
		data.Earlier = day(max(0, ahead-7*calendarWeeks))
	}
	v := d.dutyView(r)
	for _, name := range slices.Sorted(maps.Keys(v.Catalog.Rotas)) {
		data.Calendars = append(data.Calendars, calendarOf(v.Catalog.Rotas[name], at, ahead))
	}
	data.Changes = v.changes(nil, func(events.Swap) bool { return true }, func(events.Absence) bool { return true })
	data.Unknown, data.HasPeople = !v.known, len(v.people()) > 0
	return data, nil
}

// calendarOf returns the weeks from the one that is so many days ahead.
func calendarOf(r events.Rota, at time.Time, ahead int) calendar {
	loc, present := r.Location(), r.Shifts(at, 2)
	c, first := calendar{Rota: r.Name, Zone: loc.String(), Now: named(present[0].People)}, at.In(loc).AddDate(0, 0, ahead)
	if len(present) > 1 {
		c.Next, c.HandOver = named(present[1].People), present[1].Since
	}
	day := func(i int) time.Time {
		return events.ClockTime(first.Year(), first.Month(), first.Day()-(int(first.Weekday())+6)%7+i, 0, 0, loc).In(loc)
	}
	for i := range 7 * calendarWeeks {
		c.Days = append(c.Days, dayOf(&r, day(i), day(i+1), at))
	}
	return c
}

func dayOf(r *events.Rota, from, until, at time.Time) calendarDay {
	day, everybody := calendarDay{Date: from, Today: !at.Before(from) && at.Before(until), Past: !at.Before(until)}, r.Everybody()
	for _, s := range shiftsIn(r, from, until, func(a, b events.Shift) bool { return samePeople(a, b) && a.Swap == b.Swap }) {
		part := dayDuty{People: named(s.People), Swapped: s.Swap != nil}
		if s.Turn != nil {
			part.Because = s.Turn.Because
		}
		if s.Since.After(from) {
			part.From = s.Since.In(from.Location()).Format("15:04")
		}
		if len(s.People) > 0 {
			part.Colour = 1 + max(0, slices.Index(everybody, s.People[0]))%colours
		}
		if s.Until.After(at) {
			part.Link = turnLink(r.Name, s.Since, from.Location())
		}
		day.Duties = append(day.Duties, part)
	}
	for _, a := range r.Away { // Her days are those of her own zone, so an hour of one may reach into this day.
		overlap := moment.Earlier(a.Until, until).Sub(moment.Later(a.From, from))
		if 2*overlap >= min(a.Until.Sub(a.From), until.Sub(from)) && !slices.Contains(day.Away, a.Person) {
			day.Away = append(day.Away, a.Person)
		}
	}
	return day
}

// shiftsIn returns the shifts of a rota, cut to the time between two moments. Neighbours that are the same are one.
func shiftsIn(r *events.Rota, from, until time.Time, same func(a, b events.Shift) bool) (all []events.Shift) {
	for at := from; at.Before(until); at = all[len(all)-1].Until {
		s := r.On(at)
		s.Since, s.Until = at, moment.Sooner(until, s.Until)
		if last := len(all) - 1; last >= 0 && same(all[last], s) {
			all[last].Until = s.Until
		} else {
			all = append(all, s)
		}
	}
	return all
}

func samePeople(a, b events.Shift) bool {
	return slices.EqualFunc(a.People, b.People, events.SameRecipient)
}

// named returns recipients as a rota's file has them.
func named(recipients []string) string {
	var all []string
	for _, r := range recipients {
		all = append(all, cmp.Or(events.PersonName(r), r))
	}
	return strings.Join(all, ", ")
}
