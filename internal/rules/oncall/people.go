package oncall

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Timed reports whether it depends on the time whether, or whom, a recipient notifies: it has hours or a delay, or is a rota or a person.
func Timed(r events.Recipient) bool {
	return len(r.When) > 0 || r.After > 0 || events.RotaOf(r.Address) != "" || events.PersonName(r.Address) != ""
}

// Undelayed returns who is notified at a moment if nobody can acknowledge anything: hours and rotas apply, but nobody waits. If that leaves
// nobody, everybody is notified.
func Undelayed(c events.Catalog, recipients []events.Recipient, at time.Time) []string {
	now := slices.Clone(recipients)
	for i := range now {
		now[i].After = 0
	}
	if to := Now(c, now, at.Add(-events.MaxAfter), at); len(to) > 0 {
		return to
	}
	return All(c, recipients, at)
}

// All returns the addresses for which recipients stand at a moment, whatever their hours and delays.
func All(c events.Catalog, recipients []events.Recipient, at time.Time) []string {
	return Addresses(c, peopleOf(c, recipients, at)...)
}

func peopleOf(c events.Catalog, recipients []events.Recipient, at time.Time) (to []string) {
	for _, r := range recipients {
		people, _ := People(c, r.Address, at)
		to = append(to, people...)
	}
	return to
}

// OperatorSettings returns what the files of the operators say.
func OperatorSettings(c events.Catalog) []events.Recipient {
	return slices.DeleteFunc(slices.Clone(c.Recipients), func(r events.Recipient) bool { return !r.Operator })
}

// Operators returns who is notified at a moment of a trouble of dmonitor itself that began earlier, and lists some blind checks or none. If
// no operator is due, all are notified: otherwise silence might not mean that all is OK.
func Operators(c events.Catalog, blind []events.BlindCheck, began, now time.Time) []string {
	all := OfTrouble(c, blind)
	if to := Now(c, all, began, now); len(to) > 0 {
		return to
	}
	return Once(within(c, peopleOf(c, all, now), 0))
}

// MayBeOnCall reports whether a recipient is a rota that a person is in.
func MayBeOnCall(c events.Catalog, recipient, person string) bool {
	if events.RotaOf(recipient) == "" {
		return false
	}
	rota, _ := rotaOf(c, recipient)
	name := events.PersonName(person)
	return slices.ContainsFunc(rota.Turns, func(t events.Turn) bool { return has(t.People, person) }) ||
		slices.ContainsFunc(rota.Swaps, func(s events.Swap) bool { return s.Person == name })
}

func has(people []string, person string) bool {
	return slices.ContainsFunc(people, func(p string) bool { return events.SameRecipient(p, person) })
}

// nobodyLeft returns whom to notify if a recipient stands for nobody at all, for example because the only operator is a rota whose file is
// missing: everybody who is configured, except customers.
func nobodyLeft(c events.Catalog) []string {
	all := Staff(c)
	for _, r := range c.Rotas {
		all = append(all, r.Everybody()...)
	}
	return slices.DeleteFunc(Once(all), func(r string) bool { return events.RotaOf(r) != "" })
}

// rotaOf returns the rota for which a recipient stands.
func rotaOf(c events.Catalog, recipient string) (r events.Rota, ok bool) {
	r, ok = c.Rotas[strings.ToLower(events.RotaOf(recipient))]
	return r, ok
}
