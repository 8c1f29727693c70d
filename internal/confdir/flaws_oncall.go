package confdir

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ahead is how far FlawsOnCall looks for hours without anybody on call.
const ahead = 4 * 7 * 24 * time.Hour

// FlawsOnCall lists what is valid in rotas and in the hours of recipients, and still means that somebody else is notified than people
// expect: hours without anybody on call, people whom nobody can reach, rotas that nothing uses, lines without effect, hours that are over.
func FlawsOnCall(c events.Catalog, now time.Time) (problems Problems) {
	used, members := oncall.UsedRotas(&c), map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(c.Rotas)) {
		r := c.Rotas[name]
		for _, p := range r.Everybody() {
			members[strings.ToLower(p)] = true
		}
		if !slices.Contains(used, name) {
			problems = append(problems, Problem{File: rotaFile(r.Name), Message: "nothing uses this rota", Remedy: intoUse(c, r.Name)})
		}
		problems = append(problems, strangers(c, &r)...)
		problems = append(problems, hidden(&r, now)...)
		if message := gaps(&r, now); message != "" {
			problems = append(problems, Problem{File: rotaFile(r.Name), Message: message, Remedy: "everybody in the rota is notified then; add a line for these hours"})
		}
	}
	for _, r := range c.Recipients {
		file := recipientFile(r.Address)
		over := 0
		for i := range r.When {
			if r.When[i].Next(now).IsZero() {
				over++
			}
		}
		switch {
		case over > 0 && over == len(r.When):
			problems = append(problems, Problem{File: file, Message: "when: these hours are over, so " + r.Address + " is notified only if nobody else is", Remedy: "correct or remove the line"})
		case over > 0:
			problems = append(problems, Problem{File: file, Message: "when: " + events.Count(over, "window") + " in the past", Remedy: "remove what is over"})
		}
		comes := func(w events.Window) bool { return !w.Next(now).IsZero() }
		if len(r.WarningHours) > 0 && !slices.ContainsFunc(r.WarningHours, comes) {
			problems = append(problems, Problem{File: file, Message: "warnings: these hours are over, so warnings come at any hour", Remedy: "correct the line"})
		}
		rota, exists := c.Rotas[strings.ToLower(events.RotaOf(r.Address))]
		if r.Next > 0 && exists && len(rota.Everybody()) < 2 {
			problems = append(problems, Problem{File: file, Message: "next: has no effect, because the rota has no second person", Remedy: "add people to " + rotaFile(rota.Name) + ", or remove the line"})
		}
		if r.TurnReminder > 0 && events.RotaOf(r.Address) != "" {
			problems = append(problems, Problem{File: file, Message: "turn_reminder: has no effect for a rota", Remedy: "write it into the file of each person who wants it" + example(rota.Everybody())})
		} else if r.TurnReminder > 0 && !members[strings.ToLower(r.Address)] {
			problems = append(problems, Problem{File: file, Message: "turn_reminder: " + r.Address + " is in no rota", Remedy: intoRota(c, r.Address)})
		}
	}
	return slices.Concat(problems, missingSteps(c), eagerSteps(c), loudSteps(c))
}

// intoUse is the remedy for a rota that nothing uses.
func intoUse(c events.Catalog, rota string) string {
	address := events.RotaChannel + "/" + rota
	first := "create the file " + recipientFile(address)
	if slices.Contains(c.Recipient(address).Hosts, Off) {
		first = `remove "hosts: off" from ` + recipientFile(address)
	}
	return first + ", or name the rota in recipients or else"
}

// intoRota is the remedy for somebody who wants reminders of turns, and is in no rota.
func intoRota(c events.Catalog, address string) string {
	if owners := oncall.Owners(c, address); len(owners) > 0 {
		return "move the line to " + recipientFile(owners[0]) + `, beside "hosts: off"`
	}
	return "add this name to a file in " + OnCallDir
}

func example(people []string) string {
	if len(people) == 0 {
		return ""
	}
	return ", such as " + recipientFile(people[0])
}

// hidden lists the lines that never apply because of the lines above them, and the swaps of which a longer swap above hides a part.
func hidden(r *events.Rota, now time.Time) (problems Problems) {
	for i, t := range r.Turns {
		by, longer, applies := hiddenBy(&events.Rota{Turns: r.Turns[:i]}, t, now)
		message := "has no effect"
		if applies {
			by, message = longer, "applies only in part"
		}
		hasOtherHours := i > 0 && r.Turns[i-1].Line == t.Line || i+1 < len(r.Turns) && r.Turns[i+1].Line == t.Line
		if hasOtherHours && t.Line > 0 { // Each window of a line is a turn.
			message = "has hours without effect"
		}
		if by != nil && (by.Line != t.Line || t.Line == 0) {
			problems = append(problems, Problem{
				File: rotaFile(r.Name), Line: t.Line, Message: fmt.Sprintf("%s, because line %d applies first", message, by.Line), Remedy: "move it above that line",
			})
		}
	}
	return slices.Compact(problems)
}

// maxHiddenSteps is how many changes of the lines above hiddenBy follows, before it takes a repeating line as hidden for ever.
const maxHiddenSteps = 1000

// hiddenBy follows a line through its hours. It returns the first line above that covers some of them, the first longer swap that does,
// and whether the line itself ever applies.
func hiddenBy(above *events.Rota, t events.Turn, now time.Time) (first, longer *events.Turn, applies bool) {
	alone, at := events.Rota{Turns: []events.Turn{t}}, now
	length := func(t *events.Turn) time.Duration { return t.Window.Until.Sub(t.Window.From) } // 0 if it repeats
	if length(&t) > 0 && t.Window.Until.After(now) {
		at = t.Window.From // A swap that has begun may have applied already.
	}
	for step := 0; step < maxHiddenSteps && !at.IsZero(); step++ {
		if own := alone.On(at); own.Turn == nil {
			at = own.Until
			continue
		}
		s := above.On(at)
		switch {
		case s.Turn == nil && length(&t) == 0:
			return nil, nil, true
		case s.Turn == nil:
			applies = true
		case s.Turn.Days > 0 && len(s.Turn.Only) == 0: // People take turns for ever, at all hours.
			return cmp.Or(first, s.Turn), longer, applies
		case length(&t) > 0 && length(s.Turn) > length(&t):
			longer = cmp.Or(longer, s.Turn)
		}
		first, at = cmp.Or(first, s.Turn), s.Until
	}
	return first, longer, applies
}

// strangers lists the people in a rota whom nobody can reach, or whose name is almost that of somebody else. Those who replace somebody once
// are also compared with those who take turns.
func strangers(c events.Catalog, r *events.Rota) (problems Problems) {
	seen := map[string]bool{}
	var regular []string
	for _, t := range r.Turns {
		if t.Window.From.IsZero() {
			regular = append(regular, t.People...)
		}
	}
	for _, t := range r.Turns {
		for _, p := range t.People {
			others := regular
			if t.Window.From.IsZero() {
				others = nil
			}
			if message, remedy := missingElse(c, p, others...); message != "" && !seen[message] {
				seen[message] = true
				problems = append(problems, Problem{File: rotaFile(r.Name), Line: t.Line, Message: message, Remedy: remedy})
			}
		}
	}
	return problems
}

// gaps describes the first hours without anybody on call; empty if there are none in the next weeks.
func gaps(r *events.Rota, now time.Time) string {
	first, again, loc := "", false, r.Location()
	clock := func(t time.Time) string { return oncall.Moment(t, loc) + t.In(loc).Format(" MST") }
	for at := now; at.Before(now.Add(ahead)); {
		s := r.On(at)
		for len(s.People) == 0 && !s.Until.IsZero() { // Another line may begin to wait, and still nobody is on call.
			next := r.On(s.Until)
			if len(next.People) > 0 {
				break
			}
			s.Until = next.Until
		}
		switch {
		case len(s.People) > 0:
		case first != "":
			again = true
		case s.Until.IsZero() && at.Equal(now):
			return "nobody is on call any more"
		case s.Until.IsZero():
			first = "nobody is on call from " + clock(at) + " on"
		case at.Equal(now):
			first = "nobody is on call until " + clock(s.Until)
		default:
			first = fmt.Sprintf("nobody is on call from %s to %s", clock(at), clock(s.Until))
		}
		if s.Until.IsZero() || again {
			break
		}
		at = s.Until
	}
	if again {
		first += ", and again later"
	}
	return first
}
