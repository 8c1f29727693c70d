package inbound

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// disputed returns an alert that has ended, but that one arbiter still has open.
func disputed(s alert.State) alert.State {
	s.Open = false
	s.Disputed = true
	return s
}

func TestWhichAlertAScriptMeans(t *testing.T) {
	t.Parallel()
	const (
		fires, firesOnDB = `{"id":"x"}`, `{"id":"x","host":"DB"}`
		ends, endsOnDB   = `{"id":"x","status":"resolved"}`, `{"id":"x","host":"db","status":"resolved"}`
	)
	db, web, hostless, ownOnDB := open("x", "db", "db"), open("x", "web", "web"), open("x", "", "tool"), open("x", "", "db")
	refused := func(members ...string) alert.Known {
		return alert.Known{Refused: map[string][]string{groupFor("x"): members}}
	}
	byTitle := hash("db\nFull")
	for rule, c := range map[string]struct {
		body  string
		known alert.Known
		want  string
	}{
		"an alert is known by id and host":         {firesOnDB, knowing(web), "fire x/db"},
		"without a host it is the key's own":       {fires, knowing(db), "fire x/"},
		"an invalid host tells machines apart":     {`{"id":"x","host":"My Laptop"}`, knowing(), "fire x/" + hash("my laptop")},
		"also beside what 0.4 has opened":          {firesOnDB, knowing(ownOnDB), "fire x/db"},
		"a resolve ends its host's alert":          {endsOnDB, knowing(db, web), "resolve x/db"},
		"and what an older node has opened there":  {endsOnDB, knowing(ownOnDB), "resolve x/, resolve x/db"},
		"and what has fired without a host":        {endsOnDB, knowing(hostless), "resolve x/, resolve x/db"},
		"but not what it has opened elsewhere":     {endsOnDB, knowing(open("x", "", "web")), "resolve x/db"},
		"without a host, it ends the one without":  {ends, knowing(hostless, db), "resolve x/"},
		"or else the only one":                     {ends, knowing(db), "resolve x/db"},
		"also one that an older node has opened":   {ends, knowing(ownOnDB), "resolve x/"},
		"one that has ended is not in the way":     {ends, knowing(disputed(hostless), db), "resolve x/db"},
		"also if that was refused":                 {ends, refused("db"), "resolve x/, resolve x/db"},
		"but not one of several that were refused": {ends, refused("db", "web"), "resolve x/"},
		"an end that is disputed is said again":    {ends, knowing(disputed(db)), "resolve x/, resolve x/db"},
		"it has to know all of them":               {ends, alert.Known{Unsure: true}, unsafe},
		"it ends none of several": {
			ends, knowing(db, web), `error: the id "x" is open on 2 hosts, such as db and web; add "host" to the request`,
		},
		"without an id, the key has the host": {
			`{"title":"Full","host":"DB","status":"resolved"}`, alert.Known{Unsure: true}, "resolve " + byTitle + "/",
		},
		"a host among the labels is not in the key": {`{"title":"Full","labels":{"host":"db"}}`, knowing(), "fire " + hash("\nFull") + "/db"},
	} {
		if got := addressed(parsed(t, Webhook, c.body), tool, c.known); got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}

// An older node ignores alert_uid, and knows such an alert by host and title.
func TestAnAlertUIDFindsWhatAnOlderNodeHasOpened(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		state, host, openOn string
		want                string
	}{
		"a firing opens it once more":    {"alerting", "db", "db", "fire u/db"},
		"a resolve ends both":            {"ok", "db", "db", "resolve u/db, resolve OLD/"},
		"also if it had no host":         {"ok", "db", "tool", "resolve u/db, resolve OLD/"},
		"also if the resolve names none": {"ok", "", "db", "resolve u/, resolve OLD/"},
		"but not on another host":        {"ok", "db", "web", "resolve u/db"},
		"and not if it isn't open":       {"ok", "", "", "resolve u/"},
	} {
		old := hash(c.host + "\nFull")
		var known alert.Known
		if c.openOn != "" {
			known = knowing(open(old, "", c.openOn))
		}
		m := parsed(t, Webhook, jsonOf(object{"alert_uid": "u", "title": "Full", "state": c.state, "host": c.host}))
		if got := strings.ReplaceAll(addressed(m, tool, known), old, "OLD"); got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}

func TestAScriptFindsItsAlertWhateverHostLabelsSaid(t *testing.T) {
	t.Parallel()
	// began returns an alert of the id x whose labels were pairs of names and values.
	began := func(member, host string, pairs ...string) alert.State {
		s := open("x", member, host)
		s.Alert = &events.Alert{}
		for i := 0; i < len(pairs); i += 2 {
			s.Alert.Labels = append(s.Alert.Labels, labelOf(pairs[i], pairs[i+1]))
		}
		return s
	}
	const (
		fires = `{"id":"x","labels":{"node":"N1","pod":"p1"}}`
		ends  = `{"id":"x","labels":{"node":"N1","pod":"p1"},"status":"resolved"}`
	)
	byNode, byPod := began("n1", "n1", "node", "n1", "pod", "p1"), began("p1", "p1", "node", "n1", "pod", "p1")
	hostless := began("", "tool", "node", "n1")
	for rule, c := range map[string]struct {
		label, body string
		known       alert.Known
		want        string
	}{
		"the label names the member":           {"node", fires, knowing(), "fire x/n1"},
		"unless the script names a host":       {"node", `{"id":"x","host":"db","labels":{"node":"n1"}}`, knowing(byNode), "fire x/db"},
		"a firing repeats the open alert":      {"pod", fires, knowing(byNode), "fire x/n1"},
		"of two, the one of today's label":     {"pod", fires, knowing(byNode, byPod), "fire x/p1"},
		"it repeats none that has ended":       {"pod", fires, knowing(disputed(byNode)), "fire x/p1"},
		"nor one without a text":               {"pod", fires, knowing(open("x", "n1", "n1")), "fire x/p1"},
		"nor one on another host by today":     {"pod", fires, knowing(began("n1", "n1", "node", "n1", "pod", "p2")), "fire x/p1"},
		"nor one of another machine":           {"", fires, knowing(began("n2", "n2", "node", "n2")), "fire x/"},
		"the label was added":                  {"node", fires, knowing(hostless), "fire x/"},
		"but not on another machine":           {"", ends, knowing(began("", "n2", "node", "n2", "pod", "p1"), byPod), "resolve x/p1"},
		"a resolve ends the open alert":        {"pod", ends, knowing(byNode), "resolve x/n1"},
		"also if its end is disputed":          {"pod", ends, knowing(disputed(byNode)), "resolve x/n1"},
		"it ends both of two, once each":       {"pod", ends, knowing(byPod, byNode), "resolve x/n1, resolve x/p1"},
		"the label was removed":                {"", ends, knowing(byNode, began("n2", "n2", "node", "n2")), "resolve x/n1"},
		"a look-alike lacks one of its labels": {"", ends, knowing(byNode, began("", "tool", "node", "n2")), "resolve x/n1"},
	} {
		from := events.Inbound{Name: tool.Name, HostLabels: strings.Fields(c.label)}
		if got := addressed(parsed(t, Webhook, c.body), from, c.known); got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}

func TestAResolveThatEndsNothingSaysWhereTheIDIsOpen(t *testing.T) {
	t.Parallel()
	const elsewhere = `the id "x" is not open on this host, but on `
	for _, c := range []struct{ status, openOn, want string }{
		{"resolved", "", ""},
		{"resolved", "a db", ""},
		{"firing", "a", ""},
		{"resolved", "c a b a", elsewhere + "a, b, c"},
		{"acknowledged", "d c b a", elsewhere + "a, b, c and others"},
	} {
		var known alert.Known
		for host := range strings.FieldsSeq(c.openOn) {
			known.Alerts = append(known.Alerts, open("x", host, host))
		}
		m := parsed(t, Webhook, jsonOf(object{"id": "x", "host": "db", "status": c.status}))
		reports, _ := m.Addressed(tool, known)
		m.Elsewhere = m.Missed(reports, known)
		if got := m.Hint(); got != c.want {
			t.Errorf("%s while it is open on %q: %q", c.status, c.openOn, got)
		}
	}
}

func TestAPlainAlertSaysWhatItMayHaveGotWrong(t *testing.T) {
	t.Parallel()
	const looksLikeAState, noSuchTitle = "looks like a state", "no alert has its title"
	for body, want := range map[string]struct{ ignored, unclear string }{
		`{"ID":"x","message":"m","state":"alerting"}`:    {},
		`{"id":"x","state":"ok","hots":"db","a":1}`:      {"a, hots", ""},
		`{"id":"x","hots":"db"}`:                         {"hots", ""},
		`{"id":"x","state":"green"}`:                     {"state", looksLikeAState},
		`{"id":"x","level":"OK"}`:                        {"level", looksLikeAState},
		`{"id":"x","level":"OK","status":"firing"}`:      {"level", ""},
		`{"id":"x","level":"OK","state":"alerting"}`:     {"level", ""},
		`{"id":"x","state":"ok","status":"firing"}`:      {"state", ""},
		`{"title":"Up again","state":"ok"}`:              {"", noSuchTitle},
		`{"title":"Known","state":"ok"}`:                 {},
		`{"title":"x","state":"ok","status":"resolved"}`: {},
		`{"title":"x","state":"paused"}`:                 {},
		`{"title":"x","state":"alerting"}`:               {},
	} {
		m := parsed(t, Webhook, body)
		var known alert.Known
		if strings.Contains(body, "Known") {
			known = knowing(ended(m.ID, ""))
		}
		var hint string
		if want.ignored != "" {
			hint = "ignored " + want.ignored + "; the fields are id, status, host, title, description, severity, labels, url"
		}
		unclear := m.Unclear(nil, known)
		if m.Hint() != hint || !strings.Contains(unclear, want.unclear) || (unclear == "") != (want.unclear == "") {
			t.Errorf("%s: hint %q, unclear %q", body, m.Hint(), unclear)
		}
	}
}

func TestGrafanasRulesThatNeitherFireNorAreWell(t *testing.T) {
	t.Parallel()
	for body, want := range map[string]string{
		`{"alert_uid":"u","state":"pending"}`:                   "",
		`{"alert_uid":"u","state":"paused"}`:                    "resolve u/?",
		`{"alert_uid":"u","state":"paused","host":"db"}`:        "resolve u/db?",
		`{"title":"x","state":"pending"}`:                       "",
		`{"alert_uid":"u","state":"pending","status":"firing"}`: "fire u/",
	} {
		if got := addressed(parsed(t, Webhook, body), tool, knowing()); got != want {
			t.Errorf("%s: got %q, want %q", body, got, want)
		}
	}
}
