package dashboard

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	turnPath = "/oncall/turn"
	// Of a turn that is longer than longestTurn, the page offers one week.
	longestTurn          = 32 * 24 * time.Hour
	nightFrom, nightTill = 18, 9              // hours of the day
	fieldTime            = "2006-01-02T15:04" // in a field of the type datetime-local
)

// turnLink returns the address of the page about the turn at a moment, with times in a zone.
func turnLink(rota string, at time.Time, loc *time.Location) string {
	return turnPath + "?" + url.Values{"rota": {rota}, "at": {strconv.FormatInt(at.Unix(), 10)}, "zone": {loc.String()}}.Encode()
}

// turnData is the data of the page on which people take a turn, or give it away.
type turnData struct {
	Rota, Zone, People, When string
	From, Until              time.Time // for the form, in Zone
	Parts                    []tab     // of the turn, which fill in the form
	Take                     bool
	Give                     []colleague
	Barred                   string // why she can do neither; empty if she hasn't logged in
	Changes                  changes
	Back                     string
}

type colleague struct {
	Name string
	Away bool // for some of that time
}

// Title returns the title of the browser's tab.
func (t turnData) Title() string { return "A turn in " + t.Rota }

// Still keeps the form as it is.
func (turnData) Still() {}

func (v *dutyView) rota(name string) (events.Rota, bool) {
	r, ok := v.Catalog.Rotas[strings.ToLower(name)]
	return r, ok
}

func (d *Dashboard) turn(r *http.Request) (turnData, error) {
	v, q := d.dutyView(r), r.URL.Query()
	rota, exists := v.rota(q.Get("rota"))
	loc, badZone := events.Location(cmp.Or(q.Get("zone"), rota.Location().String()))
	seconds, badTime := strconv.ParseInt(cmp.Or(q.Get("at"), "0"), 10, 36)
	at := moment.Later(time.Unix(seconds, 0), v.Now)
	switch {
	case !v.known:
		return turnData{}, errStillReading
	case !exists:
		return turnData{}, pageError{http.StatusNotFound, "There is no such rota."}
	case badZone != nil || badTime != nil:
		return turnData{}, pageError{http.StatusBadRequest, "This address is not complete. Choose a turn in the calendar."}
	}
	all := shiftsIn(&rota, moment.Later(at.Add(-longestTurn), v.Now), at.Add(longestTurn), samePeople)
	s := all[slices.IndexFunc(all, func(s events.Shift) bool { return s.Until.After(at) })]
	if s.Until.Sub(s.Since) >= longestTurn {
		s.Since, s.Until = at, moment.Earlier(s.Until, at.In(loc).AddDate(0, 0, 7))
	}
	t := turnData{Rota: rota.Name, Zone: loc.String(), People: named(s.People), When: fromTo(s.Since, s.Until, loc, v.Now), Back: "/oncall"}
	if s.Since.Equal(v.Now) {
		t.When = "Now, until " + dayAndTime(s.Until, loc, v.Now)
	}
	if q.Has("me") {
		t.Back = mePath
	} else if s.Since.Sub(v.Now) > 7*(calendarWeeks-1)*events.Day.Length() {
		t.Back += "?from=" + s.Since.UTC().Format(time.DateOnly)
	}
	t.choose(s, at.In(loc), q)
	v.back = t.Back
	v.offer(&t, s)
	t.Changes = v.changes(loc, func(o events.Swap) bool {
		return strings.EqualFold(o.Rota, rota.Name) && o.From.Before(s.Until) && s.Since.Before(o.Until)
	}, nil)
	return t, nil
}

// choose fills in the form with the whole turn, or with its part in the night after the day that was tapped.
func (t *turnData) choose(s events.Shift, day time.Time, q url.Values) {
	loc, night := day.Location(), q.Has("night")
	t.From, t.Until = s.Since.In(loc), s.Until.In(loc)
	from := moment.Later(s.Since, events.ClockTime(day.Year(), day.Month(), day.Day(), nightFrom, 0, loc))
	until := moment.Earlier(s.Until, events.ClockTime(day.Year(), day.Month(), day.Day()+1, nightTill, 0, loc))
	if !from.Before(until) || from.Equal(s.Since) && until.Equal(s.Until) {
		return
	}
	q.Del("night")
	whole := turnPath + "?" + q.Encode()
	t.Parts = []tab{{"Whole turn", whole, !night}, {"Night of " + day.Format("Mon 2 Jan"), whole + "&night=1", night}}
	if night {
		t.From, t.Until = from.In(loc), until.In(loc)
	}
}

// offer adds the buttons that the reader may use.
func (v *dutyView) offer(t *turnData, s events.Shift) {
	others := slices.DeleteFunc(v.people(), func(name string) bool { return name == t.People })
	file, own := v.who.File()
	t.Take = v.barred == nil && own && slices.Contains(others, file.Name)
	others = slices.DeleteFunc(others, func(name string) bool { return name == v.who.Name })
	if len(others) > 0 && v.may(roster.Request{Kind: roster.Take, Rota: t.Rota, Person: others[0], From: s.Since, Until: s.Until}) {
		for _, name := range others {
			t.Give = append(t.Give, colleague{name, slices.ContainsFunc(v.Catalog.Absences, func(a events.Absence) bool {
				return a.Person == name && a.From.Before(t.Until) && t.From.Before(a.Until)
			})})
		}
	}
	switch {
	case t.Take || t.Give != nil || v.who.Name == "":
	case v.barred != nil:
		t.Barred = "Only operators without a limit of hosts may swap turns. Ask an admin to do it for you."
	case len(file.Steps) == 0:
		t.Barred = "To take a turn, you need a file of your own in people.d, with steps."
	default:
		t.Barred = "Nobody else has steps in people.d, so nobody can take this turn."
	}
}
