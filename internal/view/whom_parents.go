package view

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// addRulesOfParents says for whom a check's parents don't suppress it, and when they stop.
func (e *Escalation) addRulesOfParents(c events.Catalog) {
	if len(e.Behind) == 0 || e.NoRecipients {
		return
	}
	if parents := cover.Parents(&c, e.Host, c.Matching); len(parents) > 0 {
		audience := cover.AudienceOf(&c, e.Check, parents)
		if len(audience.Others) > 0 {
			e.Rules = append(e.Rules, fmt.Sprintf("the outages of %s don't go to %s, so no parent suppresses this one for them",
				strings.Join(e.Behind, ", "), strings.Join(audience.Others, ", ")))
		}
		if audience.SparesNobody() {
			e.Behind = []string{}
			return
		}
	}
	others := slices.DeleteFunc(cover.Witnesses(&c, e.Host, c.Matching), func(w events.Check) bool { return w == e.Check })
	if len(others) > 0 {
		e.Rules = append(e.Rules, fmt.Sprintf("a parent that stays down suppresses nothing once the host has answered for %s, for example to %s",
			events.Span(cover.AnswersAfter), others[0]))
	}
	if wait := cover.WaitAfterRecovery(&c, e.Check); wait > 0 {
		e.Rules = append(e.Rules, "when a parent recovers, the outage has to last another "+events.Span(wait))
	}
}
