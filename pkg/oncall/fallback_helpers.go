package oncall

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// helper is a person or an address that stands in for somebody. The delays of her steps count from since.
type helper struct {
	who   string
	since time.Time
}

// helpers returns who stands in for somebody whose last address has failed.
func (r *relief) helpers(u *Unreached, who string, skip func(string) bool) (all []helper) {
	var aware []Person
	if _, isPerson := r.c.PersonOf(who); isPerson {
		aware, _ = dueAt(r.c, r.recipients, r.start, u.Since)
	}
	since := u.Since
	suffices := func(level []string) bool {
		level = Once(slices.DeleteFunc(level, skip))
		for _, other := range level {
			all = append(all, helper{other, since})
		}
		enough, missed := r.judge(level, aware)
		since = moment.Later(since, missed)
		return enough
	}
	for _, names := range [][]string{r.c.Recipient(u.Address).Else, r.c.Recipient(who).Else, r.elseOfRotas(who), r.c.Operators()} {
		var level []string
		for _, name := range names {
			people, _, _ := members(r.c, name, r.now)
			level = append(level, people...)
		}
		if suffices(level) {
			return all
		}
	}
	exhausted := since
	for _, e := range r.recipients {
		if rota, _ := rotaOf(r.c, e.Address); MayBeOnCall(r.c, e.Address, who) {
			since = exhausted
			for _, other := range order(&rota, r.now, []string{who}) {
				if suffices([]string{other}) {
					break
				}
			}
		}
	}
	return all
}

// judge reports whether a level of the fallback has somebody new, and when the last step of one of its people failed last; zero: none has.
// After such a failure only a person counts as new: the level's addresses were notified together with her.
func (r *relief) judge(level []string, aware []Person) (enough bool, missed time.Time) {
	var newPerson, newAddress bool
	for _, who := range level {
		isNew := !slices.ContainsFunc(aware, func(p Person) bool { return events.SameRecipient(p.Address, who) })
		file, isPerson := r.c.PersonOf(who)
		if !isPerson {
			newAddress = newAddress || isNew
			continue
		}
		last := file.Steps[len(file.Steps)-1].To
		if i := slices.IndexFunc(r.failed, func(u Unreached) bool { return events.SameRecipient(u.Address, last) }); i >= 0 {
			missed = moment.Later(missed, r.failed[i].Since)
		} else if isNew {
			newPerson = true
		}
	}
	return newPerson || newAddress && missed.IsZero(), missed
}

// elseOfRotas returns the else of the rotas in which somebody is on call, or is reached by next.
func (r *relief) elseOfRotas(who string) (all []string) {
	for _, e := range r.recipients {
		if events.RotaOf(e.Address) == "" {
			continue
		}
		if people, _ := People(r.c, e.Address, r.now); has(people, who) || e.Next > 0 && MayBeOnCall(r.c, e.Address, who) {
			all = append(all, e.Else...)
		}
	}
	return all
}
