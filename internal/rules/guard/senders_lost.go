package guard

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// lostSenders returns the damage of removing or renaming senders that are in use.
func lostSenders(c Change) []Damage {
	var lost victims
	for name := range c.Before.Inbound {
		if _, stays := c.After.Inbound[name]; !stays && slices.Contains(c.Reported.Senders, name) {
			lost.senders = append(lost.senders, "inbound.d/"+name)
		}
	}
	if len(lost.senders) == 0 {
		return nil
	}
	return []Damage{{Sender, lost.String() + " in use would be removed or renamed; open alerts would end, and a derived key would stop working"}}
}

// ignoredSenders returns the damage of rules that leave no alert of a sender.
func ignoredSenders(c Change) []Damage {
	var ignored victims
	for name, next := range c.After.Inbound {
		if ignoresAll(next) && !ignoresAll(c.Before.Inbound[name]) {
			ignored.senders = append(ignored.senders, "inbound.d/"+name)
		}
	}
	if len(ignored.senders) == 0 {
		return nil
	}
	return []Damage{{AllIgnored, "the rules of " + ignored.String() + " would ignore all alerts"}}
}

// usualLabels are those that nearly every alert of some tool has. A rule for any other label, such as muted: "*", leaves the alerts without it.
var usualLabels = []string{"alertname", "instance", "job", "host", "priority"}

// ignoresAll reports whether a sender ignores ordinary alerts of both severities, and no rule makes an exception.
func ignoresAll(sender events.Inbound) bool {
	var usual []events.AlertLabel
	for _, name := range slices.Concat(usualLabels, sender.HostLabels) {
		usual = append(usual, events.AlertLabel{Name: name, Value: unnamed + unnamed})
	}
	for _, sample := range append(alertsFor(sender.Rules), events.Alert{}) {
		for _, severity := range []string{"critical", "warning"} {
			alert := events.Alert{Labels: sample.Labels, Fields: usual, Severity: severity}
			if _, rule := sender.RulesFor(&alert); rule == nil || rule.As != events.AsIgnored {
				return false
			}
		}
	}
	return true
}
