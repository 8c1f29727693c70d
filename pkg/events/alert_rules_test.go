package events_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func labelled(pairs ...string) (all []events.AlertLabel) {
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		all = append(all, events.AlertLabel{Name: name, Value: value})
	}
	return all
}

func conditions(pairs ...string) (all []events.LabelMatch) {
	for _, l := range labelled(pairs...) {
		all = append(all, events.LabelMatch{Name: l.Name, Patterns: strings.Split(l.Value, "|")})
	}
	return all
}

func TestRuleMatches(t *testing.T) {
	t.Parallel()
	alert := &events.Alert{
		Severity: "critical", Labels: labelled("Team=DB", "mount=/var/log", "group=own"), Fields: labelled("tag=eu", "tag=prod", "group=vendor"),
	}
	for labels, want := range map[string]bool{
		"team=db": true, "team=d": false, "team=web|d?": true, "team=db severity=warning": false, "team=db severity=crit*": true,
		"mount=*": true, "mount=/var*": true, "missing=*": false, "tag=prod": true, "group=own": true, "group=vendor": false,
	} {
		in := events.Inbound{Rules: []events.AlertRule{{Labels: conditions(strings.Fields(labels)...), As: events.AsIgnored}}}
		if _, as := in.RulesFor(alert); (as != nil) != want {
			t.Errorf("%s: want %t", labels, want)
		}
	}
}

func TestFirstRuleWithTheKeyCounts(t *testing.T) {
	t.Parallel()
	in := events.Inbound{Name: "prom", Recipients: []string{"ops@example.com"}, Rules: []events.AlertRule{
		{Labels: conditions("env=dev"), As: events.AsWarning},
		{Labels: conditions("team=lab"), NoRecipients: true},
		{Labels: conditions("team=db"), Recipients: []string{"db@example.com"}, As: events.AsOutage},
		{Labels: conditions("team=*"), Recipients: []string{"any@example.com"}},
	}}
	check := events.Check{Host: "db1", Test: "x"}
	for labels, want := range map[string]string{"env=dev team=db": "db@example.com", "team=web": "any@example.com", "env=dev": "ops@example.com", "team=lab": ""} {
		c := events.Catalog{
			Inbound: map[string]events.Inbound{"prom": in}, Recipients: []events.Recipient{{Address: "all@example.com", Operator: true}},
			Alerts: map[events.Check]events.Reported{check: {By: "prom", Alert: events.Alert{Labels: labelled(strings.Fields(labels)...)}}},
		}
		if got := strings.Join(c.RecipientsOf(check), " "); got != want || !slices.Contains(c.Everybody(), "db@example.com") {
			t.Errorf("%s: to %q, want %q; everybody is %s", labels, got, want, c.Everybody())
		}
	}
	if to, as := in.RulesFor(&events.Alert{Labels: labelled("env=dev", "team=db")}); to != &in.Rules[2] || as != &in.Rules[0] {
		t.Errorf("the rules %v and %v count", to, as)
	}
}

// Two nodes have the same rules on other lines, which is no conflict. Another order is one.
func TestRulesInConflict(t *testing.T) {
	t.Parallel()
	source := func(node string, line int, teams ...string) events.Contribution {
		in := events.Inbound{Name: "prom"}
		for _, team := range teams {
			in.Rules = append(in.Rules, events.AlertRule{Labels: conditions("team=" + team), As: events.AsIgnored, Line: line})
		}
		return events.Contribution{Node: node, Inbound: []events.Inbound{in}}
	}
	if c := events.Merge([]events.Contribution{source("a", 1, "db", "*"), source("b", 7, "db", "*")}); len(c.FileConflicts) > 0 {
		t.Errorf("lines are a conflict: %v", c.FileConflicts)
	}
	if c := events.Merge([]events.Contribution{source("a", 1, "db", "*"), source("b", 1, "*", "db")}); len(c.FileConflicts) == 0 {
		t.Error("the order is no conflict")
	}
}

func TestSilenceByLabel(t *testing.T) {
	t.Parallel()
	onDB, onWeb, other, check := events.Check{Host: "db1", Test: "a"}, events.Check{Host: "web1", Test: "b"}, events.Check{Host: "db1", Test: "c"},
		events.Check{Host: "db1", Test: "ssh"}
	ours := events.Reported{Labels: labelled("team=Data Base", "mount=/var")}
	c := events.Catalog{
		Checks: map[events.Check]events.Definition{check: {}}, Groups: events.Groups{"web": {"web1": true}},
		Alerts: map[events.Check]events.Reported{onDB: ours, onWeb: ours, other: {}},
	}
	labels := conditions("team=data base|x", "mount=/*")
	for want, p := range map[string]events.LabelPattern{
		"db1/a web1/b": {Pattern: "*", Labels: labels},
		"db1/a":        {Pattern: "db*", Labels: labels},
		"web1/b":       {Pattern: "*", Labels: labels, Hosts: []string{"mail*", "@web"}},
		"":             {Pattern: "*", Labels: conditions("team=data base", "env=*")},
	} {
		s := events.Silence{ID: "s", Pattern: p.String(), From: time.Unix(1e9, 0), Until: time.Unix(1e9+9, 0)}
		var got []string
		for _, one := range []events.Check{onDB, other, check, onWeb} {
			if c.Silenced(&s, one, s.From) {
				got = append(got, one.String())
			}
			if c.Groups.Silenced(&s, one, s.From) || c.Silenced(&s, one, s.Until) {
				t.Errorf("%s covers %s for a reader without labels, or after its end", s.Pattern, one)
			}
		}
		if err := s.Validate(); err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s covers %s, want %s (%v)", s.Pattern, got, want, err)
		}
	}
}

// Whatever the labels are, they can be read back, and a reader that knows no labels finds a valid pattern of no check.
func FuzzLabelPattern(f *testing.F) {
	f.Add("team", "db", "*/*{team=db}")
	f.Add("@hosts", "a b/c,d=e|{%41}", "db*/*{a=%zz}")
	f.Add("[", `[,-z]*\}`, "*/*{@hosts=a}")
	f.Fuzz(func(t *testing.T, name, value, text string) {
		if p, err := events.ParseLabelPattern(text); err == nil && len(p.Labels) == 0 {
			t.Fatalf("%q has no labels", text)
		}
		p := events.LabelPattern{Pattern: "*/*", Labels: []events.LabelMatch{{Name: name, Patterns: []string{value, "*"}}}}
		if p.Labels[0].Validate() != nil {
			return
		}
		if got, err := events.ParseLabelPattern(p.String()); err != nil || !reflect.DeepEqual(got, p) {
			t.Fatalf("%s: %+v, %v", p, got, err)
		}
		if err := events.ValidatePattern(p.String()); err != nil || events.MatchPattern(p.String(), events.Check{Host: "db1", Test: "ssh"}) {
			t.Fatalf("%s is invalid or covers a check: %v", p, err)
		}
	})
}
