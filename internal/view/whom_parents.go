package view

import (
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// addRulesOfParents says when a check's parents stop suppressing it.
func (e *Escalation) addRulesOfParents(c events.Catalog) {
	if len(e.Behind) == 0 || e.NoRecipients {
		return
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
