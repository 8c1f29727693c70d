package inbound

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func ruleFor(name, pattern string, as events.Treatment) events.AlertRule {
	return events.AlertRule{Labels: []events.LabelMatch{{Name: name, Patterns: []string{pattern}}}, As: as}
}

// stored returns the first report of a request as an arbiter gets it.
func stored(t *testing.T, parse func([]byte) (Message, error), body string, from events.Inbound) alert.Report {
	t.Helper()
	m, err := parse([]byte(body))
	if err != nil {
		t.Fatal(err)
	}
	return m.Reports(from)[0].Tidied()
}

func TestVendorsFieldsAreLabels(t *testing.T) {
	t.Parallel()
	from := events.Inbound{Name: "tool"}
	genie := stored(t, opsgenie, `{"message":"x","priority":"P2","tags":["eu","env:prod"],"teams":["old"],
		"responders":[{"type":"team","name":"db"},{"type":"user","username":"ann@example.com"},{"type":"team","id":"4513"}]}`, from)
	own := stored(t, opsgenie, `{"message":"x","tags":["eu"],"details":{"priority":"high","tag":"v1"}}`, from)
	duty := stored(t, pagerDuty, `{"event_action":"trigger","payload":{"summary":"x","severity":"error","group":"g","class":"c","component":"pg"}}`, from)
	for _, c := range []struct {
		alert.Report
		name, want string
	}{
		{genie, "responder", "db ann@example.com 4513 old"},
		{genie, "tag", "eu env:prod"},
		{genie, "env", "prod"},
		{genie, "priority", "P2"},
		{own, "priority", "high"},
		{own, "tag", "v1"},
		{duty, "severity", "error"},
		{duty, "group", "g"},
		{duty, "class", "c"},
		{duty, "component", "pg"},
	} {
		if got := strings.Join(c.Alert.Values(c.name), " "); got != c.want {
			t.Errorf("%s is %q, want %q", c.name, got, c.want)
		}
	}
}

func TestTheHostIsALabel(t *testing.T) {
	t.Parallel()
	from := events.Inbound{Name: "tool", Rules: []events.AlertRule{ruleFor("host", "db*", events.AsWarning)}}
	for body, matches := range map[string]bool{
		`{"id":"disk","host":"db1"}`:                           true,
		`{"id":"disk","labels":{"instance":"db1:9100"}}`:       true,
		`{"id":"disk","host":"www"}`:                           false,
		`{"id":"disk","host":"db1","labels":{"host":"proxy"}}`: false,
	} {
		r := stored(t, readPlain, body, from)
		if _, rule := from.RulesFor(&r.Alert); (rule != nil) != matches {
			t.Errorf("%s: the rule matches: %t", body, rule != nil)
		}
	}
}

// A label may be beyond the 32nd, have two lines, be an address, be internal, or be the longest of an alert that is too large.
func TestNamedLabelsAreStored(t *testing.T) {
	t.Parallel()
	named := map[string]string{"zone": "eu", "note": "a\nb", "board": "https://example.com/db", "__rule": "r1", "a": strings.Repeat("x", 256)}
	from, details := events.Inbound{Name: "tool"}, map[string]string{}
	for name, value := range named {
		details[name] = value
		from.Rules = append(from.Rules, ruleFor(name, "*", events.AsWarning))
	}
	for i := range 40 {
		details[fmt.Sprint("b", i)] = strings.Repeat("y", 250)
	}
	body, _ := json.Marshal(map[string]any{"message": "x", "details": details})
	with, without := stored(t, opsgenie, string(body), from), stored(t, opsgenie, string(body), events.Inbound{Name: "tool"})
	for name, value := range named {
		if got := with.Alert.Values(name); !slices.Equal(got, []string{strings.ReplaceAll(value, "\n", " ")}) {
			t.Errorf("%s is %q", name, got)
		}
		if got := without.Alert.Values(name); got != nil {
			t.Errorf("without a rule, %s is %q", name, got)
		}
	}
}

func TestHostLabels(t *testing.T) {
	t.Parallel()
	from := events.Inbound{Name: "tool", HostLabels: []string{"node", "pod"}}
	for body, want := range map[string]string{
		`{"alerts":[{"labels":{"pod":"pg-0","node":"n1:80","instance":"10.0.0.1:80"}}]}`: "n1",
		`{"alerts":[{"labels":{"pod":"pg-0","node":"no host!"}}]}`:                       "pg-0",
		`{"alerts":[{"labels":{"instance":"10.0.0.1:80"}}]}`:                             "10.0.0.1",
		`{"alerts":[{"labels":{"job":"x"}}]}`:                                            "tool",
		`{"id":"a","labels":{"node":"n1"}}`:                                              "n1",
		`{"id":"a","host":"named","labels":{"node":"n1"}}`:                               "named",
	} {
		if got := stored(t, Webhook, body, from).Host; got != want {
			t.Errorf("%s: on %s, want %s", body, got, want)
		}
	}
}

func TestTreat(t *testing.T) {
	t.Parallel()
	from := events.Inbound{Name: "tool", Rules: []events.AlertRule{
		ruleFor("env", "lab", events.AsIgnored), ruleFor("env", "dev", events.AsWarning), ruleFor("env", "*", events.AsOutage),
	}}
	m, err := Webhook([]byte(`{"alerts":[
		{"fingerprint":"lab","labels":{"env":"lab"}}, {"fingerprint":"lab2","labels":{"env":"lab","responder":"x"}},
		{"fingerprint":"over","labels":{"env":"lab"},"status":"resolved"}, {"fingerprint":"dev","labels":{"env":"dev","severity":"critical"}},
		{"fingerprint":"prod","labels":{"env":"prod","severity":"warning"}}, {"fingerprint":"none","labels":{"severity":"info","responder":"db"}}]}`))
	if err != nil {
		t.Fatal(err)
	}
	kept, tally := Treat(m.Reports(from), &from)
	var got []string
	for _, r := range kept {
		got = append(got, fmt.Sprint(r.Key, " ", r.Action, " ", r.Warning))
	}
	if want := []string{"over resolve false", "dev fire true", "prod fire false", "none fire true"}; !slices.Equal(got, want) {
		t.Errorf("kept %q, want %q", got, want)
	}
	for i, want := range []int{2, 1, 1} {
		if got := tally.Matched[RuleKey(&from.Rules[i])]; got != want {
			t.Errorf("rule %d has counted %d times, want %d", i+1, got, want)
		}
	}
	if !slices.Equal(tally.Responders, []string{"db"}) {
		t.Errorf("responders %q", tally.Responders)
	}
}

func TestEachRuleThatCountsIsTallied(t *testing.T) {
	t.Parallel()
	routing, treating := ruleFor(Responder, "db", ""), ruleFor(Responder, "db", events.AsIgnored)
	routing.Recipients = []string{"rota/db"}
	from := events.Inbound{Name: "tool", Rules: []events.AlertRule{routing, treating}}
	firing := stored(t, opsgenie, `{"message":"x","teams":["db"]}`, from)
	end := firing
	end.Action = alert.Resolve
	kept, tally := Treat([]alert.Report{firing, end}, &from)
	if len(kept) != 1 || len(tally.Matched) != 2 || tally.Matched[RuleKey(&routing)] != 1 || tally.Matched[RuleKey(&treating)] != 1 {
		t.Errorf("kept %+v, tally %+v", kept, tally)
	}
}

func TestRespondersThatNoRuleNames(t *testing.T) {
	t.Parallel()
	from := events.Inbound{Name: "tool", Rules: []events.AlertRule{ruleFor(Responder, "db", events.AsOutage), ruleFor("team", "web", events.AsOutage)}}
	r := stored(t, opsgenie, `{"message":"x","teams":["web","db","mail"]}`, from)
	if _, tally := Treat([]alert.Report{r, r}, &from); !slices.Equal(tally.Responders, []string{"mail", "web"}) {
		t.Errorf("responders %q", tally.Responders)
	}
}

func TestTry(t *testing.T) {
	t.Parallel()
	r := Try([]events.AlertLabel{labelOf("host", "db"), labelOf("priority", "P4"), labelOf("tag", "a"), labelOf("tag", "b")}, tool)
	if r.Host != "db" || !r.Warning || !slices.Equal(r.Alert.Values("tag"), []string{"a", "b"}) {
		t.Errorf("%+v", r)
	}
	if r := Try(nil, tool); r.Host != "tool" || r.Warning {
		t.Errorf("without labels: %+v", r)
	}
}
