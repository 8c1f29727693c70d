package dashboard

import (
	"cmp"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/turns"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	mePath      = "/me"
	mostMyTurns = 6
)

// meData is the data of the page about its reader.
type meData struct {
	File            events.Person // without a name: she has none of her own
	Zone, Today     string
	Turns           []myTurn
	Steps           []myStep
	Test            apiTrial
	Drill           myDrill
	Swaps, Absences changes
	MayChange       bool
	Feed            myFeed
	Colleagues      []string // for whom she may make a login link
}

type myTurn struct {
	Rota, When, Link string
	In               time.Duration // until it begins; 0: it runs
}

type myFeed struct {
	access.Feed
	Problem       string
	Since         string
	Path, Address string
	App           template.URL // opens a calendar app
	Guessed       bool         // Address is made from the request, and may lack a path
	Local         bool         // only this machine can open it
}

// Title returns the title of the browser's tab.
func (meData) Title() string { return "My page" }

// HasForm keeps a browser without scripts from emptying the form.
func (meData) HasForm() {}

func (d *Dashboard) me(r *http.Request) (meData, error) {
	v := d.dutyView(r)
	file, own := v.who.File()
	if !own {
		return meData{Colleagues: v.who.Colleagues()}, nil
	}
	if !v.known {
		return meData{}, errStillReading
	}
	loc := roster.Zone(v.Catalog, file.Name)
	m := meData{File: file, Zone: loc.String(), Today: v.Now.In(loc).Format(time.DateOnly), MayChange: v.barred == nil, Test: d.own.of(file.Name).results()}
	m.Colleagues = v.who.Colleagues()
	m.Steps, m.Feed = stepsOf(file, m.Test), d.myFeed(r, file.Name, loc)
	if len(file.Steps) > 0 {
		m.Drill = d.myDrill(r.Context(), v.Catalog, file.Name, loc)
	}
	all := turns.Of(file.Name, v.Catalog.Rotas, v.Now, v.Now.AddDate(1, 0, 0))
	for _, t := range all[:min(len(all), mostMyTurns)] {
		link := turnLink(t.Rota, moment.Later(t.From, v.Now), loc) + "&me=1"
		m.Turns = append(m.Turns, myTurn{t.Rota, fromTo(t.From, t.Until, loc, v.Now), link, max(0, t.From.Sub(v.Now))})
	}
	m.Swaps = v.changes(loc, func(s events.Swap) bool { return v.concerns(s, file.Name) }, nil)
	m.Absences = v.changes(loc, nil, func(a events.Absence) bool { return a.Person == file.Name })
	return m, nil
}

// concerns reports whether a person has made a swap, gets a turn by it, or loses one.
func (v *dutyView) concerns(s events.Swap, person string) bool {
	if s.Person == person || s.By == person {
		return true
	}
	r, _ := v.rota(s.Rota)
	r.Swaps = r.Swaps[:max(0, slices.IndexFunc(r.Swaps, func(o events.Swap) bool { return o.ID == s.ID }))]
	return slices.ContainsFunc(shiftsIn(&r, s.From, s.Until, samePeople), func(before events.Shift) bool {
		return slices.ContainsFunc(before.People, func(p string) bool { return events.PersonName(p) == person })
	})
}

func (d *Dashboard) myFeed(r *http.Request, person string, loc *time.Location) myFeed {
	state, err := d.access.Feed(r.Context(), person)
	if err != nil {
		return myFeed{Problem: err.Error()}
	}
	if state.Secret == "" {
		return myFeed{}
	}
	f := myFeed{Feed: state, Since: dayAndTime(state.Made, loc, d.now()), Path: feedPath + person + "/" + state.Secret + feedEnd, Guessed: d.configuredPage() == ""}
	f.Address = strings.TrimSuffix(cmp.Or(d.configuredPage(), d.access.Page(r, root(r))), "/") + f.Path
	if u, err := url.Parse(f.Address); err == nil {
		u.Scheme = "webcal"
		f.App, f.Local = template.URL(u.String()), isOnlyLocal(u) //nolint:gosec // The scheme is ours.
	}
	return f
}
