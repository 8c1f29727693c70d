package dashboard

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	calendarWeeks = 5
	mostTurns     = calendarWeeks * 7 * 24 // in a calendar
	colours       = 6                      // for people; see page.css
)

// onCallData is the data of the page about who is on call.
type onCallData struct {
	Calendars      []calendar
	Earlier, Later string // the values of "from" for other weeks; Earlier is empty for the present ones
}

// Title returns the title of the browser's tab.
func (onCallData) Title() string { return "On call" }

// calendar is some weeks of a rota, in the rota's zone.
type calendar struct {
	Rota, Zone string
	Now, Next  *views.Turn
	Days       []calendarDay // from a Monday on
}

type calendarDay struct {
	Date        time.Time
	Today, Past bool
	Duties      []duty
}

// duty is the part of a turn that lies in one day.
type duty struct {
	People  string // empty: nobody
	From    string // the time of day; empty: since the day before
	Because string
	Colour  int
}

func (d *Dashboard) onCall(r *http.Request) (any, error) {
	at, ahead := now(), 0
	if text := r.URL.Query().Get("from"); text != "" {
		from, err := time.Parse(time.DateOnly, text)
		if err != nil || from.After(at.AddDate(5, 0, 0)) {
			return nil, problem{http.StatusBadRequest, "from: want a day in the next five years, such as " + at.Format(time.DateOnly)}
		}
		ahead = max(0, int(from.Sub(at.UTC().Truncate(events.Day.Length()))/events.Day.Length()))
	}
	day := func(days int) string { return at.UTC().AddDate(0, 0, days).Format(time.DateOnly) }
	data := onCallData{Later: day(ahead + 7*calendarWeeks)}
	if ahead > 0 {
		data.Earlier = day(max(0, ahead-7*calendarWeeks))
	}
	var rotas map[string]events.Rota
	d.watch.withBoard(r.Context(), func(b *board.Board) { rotas = b.Known().Rotas })
	for _, name := range slices.Sorted(maps.Keys(rotas)) {
		data.Calendars = append(data.Calendars, calendarOf(rotas[name], at, ahead))
	}
	return data, nil
}

// calendarOf returns the weeks from the one that is so many days ahead.
func calendarOf(r events.Rota, at time.Time, ahead int) calendar {
	present := views.Rotas([]events.Rota{r}, at, 2)[0]
	c, first := calendar{Rota: present.Rota, Zone: present.Zone, Now: &present.Turns[0]}, at.In(present.Location).AddDate(0, 0, ahead)
	if len(present.Turns) > 1 {
		c.Next = &present.Turns[1]
	}
	day := func(i int) time.Time {
		return time.Date(first.Year(), first.Month(), first.Day()-(int(first.Weekday())+6)%7+i, 0, 0, 0, 0, present.Location)
	}
	turns, everybody := views.Rotas([]events.Rota{r}, day(0), mostTurns)[0].Turns, r.Everybody()
	for i := range 7 * calendarWeeks {
		from, until := day(i), day(i+1)
		one := calendarDay{Date: from, Today: !at.Before(from) && at.Before(until), Past: !at.Before(until)}
		for _, t := range turns {
			if !t.From.Before(until) || t.Until != nil && !t.Until.After(from) {
				continue
			}
			part := duty{People: strings.Join(t.People, ", "), Because: t.Because}
			if t.From.After(from) {
				part.From = t.From.In(present.Location).Format("15:04")
			}
			if len(t.People) > 0 {
				part.Colour = 1 + max(0, slices.Index(everybody, t.People[0]))%colours
			}
			one.Duties = append(one.Duties, part)
		}
		c.Days = append(c.Days, one)
	}
	return c
}
