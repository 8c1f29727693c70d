package oncall

import (
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// RulesOf returns the rules of its sender's file that count for an alert in a catalog, as events.Inbound.RulesFor does.
func RulesOf(c events.Catalog, check events.Check) (recipients, as *events.AlertRule) {
	alert, isAlert := c.Alerts[check]
	if !isAlert || alert.Manual {
		return nil, nil
	}
	sender := c.Inbound[alert.By]
	return sender.RulesFor(&alert.Alert)
}

// Ruling says in words which rules count for an alert. It is empty for a check, and if the sender has no rules.
func Ruling(c events.Catalog, check events.Check) (sentences []string) {
	alert := c.Alerts[check]
	if alert.Manual || len(c.Inbound[alert.By].Rules) == 0 {
		return nil
	}
	name := func(r *events.AlertRule) string {
		return fmt.Sprintf("the rule %s (inbound.d/%s:%d)", r.Condition(), alert.By, r.Line)
	}
	routing, treating := RulesOf(c, check)
	if treating != nil && treating.As == events.AsIgnored {
		return []string{name(treating) + " ignores it"}
	}
	switch {
	case routing == nil:
		sentences = append(sentences, "no rule in inbound.d/"+alert.By+" names recipients for it")
	case routing.NoRecipients:
		sentences = append(sentences, name(routing)+" says that nobody is wanted")
	default:
		sentences = append(sentences, name(routing)+" names "+strings.Join(routing.Recipients, ", "))
	}
	switch {
	case treating == nil:
	case treating.As == events.AsOutage:
		sentences = append(sentences, name(treating)+" makes it an outage")
	default:
		sentences = append(sentences, name(treating)+" makes it a "+string(treating.As))
	}
	return sentences
}

// Effect says what a rule does, as in "to rota/db, as warning".
func Effect(r *events.AlertRule) string {
	var parts []string
	if r.Routes() {
		parts = append(parts, "to "+strings.Join(setting.RecipientWords(r.Recipients, r.NoRecipients), ", "))
	}
	if r.As != "" {
		parts = append(parts, "as "+string(r.As))
	}
	return strings.Join(parts, ", ")
}
