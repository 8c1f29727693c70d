package effects

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
)

// A headline says what changes for one person: her name, and one of these verbs. Stored changes have headlines in their text, where
// FindGain looks for them, so the verbs must stay.
const (
	isOnCall    = " is on call "
	getsOutages = " gets the outages "
	isOffCall   = " is off call "
)

// Headlines returns a sentence for each person who is concerned, without its full stop. It is about the first time that she gains, or else
// the first that she loses. The gains come first, the earliest at the top.
func (c Comparison) Headlines(all []Effect) []string {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b Effect) int { return a.From.Compare(b.From) })
	var people, lines []string
	for _, e := range all {
		for _, p := range c.without(c.gaining(e), people) {
			if isBack := e.Rota == "" && c.same(p, e.Named); isBack { // She gets what is addressed to her, as always.
				continue
			}
			people = append(people, p)
			lines = append(lines, oncall.Names([]string{c.Whose(p)})+c.gain(e))
		}
	}
	for _, e := range all {
		if e.Rota == "" {
			continue
		}
		for _, p := range c.without(c.without(e.Was, e.Is), people) {
			people = append(people, p)
			loss := isOffCall + c.when(e, e.Rota)
			if c.Has(c.inTheGap(e), p) { // Everybody is away, so she is woken all the same.
				loss = c.gain(e)
			}
			lines = append(lines, oncall.Names([]string{c.Whose(p)})+loss)
		}
	}
	return lines
}

// gain words an effect for somebody who gains its time, to follow her name.
func (c Comparison) gain(e Effect) string {
	switch {
	case e.Rota == "":
		return getsOutages + c.when(e, "for "+oncall.Names([]string{e.Named}))
	case c.LeavesNobody(e):
		return getsOutages + c.when(e, "nobody is on call in "+e.Rota)
	default:
		return isOnCall + c.when(e, e.Rota)
	}
}

func (c Comparison) when(e Effect, what string) string {
	if e.From.After(cmp.Or(c.Now, c.From)) {
		return fmt.Sprintf("(%s) from %s", what, Between(e.From, e.Until, e.Zone))
	}
	return fmt.Sprintf("now (%s)", what)
}

// FindGain returns the first headline in a text by which one of some recipients gains time, without its full stop; empty if there is none.
func FindGain(text string, recipients []string) string {
	for line := range strings.Lines(text) {
		for _, r := range recipients {
			begins := func(verb string) bool {
				return strings.HasPrefix(lower(line), lower(oncall.Names([]string{r}))+verb)
			}
			if begins(isOnCall) || begins(getsOutages) {
				return strings.TrimRight(line, ".\n")
			}
		}
	}
	return ""
}
