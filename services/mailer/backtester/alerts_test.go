package backtester

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// rule returns a rule for one label, which is NAME=PATTERN.
func rule(label string, as events.Treatment, recipients ...string) events.AlertRule {
	name, pattern, _ := strings.Cut(label, "=")
	return events.AlertRule{Labels: []events.LabelMatch{{Name: name, Patterns: []string{pattern}}}, As: as, Recipients: recipients}
}

func TestRulesOfSenders(t *testing.T) {
	p := newPast(to(ann))
	p.files.Inbound[0].Rules = []events.AlertRule{rule("team=db", "", bob), rule("env=dev", events.AsWarning), rule("env=lab", events.AsIgnored)}
	p.fires("a/slow", "critical", 0, minute)
	p.fires("b/slow", "critical", hour, hour+minute, "team=db")
	p.fires("c/slow", "critical", 2*hour, open, "env=dev")
	p.fires("d/slow", "critical", 3*hour, open, "env=lab")
	p.fires("e/slow", "warning", 4*hour, open) // A rule had made it an outage.
	p.want(t, "a/slow 0s down ann, 1m0s end ann", "b/slow 1h0m0s down bob, 1h1m0s end bob", "c/slow [as_warning]", "d/slow [ignored]",
		"e/slow [as_warning]")
}

func TestAlertsWithoutASender(t *testing.T) {
	p := newPast(to(ann))
	p.files.Inbound = nil
	p.fires("a/slow", "critical", 0, minute)
	manual := &events.Alert{Manual: true, Recipients: []string{bob}}
	p.add(events.Outage{Check: check("b/fire"), ReportedBy: "ann", Alert: manual}, hour, hour+minute)
	p.warns("c/smoke", "", 2*hour, open)
	p.Warnings[0].Alert = manual
	p.want(t, "a/slow [gone]", "b/fire 1h0m0s down bob, 1h1m0s end bob", "c/smoke [as_warning]")
}

func TestWarningsBecomeOutages(t *testing.T) {
	p := newPast(to(ann))
	p.warns("a/disk", "warning", 0, minute)
	p.warns("b/disk", "warning", 238*hour, open, "team=db")
	p.want(t, "a/disk [as_warning]", "b/disk [as_warning]")
	p.files.Inbound[0].Rules = []events.AlertRule{rule("severity=warning", events.AsOutage), rule("team=web", "", bob)}
	p.want(t, "a/disk 0s down ann, 1m0s end ann", "b/disk 238h0m0s down ann")
	p.files.Inbound[0].Rules = []events.AlertRule{rule("team=db", events.AsOutage)}
	p.want(t, "a/disk [as_warning]", "b/disk 238h0m0s down ann")
}

// A rule has made it a warning. Without its labels, it would seem to be an outage with the very same rule.
func TestAWarningWithoutLabelsStaysOne(t *testing.T) {
	p := newPast(to(ann))
	p.warns("a/disk", "critical", 0, minute)
	p.want(t, "a/disk 0s down ann, 1m0s end ann")
	p.files.Inbound[0].Rules = []events.AlertRule{rule("env=dev", events.AsWarning)}
	p.want(t, "a/disk [as_warning]")
}

func TestAWarningNeverOverlapsAnOutage(t *testing.T) {
	p := newPast(to(ann))
	p.files.Inbound[0].Rules = []events.AlertRule{rule("severity=*", events.AsOutage)}
	p.fires("a/disk", "critical", hour, hour+minute)
	p.warns("a/disk", "warning", 0, 2*hour)
	p.fires("b/disk", "critical", 3*hour, 3*hour+2*minute)
	p.warns("b/disk", "warning", 3*hour+minute, 4*hour)
	p.want(t, "a/disk 0s down ann, 1h0m0s end ann", "a/disk 1h0m1s down ann, 1h1m0s end ann", "b/disk 3h0m0s down ann, 3h2m0s end ann")
}
