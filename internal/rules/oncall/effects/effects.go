package effects

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Comparison is two configurations, and the period in which a difference must begin to count.
type Comparison struct {
	Before, After *events.Catalog
	From, Until   time.Time
	Now           time.Time // zero: From
}

// Effect is a time in which other people are notified after a change.
type Effect struct {
	Difference
	Rota  string // empty: it is about Named
	Named string // somebody whom a file names directly, and whose outages go to others while she is away
	Zone  *time.Location
}

// String returns a line such as "ops, Fri 8 Jan 18:00 to Sat 9 Jan 09:00 (UTC): bob instead of ann".
func (e Effect) String() string {
	what := e.Rota
	if what == "" {
		what = "outages for " + oncall.Names([]string{e.Named})
	}
	return fmt.Sprintf("%s, %s: %s instead of %s", what, Between(e.From, e.Until, e.Zone), oncall.Names(e.Is), oncall.Names(e.Was))
}

// All returns the effects in each rota by its name, and then those on people who are named directly.
func (c Comparison) All() (all []Effect) {
	names := slices.Concat(slices.Collect(maps.Keys(c.Before.Rotas)), slices.Collect(maps.Keys(c.After.Rotas)))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		all = slices.AppendSeq(all, c.InRota(name))
	}
	return append(all, c.onNamed()...)
}

// InRota yields the effects in the rota with a name in lower case, the earliest first. Nobody is on call in a rota that doesn't exist.
func (c Comparison) InRota(name string) iter.Seq[Effect] {
	before, after := c.Before.Rotas[name], c.After.Rotas[name]
	shown := &after
	if after.Name == "" {
		shown = &before
	}
	return func(yield func(Effect) bool) {
		if sameTurns(before, after) {
			return
		}
		for d := range c.differences(c.meaning(c.Before, onCall(&before)), c.meaning(c.After, onCall(&after))) {
			if !yield(Effect{Difference: d, Rota: shown.Name, Zone: shown.Location()}) {
				return
			}
		}
	}
}

// Gaps returns a warning for each effect that leaves nobody on call in a rota that still exists.
func (c Comparison) Gaps(all []Effect) (warnings []string) {
	for _, e := range all {
		if c.LeavesNobody(e) {
			warnings = append(warnings, fmt.Sprintf("nobody would be on call (%s) from %s, so everybody in the rota would be notified",
				e.Rota, Between(e.From, e.Until, e.Zone)))
		}
	}
	return warnings
}

// LeavesNobody reports whether nobody is on call after an effect, in a rota that still exists.
func (c Comparison) LeavesNobody(e Effect) bool {
	_, exists := c.After.Rotas[lower(e.Rota)]
	return exists && len(e.Is) == 0
}

// Concerned returns who gains or loses the time of an effect. If it leaves nobody on call, those gain it whom the rota notifies instead.
func (c Comparison) Concerned(e Effect) []string {
	all := slices.Concat(c.without(e.Was, e.Is), c.without(e.Is, e.Was))
	return append(all, c.without(c.inTheGap(e), all)...)
}

// inTheGap returns whom a rota notifies during an effect that leaves nobody on call.
func (c Comparison) inTheGap(e Effect) (all []string) {
	if !c.LeavesNobody(e) {
		return nil
	}
	instead, end := outagesFor(c.After, events.RotaChannel+"/"+e.Rota), moment.Sooner(e.Until, c.Until)
	for at := e.From; at.Before(end); {
		people, until := instead(at, end)
		all, at = append(all, c.without(people, all)...), until
	}
	return all
}

// gaining returns those who are concerned by an effect because they get its time.
func (c Comparison) gaining(e Effect) []string { return c.without(c.Concerned(e), e.Was) }

// Gaining returns who gets time by any of some effects.
func (c Comparison) Gaining(all []Effect) (people []string) {
	for _, e := range all {
		people = append(people, c.without(c.gaining(e), people)...)
	}
	return people
}

// Has reports whether a list has somebody, under any of her names.
func (c Comparison) Has(all []string, one string) bool {
	return slices.ContainsFunc(all, func(other string) bool { return c.same(one, other) })
}

// same reports whether two recipients are one person. Whoever replaces ann@example.com by person/ann in a rota changes nobody's turn.
func (c Comparison) same(a, b string) bool {
	if events.SameRecipient(a, b) {
		return true
	}
	if events.PersonName(a) != "" && events.PersonName(b) != "" {
		return false
	}
	return events.SameRecipient(c.Whose(a), c.Whose(b))
}

// Whose is Catalog.Whose. An address that was somebody's only before the change still means her.
func (c Comparison) Whose(recipient string) string {
	if person := c.After.Whose(recipient); person != recipient {
		return person
	}
	return c.Before.Whose(recipient)
}

func (c Comparison) without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(one string) bool { return c.Has(others, one) })
}
