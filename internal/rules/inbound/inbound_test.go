package inbound

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var now = time.Date(2026, 11, 3, 12, 0, 0, 0, time.UTC)

func pagerDuty(body []byte) (Message, error) { return PagerDuty(body, "new") }
func opsgenie(body []byte) (Message, error)  { return Opsgenie(body, "new") }

// shown returns the reports of a message, one a line.
func shown(m Message, err error) string {
	if err != nil {
		return "error: " + err.Error()
	}
	var lines []string
	for _, r := range m.Reports(events.Inbound{Name: "tool"}) {
		line := fmt.Sprintf("%s %s %s", r.Action, events.Cut(r.Key, 7), r.By)
		if a := r.Alert; r.Action == alert.Fire {
			line += fmt.Sprintf("%s/%s %q %q warning=%t %v %v expire=%v", r.Host, r.Name, a.Title, a.Description, r.Warning, a.Labels, a.Links, r.Expire)
		}
		for _, at := range []time.Time{r.Starts, r.Ends} {
			if !at.IsZero() {
				line += at.Format(" 15:04")
			}
		}
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return strings.Join(lines, "\n")
}

var cases = []struct {
	name       string
	parse      func([]byte) (Message, error)
	body, want string
}{
	{
		"a group of Alertmanager", Webhook, `{"version":"4","status":"firing","groupKey":"g","truncatedAlerts":0,"alerts":[
		{"status":"firing","fingerprint":"f1","labels":{"alertname":"Disk","instance":"db:9100","severity":"Warning"},"startsAt":"2026-11-03T12:30:00+01:00",
		 "endsAt":"0001-01-01T00:00:00Z","generatorURL":"http://prom/g","annotations":{"summary":"Disk\nfull","description":"95 %","runbook_url":"https://wiki/d","team":"db"}},
		{"status":"resolved","fingerprint":"f2","labels":{"alertname":"Load"},"startsAt":"2026-11-03T10:00:00Z","endsAt":"2026-11-03T11:00:00Z"}]}`,
		`fire f1 db/Disk "Disk full" "95 %\nteam: db" warning=true [{alertname Disk} {instance db:9100} {severity Warning}] [{Runbook https://wiki/d} {Graph http://prom/g}] expire=24h0m0s 11:30` +
			"\nresolve f2 10:00 11:00\nresolve missing", // The group may have been too large before.
	},
	{
		"Grafana", Webhook, `{"version":"1","title":"[FIRING:1] x","alerts":[{"status":"firing","fingerprint":"f","labels":{"alertname":"Slow","__alert_rule_uid__":"u"},
		"annotations":{"__orgId__":"1"},"values":null,"panelURL":"https://g/p","dashboardURL":"javascript:alert(1)"}]}`,
		`fire f tool/Slow "Slow" "" warning=false [{alertname Slow}] [{Panel https://g/p}] expire=24h0m0s`,
	},
	{
		"Grafana with all its fields", Webhook, `{"receiver":"d","status":"firing","orgId":1,"version":"1","state":"alerting","title":"[FIRING:1] Slow","message":"**Firing**",
		"groupKey":"g","truncatedAlerts":0,"groupLabels":{},"commonLabels":{},"commonAnnotations":null,"externalURL":"https://g/","alerts":[{"status":"firing",
		"labels":{"alertname":"Slow","grafana_folder":"Shop"},"annotations":{},"startsAt":"2026-11-03T12:30:00Z","endsAt":"0001-01-01T00:00:00Z","fingerprint":"f","orgId":1,
		"generatorURL":"https://g/r","silenceURL":"https://g/s","dashboardURL":"","panelURL":"","imageURL":"https://g/i","values":{"C":1,"B":97.5},"valueString":"[ var='B' ]"}]}`,
		`fire f tool/Slow "Slow" "values: B=97.5, C=1" warning=false [{alertname Slow} {grafana_folder Shop}] [{Graph https://g/r} {Image https://g/i}] expire=24h0m0s 12:30` +
			"\nresolve missing",
	},
	{
		"bad alerts in a group", Webhook, `{"alerts":[7,{"fingerprint":"f","labels":{"alertname":"A","port":80,"host":"a b"},"startsAt":12,"annotations":[]},{}]}`,
		`fire f tool/A "A" "" warning=false [{alertname A} {host a b} {port 80}] [] expire=24h0m0s` + "\n" +
			`fire missing tool/missing "2 alerts of a group didn't arrive: an alert has no labels" "Look at the sender for the other alerts." warning=false [] [] expire=24h0m0s`,
	},
	{
		"a list that was cut", Webhook, `{"status":"firing","groupKey":"g","truncatedAlerts":3,"groupLabels":{"host":"db"},"commonLabels":{"host":"db","job":"a"},"alerts":[{"status":"resolved","fingerprint":"f"}]}`,
		"resolve f\n" + `fire missing db/missing "3 alerts of a group didn't arrive: the sender has cut the list (max_alerts)" "Look at the sender for the other alerts." warning=false [{host db}] [] expire=24h0m0s`,
	},
	{"the end of a group", Webhook, `{"status":"resolved","groupKey":"g","alerts":[{"fingerprint":"f"}]}`, "resolve f\nresolve missing"},
	{"no alerts", Webhook, `{"alerts":[]}`, "error: alerts: want a list of alerts, each with labels"},
	{"plain", Webhook, "\ufeff" + `{"id":17,"host":"shop","title":"No orders","url":"https://x/y"}`, `fire 17 shop/17 "No orders" "" warning=false [] [{Link https://x/y}] expire=0s`},
	{"plain, resolved", Webhook, `{"id":"17","status":"RESOLVED"}`, "resolve 17"},
	{"plain, with a typo", Webhook, `{"id":"17","status":"ok"}`, "error: status: want firing, acknowledged or resolved"},
	{"a form", Webhook, `title=x`, "error: the body is not JSON: a mistake at byte 2"},

	{
		"Alertmanager as PagerDuty", pagerDuty, `{"event_action":"trigger","dedup_key":"d","client":"Alertmanager","client_url":"http://am","payload":{"summary":"[FIRING:2] Disk",
		"source":"Alertmanager","severity":"error","custom_details":{"num_firing":"2","resolved":"","firing":"Labels:\n - instance = db:1\n - m = a\nAnnotations:\n - x = y\nLabels:\n - instance = db:1\n - m = b\nAnnotations:\nSource: http://p/g\n"}}}`,
		`fire d db/Disk "Disk" "x: y" warning=false [{instance db:1} {m a}] [{Alertmanager http://am}] expire=0s` + "\n" +
			`fire d db/Disk "Disk" "" warning=false [{instance db:1} {m b}] [{Graph http://p/g} {Alertmanager http://am}] expire=0s`,
	},
	{"a newer Alertmanager as PagerDuty", pagerDuty, `{"event_action":"trigger","dedup_key":"d","client":"Alertmanager","payload":{"summary":"[FIRING:1] Disk","source":"Alertmanager",
		"custom_details":{"firing":[{"labels":{"host":"db"},"annotations":{"summary":"full"}}]}}}`, `fire d db/full "full" "" warning=false [{host db}] [] expire=0s`},
	{
		"Kuma", pagerDuty, `{"event_action":"trigger","dedup_key":"Uptime Kuma/3","payload":{"summary":"down","severity":"warning","source":"https://www.test:8443/x"}}`,
		`fire Uptime www.test/down "down" "" warning=true [{source https://www.test:8443/x}] [] expire=0s`,
	},
	{
		"Zabbix as PagerDuty", pagerDuty, `{"event_action":"trigger","payload":{"summary":"Problem: Load","source":"db : 192.0.2.1","custom_details":"x"},"links":[{"href":"http://z/e","text":"Event"},1]}`,
		`fire new db/Load "Load" "" warning=false [{details x} {source db : 192.0.2.1}] [{Event http://z/e}] expire=0s`,
	},
	{"acknowledged at PagerDuty", pagerDuty, `{"event_action":"acknowledge","dedup_key":"d","payload":null}`, "acknowledge d tool"},
	{"a resolve of nothing", pagerDuty, `{"event_action":"resolve"}`, "error: dedup_key is missing"},
	{"a trigger of nothing", pagerDuty, `{"event_action":"trigger"}`, "error: payload.summary is missing"},

	{
		"Zabbix as Opsgenie", opsgenie, `{"message":"Problem: Load","alias":"41","description":"Severity: Warning\r\nHost: db\r\n","priority":"P4","source":"Zabbix",
		"details":{"Problem":"https://z/e"},"tags":["scope:cpu","linux",""]}`,
		`fire 41 db/Load "Load" "Severity: Warning\nHost: db" warning=true [{scope cpu} {tags linux}] [{Problem https://z/e}] expire=0s`,
	},
	{
		"Alertmanager as Opsgenie", opsgenie, `{"message":"[FIRING:1] Web (x)","source":"http://am","details":{"alertname":"Web","instance":"https://www.test"}}`,
		`fire new www.test/Web "Web (x)" "" warning=false [{alertname Web} {instance https://www.test}] [{Source http://am}] expire=0s`,
	},
	{
		"a group as Opsgenie", opsgenie, `{"message":"[FIRING:1] Web (x)","details":{"alertname":"Web"},
		"description":"Slow\nAlerts Firing:\nLabels:\n - alertname = Web\nAnnotations:\n - summary = Slow\nSource: \n"}`,
		`fire new tool/Web "Slow" "" warning=false [{alertname Web}] [] expire=0s`,
	},
	{
		"a mixed group as Opsgenie, with a resolved member", opsgenie, `{"message":"[FIRING:3] shop","priority":"P4","description":"See the wiki\nAlerts Firing:\n` +
			`Labels:\n - alertname = A\n - instance = db:1\n - severity = critical\nAnnotations:\n - description = one\ntwo\nSource: \n` +
			`Labels:\n - alertname = B\n - severity = warning\nAnnotations:\nSource: \nLabels:\n - alertname = C\nAnnotations:\nSource: \n\n` +
			`Alerts Resolved:\nLabels:\n - alertname = D\nAnnotations:\nSource: \n"}`,
		`fire new db/A "A" "one\ntwo\n\nSee the wiki" warning=false [{alertname A} {instance db:1} {severity critical}] [] expire=0s` + "\n" +
			`fire new tool/B "B" "See the wiki" warning=true [{alertname B} {severity warning}] [] expire=0s` + "\n" +
			`fire new tool/C "C" "See the wiki" warning=false [{alertname C}] [] expire=0s`,
	},
	{
		"a group of Grafana as Opsgenie", opsgenie, `{"message":"[FIRING:1, RESOLVED:1] A","description":"**Firing**\n\nValue: B=3\nLabels:\n - alertname = A\n` +
			`Annotations:\nSource: https://g/r\nSilence: https://g/s\nPanel: https://g/p\n\n\n**Resolved**\n\nValue: B=0\nLabels:\n - alertname = B\nAnnotations:\n"}`,
		`fire new tool/A "A" "values: B=3" warning=false [{alertname A}] [{Graph https://g/r} {Panel https://g/p}] expire=0s`,
	},
	{
		"a list that is cut in a member's labels", opsgenie, `{"message":"[FIRING:3] A","description":"Labels:\n - alertname = A\nAnnotations:\nSource: \nLabels:\n - alertn"}`,
		`fire new tool/A "A" "" warning=false [{alertname A}] [] expire=0s` + "\n" +
			`fire new tool/missing "2 alerts of a group didn't arrive: the sender has cut the list" "Look at the sender for the other alerts." warning=false [{alertname A}] [] expire=0s`,
	},
	{
		"Grafana OnCall's webhook", Webhook, `{"alert_uid":"u","title":"Uplink","state":"alerting","message":"port 7","link_to_upstream_details":"https://n/7"}`,
		`fire u tool/Uplink "Uplink" "port 7" warning=false [] [{Source https://n/7}] expire=0s`,
	},
	{"the end of Grafana OnCall's alert", Webhook, `{"alert_uid":"u","state":"OK"}`, "resolve u"},
	{"no message", opsgenie, `{"alias":"41"}`, "error: message is missing"},
	{"a list for Opsgenie", opsgenie, `[]`, "error: the body has another form than this address takes"},
	{"plain, without an identity", Webhook, `{"host":"db"}`, `error: want "title" or "id", or the "alerts" of Alertmanager or Grafana`},
	{"alerts that are no list", Webhook, `{"alerts":{"a":{"fingerprint":"f"}}}`, "error: alerts: want a list of alerts, each with labels"},
	{
		"plain, with an image and a label of two lines", Webhook, `{"id":"x","labels":{"log":"a\nb"},"image_url":"http://x/i"}`,
		`fire x tool/x "x" "log:\na\nb" warning=false [] [{Image http://x/i}] expire=0s`,
	},
	{
		"annotations that are addresses", Webhook, `{"alerts":[{"fingerprint":"f","dashboardURL":"http://g/d","annotations":{"wiki":"http://w/","runbook":"ask Ann"}}]}`,
		`fire f tool/alert "alert" "runbook: ask Ann" warning=false [] [{Dashboard http://g/d} {wiki http://w/}] expire=24h0m0s`,
	},
}

func TestFormats(t *testing.T) {
	for _, c := range cases {
		if got := shown(c.parse([]byte(c.body))); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.name, got, c.want)
		}
	}
}

// Only a list that certainly has all members ends the others.
func TestExtentOfAList(t *testing.T) {
	const one = "Labels:\n - a = 1\nAnnotations:\n - summary = x\nSource: http://p/g\n"
	long := strings.Repeat("x", longestDescription-len(one)-1) + "\n" + one
	for _, c := range []struct {
		name, title, count, text string
		complete                 bool
		lost                     string
	}{
		{"counted", "[FIRING:1] A", "", one, true, ""},
		{"counted and trimmed", "A", "1", strings.TrimSpace(one), true, ""},
		{"counted, and ending in an annotation", "A", "1", "Labels:\n - a = 1\nAnnotations:\n - summary = x", true, ""},
		{"counted, and cut in an annotation", "A", "1", "Labels:\n - a = 1\nAnnotations:\n - summary = x…", true, ""},
		{"counted, and cut in the last labels", "A", "2", one + "Labels:\n - a = 2", false, "1 alert"},
		{"not counted", "A", "", one, true, ""},
		{"only labels", "A", "", "Labels:\n - a = 1\nLabels:\n - a = 2\n", true, ""},
		{"fewer than the title says", "[FIRING:3] A", "", one, false, "2 alerts"},
		{"more than counted", "A", "1", one + one, false, ""},
		{"perhaps cut in a link", "A", "", one[:len(one)-4], false, ""},
		{"cut in the labels", "A", "", one + "Labels:\n - a = 2\n", false, "Some alerts"},
		{"cut with a mark", "A", "", one + "…", false, "Some alerts"},
		{"cut at Opsgenie's limit", "A", "", long, false, "Some alerts"},
		{"cut among the resolved", "A", "", one + "Alerts Resolved:\nLabels:\n - a = 2\n", true, ""},
		{"cut in a pair", "A", "", one + "Labels:\n - a = 2\nAnnotations:\n - summ", false, "Some alerts"},
		{"cut in a heading", "A", "", one + "Lab", false, "Some alerts"},
		{"only labels before the resolved", "A", "", one + "Labels:\n - a = 2\nAlerts Resolved:\n", true, ""},
		{"JSON with a member without labels", "A", "", `[{"labels":{"a":"1"}},{}]`, false, "Some alerts"},
		{"cut JSON", "A", "", `[{"labels":{"a":"1"}},{"lab`, false, "Some alerts"},
	} {
		if complete, lost := readList(c.text, countOf(c.title, c.count)).extent(); complete != c.complete || lost != c.lost {
			t.Errorf("%s: complete %t, lost %q", c.name, complete, lost)
		}
	}
}

func TestHosts(t *testing.T) {
	for text, want := range map[string]string{
		"db": "db", "db.test.:9100": "db.test", "[2001:db8::1]:9100": "2001:db8::1", "2001:db8::1": "2001:db8::1", "192.0.2.1:80": "192.0.2.1",
		"https://user:pass@www.test/x": "www.test", "www.test/x": "www.test", "": "", "a b": "", "-x": "", "a.*": "", "..": "",
	} {
		if got := hostIn(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestImplausibleTimesAreLeftOut(t *testing.T) {
	for year, stays := range map[text]bool{"1970": false, "1971": true, "2200": true, "2201": false, "soon": false} {
		if at := (year + "-06-01T00:00:00Z").time(); at.IsZero() == stays {
			t.Errorf("%s: %v", year, at)
		}
	}
}

func TestRoutingKey(t *testing.T) {
	for body, want := range map[string]struct {
		key     string
		refused bool
	}{
		`{"routing_key":"r"}`: {"r", false}, `{"routing_key":"r","service_key":"s"}`: {"r", false}, `{"service_key":"s"}`: {"", true}, `{}`: {"", false},
	} {
		if key, err := RoutingKey([]byte(body)); key != want.key || (err != nil) != want.refused {
			t.Errorf("%s: %q, %v", body, key, err)
		}
	}
}

// Without an identity from the sender, the beginning and the end of an alert still find each other, and two alerts stay apart.
func TestIdentityWithoutID(t *testing.T) {
	for _, form := range []string{`{"status":%q,"host":%q,"title":"x"}`, `{"alerts":[{"status":%q,"labels":{"a":"1","host":%q}}]}`} {
		key := func(status, host string) string {
			m, _ := Webhook(fmt.Appendf(nil, form, status, host))
			return m.reports[0].Key
		}
		if key("firing", "a") != key("resolved", "a") || key("firing", "a") == key("firing", "b") {
			t.Errorf("wrong keys for %s", form)
		}
	}
}

func TestLargeGroupSaysWhatIsMissing(t *testing.T) {
	m, err := Webhook([]byte(`{"alerts":[` + strings.Repeat(`{"fingerprint":"f"},`, MaxGroup+1) + `{}]}`))
	if err != nil || len(m.reports) != MaxGroup+1 || !strings.HasPrefix(m.reports[MaxGroup].Alert.Title, "2 alerts") {
		t.Errorf("%d reports, %q, %v", len(m.reports), m.Lost, err)
	}
}

func TestAGroupGivesEachReasonWhyAlertsAreMissing(t *testing.T) {
	m := parsed(t, Webhook, `{"truncatedAlerts":2,"alerts":[{"fingerprint":"f","labels":{"a":"1"}},{}]}`)
	if want := "3 alerts of a group didn't arrive: an alert has no labels; the sender has cut the list (max_alerts)"; m.Lost != want {
		t.Error(m.Lost)
	}
}

func TestExpire(t *testing.T) {
	m, _ := Webhook([]byte(cases[1].body))
	for want, in := range map[time.Duration]events.Inbound{0: {Forever: true}, time.Hour: {Expire: events.Millis(time.Hour)}} {
		if got := m.Reports(in)[0].Expire; got != want {
			t.Errorf("%+v: %v", in, got)
		}
	}
}

func TestKeys(t *testing.T) {
	files := map[string]events.Inbound{}
	for _, in := range []events.Inbound{
		{Name: "a-copy", Secret: "pd", Edited: now},
		{Name: "derived"},
		{Name: "lacking", Secret: "none"},
		{Name: "original", KeyHash: beat.HashID("0123456789ab")},
		{Name: "weak", Secret: "weak"},
	} {
		files[in.Name] = in
	}
	got := ""
	for _, s := range Senders(files, func(name string) (events.SecretValue, error) {
		if value, ok := map[string]string{"ping": "0123456789abcdef", "pd": "0123456789ab", "weak": "1"}[name]; ok {
			return events.NewSecretValue(value), nil
		}
		return events.SecretValue{}, errors.New("missing")
	}) {
		got += fmt.Sprintf("%s %s %t %s\n", s.Name, s.Key.Reveal(), s.Err == nil, s.SameAs)
	}
	// The derived key is in people's settings, and must never change.
	if want := "a-copy 0123456789ab true original\nderived f35ea751357408364d0d39d0a59ce85f true \nlacking  false \noriginal  true \nweak  false \n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestASenderNamesItsSecretAndWhyThatIsMissing(t *testing.T) {
	missing := errors.New("missing")
	files := map[string]events.Inbound{"a": {Name: "a"}, "b": {Name: "b", Secret: "pd"}, "c": {Name: "c", KeyHash: beat.HashID("0123456789ab")}}
	all := Senders(files, func(string) (events.SecretValue, error) { return events.SecretValue{}, missing })
	for i, want := range []string{events.BeatSecret, "pd", ""} {
		if s := all[i]; s.SecretName() != want || errors.Is(s.Err, missing) != (want != "") {
			t.Errorf("%s: secret %q, %v", s.Name, s.SecretName(), s.Err)
		}
	}
}

// fuzz checks that whatever a parser accepts is within the limits of an event.
func fuzz(f *testing.F, parse func([]byte) (Message, error)) {
	f.Helper()
	for _, c := range cases {
		f.Add([]byte(c.body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		m, err := parse(body)
		reports, _ := m.Addressed(events.Inbound{Name: "tool"}, alert.Known{})
		p, _ := decode[plain](body) // Any other body isn't pending.
		if (err == nil) != (len(reports) > 0) && !p.isIn(statePending) {
			t.Fatalf("%d reports, and %v", len(reports), err)
		}
		for _, r := range reports {
			r.Node, r.Received = "a", now
			if tidied := r.Tidied(); tidied.Validate() != nil { // The intake would refuse the whole request.
				t.Errorf("%+v: %v", r, tidied.Validate())
			}
			if r.Key == "" || len(r.Key) > longestKey || r.Action == "" {
				t.Errorf("no identity: %+v", r)
			}
			if r.Action == alert.Fire && (events.ValidateHost(r.Host) != nil || r.Name == "" || r.Alert.Title == "" || strings.Contains(r.Alert.Title, "\n") ||
				fmt.Sprint(*r.Alert.Tidied()) != fmt.Sprint(r.Alert)) {
				t.Errorf("not valid: %+v", r)
			}
		}
	})
}

// FuzzList checks that a list in text form has only members with labels, and no more than a group may have.
func FuzzList(f *testing.F) {
	const one = "Labels:\n - alertname = Full\nAnnotations:\n - summary = Full\nSource: http://p/\n"
	f.Add("Alerts Firing:\n"+one+one+"\nAlerts Resolved:\n"+one, "2")
	f.Add("**Firing**\n\nValue: A=1\n"+one+"Silence: http://g/\nLabels:\n - a", "")
	f.Fuzz(func(t *testing.T, text, count string) {
		l := readList(text, count)
		if len(l.members) > MaxGroup || slices.ContainsFunc(l.members, func(a member) bool { return len(a.Labels) == 0 }) {
			t.Errorf("members: %+v", l.members)
		}
	})
}

func FuzzWebhook(f *testing.F)   { fuzz(f, Webhook) }
func FuzzPagerDuty(f *testing.F) { fuzz(f, pagerDuty) }
func FuzzOpsgenie(f *testing.F)  { fuzz(f, opsgenie) }

func TestTheEndOfACutGroupDoesNotSayUp(t *testing.T) {
	m, err := Webhook([]byte(`{"status":"resolved","groupKey":"g","truncatedAlerts":3,"alerts":[{"status":"resolved","labels":{"a":"b"}}]}`))
	if err != nil || len(m.reports) != 2 || m.reports[1].Action != alert.Resolve || !strings.Contains(m.reports[1].Reason, "may still fire") {
		t.Errorf("%+v, %v", m.reports, err)
	}
}

func TestTheEndOfAWholeGroupSaysUp(t *testing.T) {
	m := parsed(t, Webhook, `{"status":"resolved","groupKey":"g","alerts":[{"labels":{"a":"b"}}]}`)
	if len(m.reports) != 2 || m.reports[1].Reason != "" {
		t.Errorf("%+v", m.reports)
	}
}

func TestAScriptWithAStateOfGrafanaFires(t *testing.T) {
	for _, field := range []string{`"severity":"critical"`, `"description":"x"`, `"labels":{"host":"db1"}`, `"url":"https://x/"`} {
		for _, state := range []string{statePaused, statePending} {
			m, err := Webhook([]byte(`{"title":"Job stuck","state":"` + state + `",` + field + `}`))
			if err != nil || len(m.reports) != 1 || m.reports[0].Action != alert.Fire {
				t.Errorf("%s with %s: %s", state, field, shown(m, err))
			}
		}
	}
}

func TestAWeakSecretGivesNoDerivedKey(t *testing.T) {
	weak := func(string) (events.SecretValue, error) { return events.NewSecretValue("1"), nil }
	if s := Senders(map[string]events.Inbound{"a": {Name: "a"}}, weak)[0]; s.Err == nil || s.Hash != "" {
		t.Errorf("hash %q, %v", s.Hash, s.Err)
	}
}
