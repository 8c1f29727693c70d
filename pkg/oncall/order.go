package oncall

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Following returns the people of a rota who aren't on call at a moment, in the order in which an escalation reaches them. It is empty if
// the recipient is no rota, or if nobody is on call: then everybody is notified at once.
func Following(c events.Catalog, recipient string, at time.Time) []string {
	rota, _ := rotaOf(c, recipient)
	shift := rota.On(at)
	if len(shift.People) == 0 {
		return nil
	}
	return order(&rota, at, shift.People)
}

// order returns the people of a rota who come after some of its people, each once. Those who take turns at that moment come first, in the
// order of their turns. Then come the people of the other lines, in the order of the file. Somebody whose turn a line with dates has taken
// over is probably away, and comes last.
func order(rota *events.Rota, at time.Time, after []string) (all []string) {
	var inTurns, inFile, away []string
	shift := rota.On(at)
	for i := range rota.Turns {
		t := &rota.Turns[i]
		inFile = append(inFile, t.People...)
		if t.Days == 0 || inTurns != nil {
			continue
		}
		alone := events.Rota{Turns: rota.Turns[i : i+1]}
		if now := alone.On(at).People; len(now) > 0 {
			first := slices.Index(t.People, now[0])
			inTurns = behind(slices.Concat(t.People[first:], t.People[:first]), after)
			if shift.Swap != nil || shift.Turn != nil && !shift.Turn.Window.From.IsZero() {
				away = now
			}
		}
	}
	present := slices.DeleteFunc(slices.Concat(inTurns, behind(inFile, after)), func(p string) bool { return has(away, p) })
	for _, p := range append(present, away...) {
		if !has(after, p) && !has(all, p) {
			all = append(all, p)
		}
	}
	return all
}

// behind turns a list so that it begins after the first of some people. If it has none of them, it stays as it is.
func behind(list, some []string) []string {
	i := slices.IndexFunc(list, func(p string) bool { return has(some, p) }) + 1
	return slices.Concat(list[i:], list[:i])
}

// Fallback returns who is notified if a person can't be reached. It is the first of these that has somebody other than the person and those
// who are useless: the person's else; the else of the rotas in which the person is on call, or is reached by next; the operators; the next
// person in each rota that has the person. check is nil for a problem of dmonitor itself. useless may be nil.
func Fallback(c events.Catalog, check *events.Check, person string, at time.Time, useless func(string) bool) []string {
	skip := func(p string) bool { return events.SameRecipient(p, person) || useless != nil && useless(p) }
	var recipients []events.Recipient
	if check != nil {
		recipients = c.RecipientSettings(*check)
	} else {
		recipients = OperatorSettings(c)
	}
	var ofRotas []string
	for _, r := range recipients {
		if events.RotaOf(r.Address) == "" {
			continue
		}
		if people, _ := People(c, r.Address, at); has(people, person) || r.Next > 0 && MayBeOnCall(c, r.Address, person) {
			ofRotas = append(ofRotas, r.Else...)
		}
	}
	var to []string
	for _, names := range [][]string{c.Recipient(person).Else, ofRotas, c.Operators()} {
		for _, name := range names {
			people, _ := People(c, name, at)
			to = append(to, people...)
		}
		if to = slices.DeleteFunc(to, skip); len(to) > 0 {
			return Once(to)
		}
	}
	for _, r := range recipients {
		if rota, _ := rotaOf(c, r.Address); MayBeOnCall(c, r.Address, person) {
			if others := slices.DeleteFunc(order(&rota, at, []string{person}), skip); len(others) > 0 {
				to = append(to, others[0])
			}
		}
	}
	return Once(to)
}
