package oncall

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Following returns the people of a rota who are neither on call nor away at a moment, in the order in which an escalation reaches them. It is
// empty if the recipient is no rota, or if nobody is on call: then everybody is notified at once.
func Following(c events.Catalog, recipient string, at time.Time) []string {
	return slices.DeleteFunc(following(c, recipient, at), func(p string) bool { return isAway(c, p, at) })
}

// following is Following with those who are away.
func following(c events.Catalog, recipient string, at time.Time) []string {
	rota, _ := rotaOf(c, recipient)
	shift := rota.On(at)
	if len(shift.People) == 0 {
		return nil
	}
	return order(&rota, at, shift.People)
}

// order returns the people of a rota who come after some of its people, each once. Those who take turns at that moment come first, in the
// order of their turns. Then come the people of the other lines, in the order of the file. Somebody whose turn a swap or a line with dates has
// taken over is probably away, and comes last.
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
