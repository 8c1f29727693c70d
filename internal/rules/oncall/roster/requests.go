package roster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/effects"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (f Facts) take(who Actor, r Request) (step, error) {
	rota, noRota := RotaOf(f.Catalog, r.Rota)
	p, noPerson := personOf(f.Catalog, cmp.Or(r.Person, who.Name))
	if err := cmp.Or(noRota, noPerson); err != nil {
		return step{}, err
	}
	cat := f.Catalog.WithDuties(f.Book.Swaps, f.Book.Absences, nil)
	rota = cat.Rotas[strings.ToLower(rota.Name)]
	s := events.Swap{ID: f.NewID, Rota: rota.Name, Person: p.Name, By: who.Name, Time: f.Now}
	s.From = moment.Later(r.From.UTC().Truncate(time.Second), f.Now)
	switch {
	case !r.Until.IsZero() && r.For != 0:
		return step{}, refusal.New(refusal.Invalid, "give either the end or the length")
	case !r.Until.IsZero():
		s.Until = r.Until.UTC().Truncate(time.Second)
	case r.For != 0:
		s.Until = cmp.Or(r.From, f.Now).Add(r.For).UTC().Truncate(time.Second)
	default:
		s.Until = rota.Shifts(s.From, 1)[0].Until.UTC()
	}
	if old, ok := f.repeated(&rota, r, s); ok {
		return step{Swap: &old, Summary: describeSwap(old, rota.Location())}, nil
	}
	switch {
	case !r.From.IsZero() && f.Now.Sub(r.From) > lately:
		return step{}, refusal.Newf(refusal.Invalid, "%s (%s) is in the past, which can't be changed; without a start, the swap begins now",
			oncall.Moment(r.From, rota.Location()), rota.Location())
	case s.Until.IsZero():
		return step{}, refusal.New(refusal.Invalid, "that turn has no end; say how long the swap lasts")
	}
	if err := f.span(s.From, s.Until); err != nil {
		return step{}, err
	}
	if err := fits(&rota, cat.Absences, who, s); err != nil {
		return step{}, err
	}
	after := f.Book
	after.Swaps = append(slices.Clone(after.Swaps), s)
	return step{Swap: &s, Changed: true, Summary: describeSwap(s, rota.Location()), after: after, from: s.From, until: s.Until}, nil
}

// repeated returns the swap that an earlier request like this one has made, if no later change has overruled it. wanted is the swap that
// the request would make now.
func (f Facts) repeated(rota *events.Rota, r Request, wanted events.Swap) (events.Swap, bool) {
	for _, old := range slices.Backward(rota.Swaps) {
		if old.Person != wanted.Person || !f.sameStart(old, wanted) || !f.sameEnd(old, wanted, r) {
			continue
		}
		overruled := firstWithout(rota, wanted.Person, wanted.From, old.Until) != nil
		if !overruled {
			return old, true
		}
	}
	return events.Swap{}, false
}

// sameStart reports whether what is left of an old swap begins when the wanted one does. If the old swap is under way, that is now.
func (f Facts) sameStart(old, wanted events.Swap) bool {
	restBegins := moment.Later(old.From, f.Now)
	return restBegins.Equal(wanted.From) && old.Covers(wanted.From)
}

// sameEnd reports whether an old swap has the end that a request asks for. Two forms of request get another end when they are sent again.
// The caller has checked sameStart.
func (f Facts) sameEnd(old, wanted events.Swap, r Request) bool {
	if old.Until.Equal(wanted.Until) {
		return true
	}
	// Bob takes the rest of Ann's turn, and his own follows. With the old swap in place, "the rest of the turn" has his own turn, too.
	restOfTurn := r.Until.IsZero() && r.For == 0
	if restOfTurn {
		return true
	}
	// Bob takes "an hour from now", and his client sends that again a moment later.
	fromNow := r.From.IsZero()
	sameLength := old.Until.Sub(old.From) == r.For
	madeLately := f.Now.Sub(old.Time) < lately
	return fromNow && sameLength && madeLately
}

// fits refuses a swap that the actor may not make, or that would have no effect.
func fits(rota *events.Rota, absences []events.Absence, who Actor, s events.Swap) error {
	loc := rota.Location()
	if !who.Admin && !strings.EqualFold(who.Name, s.Person) {
		if other := firstWithout(rota, who.Name, s.From, s.Until); other != nil {
			return refusal.Newf(refusal.Forbidden, "%s may give away only a turn that is hers or his alone. On call on %s (%s): %s. An admin can make this swap",
				who.Name, oncall.Moment(other.Since, loc), loc, oncall.Names(other.People))
		}
	}
	for _, a := range absences {
		if a.Person == s.Person && a.From.Before(s.Until) && s.From.Before(a.Until) {
			return refusal.Newf(refusal.Conflict, "%s is away from %s; choose another time, or undo that absence", s.Person, effects.Between(a.From, a.Until, loc))
		}
	}
	if firstWithout(rota, s.Person, s.From, s.Until) == nil {
		return refusal.Newf(refusal.Conflict, "%s is on call in %s at that time already", s.Person, rota.Name)
	}
	return nil
}

func (f Facts) away(who Actor, r Request) (step, error) {
	p, err := personOf(f.Catalog, cmp.Or(r.Person, who.Name))
	if err != nil {
		return step{}, err
	}
	if !who.Admin && !strings.EqualFold(who.Name, p.Name) {
		return step{}, refusal.Newf(refusal.Forbidden, "only %s or an admin may set that absence", p.Name)
	}
	loc := Zone(f.Catalog, p.Name)
	today := f.Now.In(loc).Format(time.DateOnly)
	first, last := daysOf(r, f.Now.In(loc))
	from, badFirst := midnight(first, 0, loc)
	until, badLast := midnight(last, 1, loc)
	if err := cmp.Or(badFirst, badLast); err != nil {
		return step{}, err
	}
	a := events.Absence{ID: f.NewID, Person: p.Name, From: moment.Later(from, f.Now), Until: until, By: who.Name}
	for _, old := range f.Book.Absences {
		if old.Person == a.Person && moment.Later(old.From, f.Now).Equal(a.From) && old.Until.Equal(a.Until) && old.Until.After(f.Now) {
			return step{Absence: &old, Summary: describeAbsence(old, loc)}, nil
		}
	}
	if first < today {
		return step{}, refusal.Newf(refusal.Invalid, "%s is in the past, which can't be changed; today is %s (%s)", first, today, loc)
	}
	if err := f.span(a.From, a.Until); err != nil {
		return step{}, err
	}
	after := f.Book
	after.Absences = append(slices.Clone(after.Absences), a)
	return step{Absence: &a, Changed: true, Summary: describeAbsence(a, loc), after: after, from: a.From, until: a.Until}, nil
}

// midnight returns the start of the day that is some days after a date.
func midnight(date string, later int, loc *time.Location) (time.Time, error) {
	d, err := time.Parse(time.DateOnly, date)
	if err != nil {
		return d, refusal.Newf(refusal.Invalid, "%q: want a day such as 2027-01-04, tomorrow or fri", events.Excerpt(date))
	}
	return events.ClockTime(d.Year(), d.Month(), d.Day()+later, 0, 0, loc).UTC(), nil
}

func (f Facts) undo(who Actor, r Request) (step, error) {
	if slices.ContainsFunc(f.Book.Changes, func(c Change) bool { return r.ID != "" && c.Undoes == r.ID && cmp.Or(r.Of, c.Of) == c.Of }) {
		return step{Summary: r.ID + " is undone"}, nil
	}
	s := step{after: Book{Swaps: slices.Clone(f.Book.Swaps), Absences: slices.Clone(f.Book.Absences)}}
	var owners []string
	if i := slices.IndexFunc(f.Book.Swaps, func(s events.Swap) bool { return s.ID == r.ID }); i >= 0 && r.Of != Away {
		old := f.Book.Swaps[i]
		rota := f.Catalog.Rotas[strings.ToLower(old.Rota)]
		s.Swap, s.from, s.until, s.Summary, owners = &old, old.From, old.Until, describeSwap(old, rota.Location()), []string{old.Person, old.By}
		s.after.Swaps[i].Until = f.Now
		if !old.From.Before(f.Now) {
			s.after.Swaps = slices.Delete(s.after.Swaps, i, i+1)
		}
	}
	if i := slices.IndexFunc(f.Book.Absences, func(a events.Absence) bool { return a.ID == r.ID }); i >= 0 && r.Of != Take {
		old := f.Book.Absences[i]
		s.Absence, s.from, s.until, s.Summary, owners = &old, old.From, old.Until, describeAbsence(old, Zone(f.Catalog, old.Person)), []string{old.Person}
		s.after.Absences[i].Until = f.Now
		if !old.From.Before(f.Now) {
			s.after.Absences = slices.Delete(s.after.Absences, i, i+1)
		}
	}
	switch {
	case owners == nil:
		what := cmp.Or(map[Kind]string{Take: "swap", Away: "absence"}[r.Of], "swap or absence")
		return step{}, refusal.Newf(refusal.NotFound, "there is no %s with the id %q; dmonitor oncall lists them", what, events.Excerpt(r.ID))
	case !who.Admin && !slices.ContainsFunc(owners, func(name string) bool { return strings.EqualFold(name, who.Name) }):
		return step{}, refusal.Newf(refusal.Forbidden, "only %s or an admin may undo that", strings.Join(slices.Compact(owners), ", "))
	case !s.until.After(f.Now):
		return step{}, refusal.New(refusal.Conflict, "that is over, and the past can't be changed")
	}
	s.from, s.Changed, s.Summary = moment.Later(s.from, f.Now), true, "Undone: "+s.Summary
	return s, nil
}

func describeSwap(s events.Swap, loc *time.Location) string {
	return fmt.Sprintf("%s is on call (%s) from %s", s.Person, s.Rota, effects.Between(s.From, s.Until, loc))
}

func describeAbsence(a events.Absence, loc *time.Location) string {
	return fmt.Sprintf("%s is away %s", a.Person, Days(a, loc))
}

// Days returns the days of an absence, for people.
func Days(a events.Absence, loc *time.Location) string {
	const format = "Mon 2 Jan 2006"
	first, last := a.From.In(loc).Format(format), a.Until.Add(-time.Second).In(loc).Format(format)
	if first == last {
		return fmt.Sprintf("on %s (%s)", first, loc)
	}
	return fmt.Sprintf("from %s to %s (%s)", first, last, loc)
}
