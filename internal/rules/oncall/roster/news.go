package roster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/effects"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// addresses returns where the news of a change goes. That is decided once: the queue accepts a text once for each address, so a person
// would get it again at each new step.
func (f Facts) addresses(recipients, gaining []string) (all []string) {
	var wanted []string
	for _, to := range recipients {
		wanted = append(wanted, effects.Address(&f.Catalog, to))
	}
	for _, to := range gaining {
		wanted = append(wanted, effects.Addresses(&f.Catalog, to)[1:]...)
	}
	for _, to := range wanted {
		if fileIsGone := events.PersonName(to) != ""; !fileIsGone && !has(all, to) {
			all = append(all, to)
		}
	}
	return all
}

// mostHeadlines leaves room for the effects in the text of a change.
const mostHeadlines = 12

// headlineText returns the paragraph that says what changes for each person, beyond the summary.
func (s *step) headlineText() string {
	lines := slices.DeleteFunc(slices.Clone(s.headlines), func(line string) bool { return line == s.Summary })
	if len(lines) == 0 {
		return ""
	}
	return strings.Join(lines[:min(len(lines), mostHeadlines)], ".\n") + ".\n\n"
}

// Title returns the title of the news at an address. It begins like the summary, because people filter their mail by that. If its reader
// gains time, and the summary doesn't say so, that follows. It comes from the text, because a stored book has no field for it.
func (c Change) Title(cat events.Catalog, address string) string {
	readers := []string{address}
	for _, p := range cat.Logins.People {
		if slices.ContainsFunc(p.Steps, func(s events.PersonStep) bool { return events.SameRecipient(s.To, address) }) {
			readers = append(readers, events.PersonRecipient(p.Name))
		}
	}
	gain := effects.FindGain(c.Text, readers)
	if gain == "" || effects.FindGain(c.Summary, readers) != "" {
		return c.Summary
	}
	if who, _, found := strings.Cut(c.Summary, isAway); found { // Her days would leave no room in a subject.
		return who + isAway + "; " + gain
	}
	return c.Summary + "; " + gain
}

const isAway = " is away"

// ownTimes returns the time of a swap for each notified person whose clock differs from the rota's.
func (f Facts) ownTimes(o Outcome) (lines []string) {
	if o.Swap == nil {
		return nil
	}
	rota := f.Catalog.Rotas[strings.ToLower(o.Swap.Rota)]
	for _, to := range o.Notified {
		p, ok := f.Catalog.PersonOf(to)
		loc := Zone(f.Catalog, p.Name)
		differs := func(t time.Time) bool {
			return t.In(loc).Format(time.DateTime) != t.In(rota.Location()).Format(time.DateTime)
		}
		if ok && slices.ContainsFunc([]time.Time{o.Swap.From, o.Swap.Until}, differs) {
			lines = append(lines, fmt.Sprintf("For %s, that is %s.", p.Name, effects.Between(o.Swap.From, o.Swap.Until, loc)))
		}
	}
	return lines
}
