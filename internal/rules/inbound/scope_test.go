package inbound

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var tool = events.Inbound{Name: "tool"}

type object = map[string]any

func jsonOf(o object) string {
	data, _ := json.Marshal(o) // It has only texts, numbers, lists and times.
	return string(data)
}

func parsed(t *testing.T, parse func([]byte) (Message, error), body string) Message {
	t.Helper()
	m, err := parse([]byte(body))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// action returns the parser of a request to Opsgenie about an alias.
func action(alias, name string) func([]byte) (Message, error) {
	return func(body []byte) (Message, error) { return OpsgenieAction(alias, name, body) }
}

// groupFor returns the group of one of the tool's keys.
func groupFor(key string) string { return new(alert.Report{Sender: tool.Name, Key: key}).Group() }

// open returns an open alert of a key. The key's own alert has no member.
func open(key, member, host string) alert.State {
	return alert.State{Group: groupFor(key), Member: member, Host: host, Fired: true, Open: true}
}

func ended(key, member string) alert.State {
	return alert.State{Group: groupFor(key), Member: member, Fired: true}
}

func knowing(all ...alert.State) alert.Known { return alert.Known{Alerts: all} }

// onHost returns the member of a list whose only label is its host.
func onHost(host string) string { return member{Labels: fields{"host": host}}.identity() }

// listOfHosts returns such members as Alertmanager's templates list them.
func listOfHosts(hosts ...string) string {
	var b strings.Builder
	for _, host := range hosts {
		b.WriteString("Labels:\n - host = " + host + "\nAnnotations:\nSource: http://p/\n")
	}
	return b.String()
}

// addressed returns the alerts that a message means, such as "fire key/member". A question mark follows an end that doesn't say that
// all is well.
func addressed(m Message, from events.Inbound, k alert.Known) string {
	reports, err := m.Addressed(from, k)
	var all []string
	for _, r := range reports {
		for _, host := range []string{"a", "b", "c"} {
			r.Member = strings.Replace(r.Member, onHost(host), host, 1)
		}
		if r.Reason != "" {
			r.Member += "?"
		}
		all = append(all, fmt.Sprintf("%s %s/%s", r.Action, r.Key, r.Member))
	}
	if err != nil {
		all = append(all, "error: "+err.Error())
	}
	return strings.Join(all, ", ")
}

var unsafe = "error: " + alert.ErrUnsafe.Error()

// duty returns an event of PagerDuty about the group g.
func duty(action string, count int, firing, resolved any) string {
	details := object{"firing": firing, "num_firing": count, "resolved": resolved}
	return jsonOf(object{"event_action": action, "dedup_key": "g", "payload": object{"summary": "Down", "custom_details": details}})
}

func TestWhichMembersARequestAboutAGroupMeans(t *testing.T) {
	t.Parallel()
	a, b, c := open("g", onHost("a"), "a"), open("g", onHost("b"), "b"), open("g", onHost("c"), "c")
	onlyA := listOfHosts("a")
	for rule, x := range map[string]struct {
		body  string
		known alert.Known
		want  string
	}{
		"each listed member fires":           {duty("trigger", 2, listOfHosts("a", "b"), ""), knowing(a), "fire g/a, fire g/b"},
		"they replace the key's own alert":   {duty("trigger", 1, onlyA, ""), knowing(open("g", "", "a")), "fire g/a, resolve g/?"},
		"without a list, the key fires":      {duty("trigger", 2, "", ""), knowing(), "fire g/"},
		"a complete list ends the others":    {duty("trigger", 1, onlyA, listOfHosts("b")), knowing(a, b), "fire g/a, resolve g/b"},
		"who has only left it is not up":     {duty("trigger", 1, onlyA, listOfHosts("b")), knowing(a, c), "fire g/a, resolve g/c?"},
		"it ends what stood for the missing": {duty("trigger", 1, onlyA, ""), knowing(open("g", missingMember, "tool")), "fire g/a, resolve g/missing"},
		"a cut list ends nobody":             {duty("trigger", 2, onlyA, ""), knowing(a, b), "fire g/a, fire g/missing"},
		"a resolve ends all":                 {duty("resolve", 0, "", ""), knowing(open("g", "", "tool"), a, ended("g", "x")), "resolve g/, resolve g/a"},
		"a resolve says who is up":           {duty("resolve", 0, "", onlyA), knowing(a), "resolve g/, resolve g/a"},
		"and who is not":                     {duty("resolve", 0, "", onlyA), knowing(b), "resolve g/, resolve g/b?"},
		"an acknowledgement is for all":      {duty("acknowledge", 0, "", onlyA), knowing(b), "acknowledge g/, acknowledge g/b"},
		"an end must not miss a member":      {duty("resolve", 0, "", ""), alert.Known{Unsure: true}, "resolve g/, " + unsafe},
	} {
		if got := addressed(parsed(t, pagerDuty, x.body), tool, x.known); got != x.want {
			t.Errorf("%s: got %q, want %q", rule, got, x.want)
		}
	}
}

func TestWhatARequestHasToKnow(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("k", longestKey+1)
	groups := func(keys ...string) (all []string) {
		for _, key := range keys {
			all = append(all, groupFor(key))
		}
		return all
	}
	for name, c := range map[string]struct {
		parse func([]byte) (Message, error)
		body  string
		want  alert.Question
	}{
		"Alertmanager names each alert": {Webhook, `{"alerts":[{"fingerprint":"f"}]}`, alert.Question{}},
		"a list":                        {pagerDuty, duty("trigger", 2, listOfHosts("a", "b"), ""), alert.Question{Groups: groups("g"), Members: true}},
		"an alias with a slash":         {action("/41", "close"), "", alert.Question{Groups: groups("/41", "41"), Members: true}},
		"a long alias":                  {action(long, "close"), "", alert.Question{Groups: groups(hash(long)), Members: true}},
		"a new priority":                {action("g", "priority"), `{"priority":"P1"}`, alert.Question{Groups: groups("g"), Members: true, Warnings: true}},
		"a script with a host":          {Webhook, `{"id":"x","host":"DB","labels":{"node":"n1"}}`, alert.Question{Groups: groups("x"), Named: []string{"db"}}},
		"a script with labels": {
			Webhook, `{"id":"x","labels":{"host":"db","node":"N1:80","note":"a b"}}`, alert.Question{Groups: groups("x"), Named: []string{"db", "n1"}},
		},
		"a script's resolve": {
			Webhook, `{"id":"x","host":"db","status":"resolved"}`, alert.Question{Groups: groups("x"), Named: []string{"db"}, Examples: true},
		},
		"one without a host": {
			Webhook, `{"id":"x","status":"resolved"}`, alert.Question{Groups: groups("x"), Named: []string{""}, Examples: true, Members: true},
		},
	} {
		if got := parsed(t, c.parse, c.body).Question(tool.Name); fmt.Sprintf("%#v", got) != fmt.Sprintf("%#v", c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestAnAliasMayHaveASlashTooMany(t *testing.T) {
	t.Parallel()
	const hint = `the alias "/var" is not open, but "var" is`
	for rule, c := range map[string]struct {
		alias         string
		known         alert.Known
		want, unclear string
	}{
		"a generated id is meant without it": {"/41", knowing(open("41", "", "db")), "resolve /41/, resolve 41/", ""},
		"unless it has fired with it":        {"/41", knowing(ended("/41", "")), "resolve /41/", ""},
		"or may have":                        {"/41", alert.Known{Unsure: true}, "resolve /41/, " + unsafe, ""},
		"a path is meant as it is":           {"/var", knowing(), "resolve /var/", ""},
		"status names the other one":         {"/var", knowing(open("var", "", "db")), "resolve /var/", hint},
		"but not if both have fired":         {"/var", knowing(ended("/var", ""), open("var", "", "db")), "resolve /var/", ""},
	} {
		m := parsed(t, action(c.alias, "close"), "")
		reports, _ := m.Addressed(tool, c.known)
		unclear, _, _ := strings.Cut(m.Unclear(reports, c.known), ";")
		if got := addressed(m, tool, c.known); got != c.want || unclear != c.unclear {
			t.Errorf("%s: got %q and %q", rule, got, unclear)
		}
	}
}

func TestTheActionsOfOpsgenie(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ action, body, want string }{
		{"close", "no JSON", "resolve a"},
		{"acknowledge", `{"user":"ann"}`, "acknowledge a ann"},
		{"priority", `{"priority":"P4"}`, ""},
		{"priority", `{"priority":"high"}`, "error: priority: want P1 to P5"},
		{"notes", "", ""},
		{"snooze", "", "error: " + ErrNoAction.Error()},
	} {
		m, err := OpsgenieAction("a", c.action, []byte(c.body))
		if got := shown(m, err); got != c.want || m.Ends() != (c.action == "close") || m.Fires() {
			t.Errorf("%s %s: got %q, want %q", c.action, c.body, got, c.want)
		}
	}
}

func TestANewPriorityRaisesTheOpenWarnings(t *testing.T) {
	t.Parallel()
	alias := strings.Repeat("k", longestKey+1)
	key := hash(alias)
	warning, outage, textless := open(key, "w", "web"), open(key, "o", "db"), open(key, "t", "mail")
	warning.Warning = true
	warning.Expire = time.Hour
	warning.Alert = &events.Alert{Title: "Slow", Severity: "P4", Fields: []events.AlertLabel{labelOf("tag", "eu"), labelOf("priority", "P4")}}
	outage.Alert = warning.Alert
	textless.Warning = true
	m := parsed(t, action(alias, "priority"), `{"priority":"P1"}`)
	all, err := m.Addressed(tool, alert.Known{Alerts: []alert.State{outage, textless, warning}, Unsure: true})
	if len(all) != 1 || !errors.Is(err, alert.ErrUnsafe) {
		t.Fatalf("%+v, %v", all, err)
	}
	r := all[0]
	got := fmt.Sprintf("%s %s %s/%s %s %t %v %v", r.Action, r.Member, r.Host, r.Name, r.Alert.Severity, r.Warning, r.Alert.Fields, r.Expire)
	if want := "fire w web/Slow P1 false [{priority P1} {tag eu}] 1h0m0s"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
