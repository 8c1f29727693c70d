package view

import (
	"path"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// WhomAlert returns who would be notified if a sender reported an alert with some labels at a moment. The alert takes the way of a real one.
func WhomAlert(c events.Catalog, silences []events.Silence, from events.Inbound, labels []events.AlertLabel, at time.Time) Escalation {
	r := inbound.Try(labels, from)
	r.Host = source.AlertHosts(c)(r.Host)
	check := alert.CheckOf(r)
	c.Alerts = map[events.Check]events.Reported{check: {Alert: r.Alert, By: from.Name}}
	answer := Whom(c, silences, check, at)
	switch kept, _ := inbound.Treat([]alert.Report{r}, &from); {
	case len(kept) == 0:
		answer = answer.wakingNobody(events.AsIgnored, oncall.Ruling(c, check))
		answer.Withheld = []Withheld{}
	case kept[0].Warning:
		answer = answer.wakingNobody(events.AsWarning, oncall.Ruling(c, check))
		answer.addWarned(c)
	default:
		answer.As = events.AsOutage
	}
	return answer
}

func (e Escalation) wakingNobody(as events.Treatment, rules []string) Escalation {
	return Escalation{
		Check: e.Check, Title: e.Title, At: e.At, Steps: []Step{}, Never: []string{}, Withheld: withoutWait(e.Withheld), Behind: []string{},
		Rules: list(rules), NoRecipients: e.NoRecipients, As: as,
	}
}

// addWarned adds who gets a warning and when, and why if these aren't its recipients.
func (e *Escalation) addWarned(c events.Catalog) {
	for _, r := range oncall.Warned(c, e.Check, e.At) {
		when := oncall.WarnedWhen(r, e.At, func(t time.Time) string { return Nearby(t.In(e.At.Location()), e.At) })
		e.Warned = append(e.Warned, r.Address)
		e.When = append(e.When, WarnedWhen{r.Address, when, path.Join(confdir.AlertDir, r.Address)})
	}
	if detour := oncall.WarningDetour(c, e.Check, e.At); detour != "" {
		e.Rules = append(e.Rules, detour)
	}
}

// WakesNobody reports whether the answer is about an alert that is no outage.
func (e Escalation) WakesNobody() bool { return e.As == events.AsWarning || e.As == events.AsIgnored }
