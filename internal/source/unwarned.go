package source

import (
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// UnwarnedSenders returns a flaw for each list of recipients in inbound.d whose warnings reach nobody: neither they nor an operator take
// any. If one of these recipients says "warnings: off", that is on purpose.
func UnwarnedSenders(c events.Catalog) (flaws confdir.Problems) {
	if slices.ContainsFunc(c.Recipients, operatorTakes) {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(c.Inbound)) {
		for _, route := range warningRoutes(c.Inbound[name]) {
			to := unwarned(c, route.Recipients)
			if len(to) == 0 {
				continue
			}
			flaws = append(flaws, confdir.Problem{
				File: confdir.InboundDir + "/" + name, Line: route.Line,
				Message: "nobody is notified of its warnings for " + strings.Join(to, ", ") + ", because no operator takes warnings either",
				Remedy:  oncall.WarningRemedy(to[0]) + `, or "warnings: off" if nobody wants them`,
			})
		}
	}
	return flaws
}

// UnwarnedChecks returns one flaw for all checks whose warnings reach nobody, unless their recipients or the operators say "warnings: off".
// OrphanedChecks reports those that have no recipients at all.
func UnwarnedChecks(c events.Catalog) confdir.Problems {
	if slices.ContainsFunc(c.Recipients, operatorTakes) || oncall.AllRefuseWarnings(oncall.OperatorSettings(c)) {
		return nil
	}
	var all []events.Check
	for check := range c.Checks {
		if len(c.RecipientSettings(check)) > 0 && oncall.LeftToOperators(c, check, oncall.TakesWarnings) {
			all = append(all, check)
		}
	}
	if len(all) == 0 {
		return nil
	}
	first := slices.MinFunc(all, events.Check.Compare)
	message := "its warnings reach nobody, because neither its recipients nor an operator take any"
	if len(all) > 1 {
		message += " (the same for " + events.Count(len(all)-1, "more check") + ")"
	}
	remedy := oncall.WarningRemedy(oncall.Recipients(c, first)[0].Address) + `, or "warnings: off" if nobody wants them`
	return confdir.Problems{{File: confdir.FileOf(c.Checks[first]), Message: message, Remedy: remedy}}
}

func operatorTakes(r events.Recipient) bool { return r.Operator && oncall.TakesWarnings(r) }

// warningRoutes returns the rules that may route a warning to somebody. The recipients at the top of the file are a rule without a line.
func warningRoutes(in events.Inbound) (routes []events.AlertRule) {
	if !in.NoRecipients {
		routes = append(routes, events.AlertRule{Recipients: in.Recipients})
	}
	lowered := false // by a rule above, whose treatment counts first
	for _, r := range in.Rules {
		if mayWarn := lowered || r.As != events.AsOutage; mayWarn && len(r.Recipients) > 0 {
			routes = append(routes, r)
		}
		lowered = lowered || r.As == events.AsWarning
	}
	return routes
}

// unwarned returns the recipients of a route if none of them takes or refuses its warnings. If the route names nobody, any file in alert.d
// may match an alert.
func unwarned(c events.Catalog, named []string) []string {
	if len(named) == 0 {
		named = oncall.AsConfigured(c.Recipients)
	}
	alert := events.Check{Test: "any alert"}
	c.Alerts = map[events.Check]events.Reported{alert: {Alert: events.Alert{Recipients: named}}}
	refuses := func(to string) bool { return c.Recipient(to).Warnings == events.WarningsOff }
	if slices.ContainsFunc(named, refuses) || !oncall.LeftToOperators(c, alert, oncall.TakesWarnings) {
		return nil
	}
	return named
}
