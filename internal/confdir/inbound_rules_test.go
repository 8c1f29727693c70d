package confdir

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const threeRules = `host_labels: [node, instance]
rules:
  - labels: {team: db}
    recipients: [rota/db]
  - labels:
      namespace: "dev-*"
      code: [500, 5.10]
    as: warning
  - {labels: {team: lab}, recipients: none}
`

func TestRules(t *testing.T) {
	t.Parallel()
	is := func(name string, patterns ...string) events.LabelMatch {
		return events.LabelMatch{Name: name, Patterns: patterns}
	}
	want := events.Inbound{Name: "prom", HostLabels: []string{"node", "instance"}, Rules: []events.AlertRule{
		{Labels: []events.LabelMatch{is("team", "db")}, Recipients: []string{"rota/db"}, Line: 3},
		{Labels: []events.LabelMatch{is("namespace", "dev-*"), is("code", "500", "5.10")}, As: events.AsWarning, Line: 5},
		{Labels: []events.LabelMatch{is("team", "lab")}, NoRecipients: true, Line: 9},
	}}
	dir := withSenders(0o644, "inbound.d/prom", threeRules)
	s, problems := Read(dir, Defaults{})
	if len(problems) > 0 || !reflect.DeepEqual(s.Inbound, []events.Inbound{want}) {
		t.Fatalf("got %+v, %v", s.Inbound, problems)
	}
	if got := fmt.Sprint(MissingRecipients(dir, s)); !strings.Contains(got, "inbound.d/prom:4: recipients: there is no oncall.d/db") {
		t.Errorf("missing: %s", got)
	}
}

func TestRulesWithMistakes(t *testing.T) {
	t.Parallel()
	many := "rules:\n"
	for i := range events.MaxRuleLabels + 1 {
		many += fmt.Sprintf("  - {labels: {l%d: x}, as: ignored}\n", i)
	}
	labels := func(text string) string { return "rules:\n  - as: ignored\n    labels: " + text }
	for text, want := range map[string]string{
		"rules:":                        ":1: rules: has no value",
		"rules:\n  labels: {team: db}":  ":1: rules: want a list",
		"rules: [db]":                   ":1: rules: want labels",
		"rules:\n  - as: ignored":       ":2: the rule has no labels",
		"rules:\n  - labels: {a: b}":    ":2: the rule has no effect",
		"rules:\n  - label: {a: b}":     "did you mean labels?",
		"rules:\n  - as: warn":          `:2: as: "warn" is unknown`,
		"rules:\n  - as: [outage, x]":   ":2: as:",
		"rules:\n  - recipients: []":    "write recipients: none",
		"rules:\n  - recipients: Ann":   ":2: recipients:",
		"host_labels: node, instance":   "write a list in brackets",
		"host_labels: []":               ":1: host_labels: the list is empty",
		many:                            "name 17 different labels",
		labels("{}"):                    ":3: labels: want at least one",
		labels("team=db"):               ":3: labels: want at least one",
		labels("[team, db]"):            ":3: labels: want at least one",
		labels("{team!: db}"):           "no operators",
		labels("{team: db, web}"):       "several belong in brackets",
		labels("{team: db, Team: web}"): "as one list",
		labels(`{team: ""}`):            `"*" matches every value`,
		labels("{team: []}"):            "want 1 to 256 values",
		labels("{team: *db}"):           "put it in quotes",
		labels(`{team: "db|web"}`):      "write a list",
		labels(`{team: "!db"}`):         "no negation",
		labels(`{team: "db.*"}`):        "write * in place",
		labels(`{team: "dev-.*"}`):      "write * in place",
		labels(`{team: "[db"}`):         "close each [",
		labels("{team: {a: b}}"):        "not further keys",

		labels("{a: b}\n    recipients: a@example.com"): "its recipients get nothing",
	} {
		s, problems := Read(withSenders(0o644, "inbound.d/prom", text), Defaults{})
		if len(s.Inbound) > 0 || len(problems) != 1 || !strings.Contains(problems[0].String(), want) {
			t.Errorf("%q: got %v, want %q", text, problems, want)
		}
	}
}

func TestHiddenRules(t *testing.T) {
	t.Parallel()
	for rules, hidden := range map[[2]string]bool{
		{"{team: db}, as: ignored", "{team: db, env: dev}, as: warning"}:             true,
		{`{team: "d*"}, as: ignored`, "{team: [db, dns]}, as: warning"}:              true,
		{"{team: db}, recipients: none", "{team: db}, recipients: a@example.com"}:    true,
		{"{team: db, env: dev}, as: ignored", "{team: db}, as: warning"}:             false,
		{"{team: db}, as: ignored", "{team: [db, web]}, as: warning"}:                false,
		{`{team: "d?"}, as: ignored`, `{team: "d*"}, as: warning`}:                   false,
		{"{team: db}, as: warning", "{team: db, env: x}, recipients: a@example.com"}: false,
	} {
		s, problems := Read(withSenders(0o644, "inbound.d/prom", "rules:\n- {labels: "+rules[0]+"}\n- {labels: "+rules[1]+"}"), Defaults{})
		got := fmt.Sprint(Flaws(s.Catalog("a"), nil, 0))
		if len(problems) > 0 || strings.Contains(got, "on line 3, because the rule on line 2") != hidden {
			t.Errorf("%q: %v, %s", rules, problems, got)
		}
	}
}

func TestCommasInARuleMakeAList(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		`team: db, web`:           "team=db|web|db, web",
		`team: db,web,`:           "team=db|web|db,web,",
		`code: 500, 503`:          "code=500|503|500, 503",
		`team: DB Team, dev-*`:    "team=DB Team|dev-*|DB Team, dev-*",
		`team: "db, web"`:         "team=db, web",
		`team: ["db, web"]`:       "team=db, web",
		`team: db[1,2]`:           "team=db[1,2]",
		`team: db\, web`:          `team=db\, web`,
		`team: db, !web`:          "team=db, !web",
		`tags: prod,*`:            "tags=prod,*",
		`summary: Disk*, retried`: "summary=Disk*, retried",
	} {
		s, problems := Read(withSenders(0o644, "inbound.d/prom", "rules:\n  - as: warning\n    labels:\n      "+line), Defaults{})
		if len(problems) > 0 {
			t.Errorf("%s: %v", line, problems)
		} else if got := s.Inbound[0].Rules[0].Condition(); got != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}
