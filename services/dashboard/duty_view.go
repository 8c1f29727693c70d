package dashboard

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/duty"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// dutyView is what one reader sees of swaps and absences. It asks package roster which buttons she gets, and needs no majority for that.
type dutyView struct {
	roster.Facts
	known  bool // the configuration has been read
	who    access.Person
	actor  roster.Actor
	barred error // why she may change nothing
	back   string
}

func (d *Dashboard) dutyView(r *http.Request) dutyView {
	v := dutyView{Now: d.now(), who: d.person(r), back: r.URL.RequestURI()}
	d.watch.withBoard(r.Context(), func(b *board.Board) { v.Catalog = b.Known() })
	v.Book = roster.Book{Swaps: v.Catalog.Swaps, Absences: slices.DeleteFunc(slices.Clone(v.Catalog.Absences), func(a events.Absence) bool { return a.ID == "" })}
	v.actor, v.barred = duty.Actor(v.who)
	v.known = v.Catalog.Checks != nil
	return v
}

var errStillReading = pageError{http.StatusServiceUnavailable, "This node is still reading who is on call. Try again in a moment, or on another node."}

// may reports whether the reader has the right to make a change.
func (v *dutyView) may(r roster.Request) bool {
	if v.barred != nil {
		return false
	}
	_, _, err := v.Decide(v.actor, r)
	return !refusal.Is(err, refusal.Forbidden)
}

// people returns the names of those who can be on call.
func (v *dutyView) people() (all []string) {
	for _, p := range v.Catalog.Logins.People {
		if len(p.Steps) > 0 {
			all = append(all, p.Name)
		}
	}
	return all
}

// changes lists swaps and absences that haven't ended.
type changes struct {
	Swaps, Absences []dutyChange
	More            int // that aren't listed
	Back            string
}

type dutyChange struct {
	ID             string // empty: it is in the person's file
	Person, Rota   string
	When, By, Void string
	MayUndo        bool
}

// changes returns the first of those that two functions accept; nil accepts none. Times of swaps are in loc; nil: in the zone of each rota.
func (v *dutyView) changes(loc *time.Location, swap func(events.Swap) bool, absence func(events.Absence) bool) changes {
	all, out := roster.List(v.Catalog, v.Now), changes{Back: v.back}
	add := func(to *[]dutyChange, c dutyChange) {
		if len(*to) == perPage {
			out.More++
			return
		}
		c.MayUndo = c.ID != "" && v.may(roster.Request{Kind: roster.Undo, ID: c.ID})
		*to = append(*to, c)
	}
	for _, s := range all.Swaps {
		if swap != nil && swap(s.Swap) {
			rota, _ := v.rota(s.Rota)
			when := fromTo(s.From, s.Until, cmp.Or(loc, rota.Location()), v.Now)
			add(&out.Swaps, dutyChange{ID: s.ID, Person: s.Person, Rota: s.Rota, When: when, By: s.By, Void: s.Void})
		}
	}
	for _, a := range all.Absences {
		if absence != nil && absence(a) {
			add(&out.Absences, dutyChange{ID: a.ID, Person: a.Person, When: roster.Days(a, roster.Zone(v.Catalog, a.Person)), By: a.By})
		}
	}
	return out
}

// dayAndTime formats a moment in a zone. It has the year only if that is in doubt.
func dayAndTime(t time.Time, loc *time.Location, now time.Time) string {
	if t.Sub(now).Abs() > 300*events.Day.Length() {
		return t.In(loc).Format("Mon 2 Jan 2006 15:04")
	}
	return t.In(loc).Format("Mon 2 Jan 15:04")
}

func fromTo(from, until time.Time, loc *time.Location, now time.Time) string {
	if from.In(loc).Format(time.DateOnly) == until.In(loc).Format(time.DateOnly) {
		return dayAndTime(from, loc, now) + until.In(loc).Format(" to 15:04")
	}
	return dayAndTime(from, loc, now) + " to " + dayAndTime(until, loc, now)
}
