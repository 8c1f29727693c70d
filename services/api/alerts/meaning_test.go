package alerts

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// shown returns the texts of the problems that status has now.
func (w *world) shown() string {
	var all []string
	for _, p := range w.report(nil) {
		all = append(all, p.Text)
	}
	return strings.Join(all, "\n")
}

func TestAnAliasMayHaveSlashes(t *testing.T) {
	w := configured(t)
	for path, want := range map[string]string{
		"/v2/alerts/db/disk/close":             "db/disk",
		"//v2/alerts/db/disk/close/":           "db/disk",
		"/v2/alerts/https://shop/a/../b/close": "https://shop/a/../b",
		"/v2/alerts/requests/close":            "requests",
		"/v2/alerts//var/log/close":            "/var/log",
		"/v2/alerts//41/close":                 "/41 41", // The sender's URL may end with a slash.
	} {
		w.reports = nil
		code, _ := w.send("POST "+path+"?identifierType=alias", nil)
		var keys []string
		for _, r := range w.reports {
			keys = append(keys, r.Key)
		}
		if got := strings.Join(keys, " "); code != http.StatusAccepted || got != want {
			t.Errorf("%s: %d, closed %q", path, code, got)
		}
	}
}

func TestAnAmbiguousResolveShowsUntilTheScriptIsMended(t *testing.T) {
	w, group := configured(t), new(alert.Report{Sender: "tool", Key: "backup"}).Group()
	for _, host := range []string{"db", "mail"} {
		w.known.Alerts = append(w.known.Alerts, alert.State{Group: group, Member: host, Host: host, Open: true})
	}
	if code := w.post(key, `{"id":"backup","status":"resolved"}`); code != http.StatusBadRequest || len(w.reports) > 0 {
		t.Errorf("%d, reported %+v", code, w.reports)
	}
	w.post(key, `{"id":"other","status":"resolved"}`)
	if got := w.shown(); !strings.Contains(got, `"backup" is open on 2 hosts, such as db and mail; add "host"`) || strings.Contains(got, "\n") {
		t.Errorf("problems: %s", got)
	}
	w.post(key, `{"id":"backup","host":"db","status":"resolved"}`)
	if got := w.shown(); got != "" {
		t.Errorf("problems after a resolve with a host: %s", got)
	}
}

func TestIgnoredFields(t *testing.T) {
	for body, want := range map[string]struct{ ignored, problem string }{
		`{"id":"a","hots":"db","team":"x"}`:                   {"hots, team", ""},
		`{"id":"a","current_state":"fine"}`:                   {"current_state", `"current_state" looks like a state`},
		`{"id":"a","what":"RECOVERY"}`:                        {"what", `"what" looks like a state`},
		`{"id":"a","state":"closed"}`:                         {"state", `"state" looks like a state`},
		`{"id":"a","status":"firing","http_status":500}`:      {"http_status", ""},
		`{"alert_uid":"a","state":"alerting","message":"x"}`:  {"", ""},
		`{"title":"[OK] Uplink","state":"ok","ruleName":"U"}`: {"ruleName", "no alert has its title"},
	} {
		w := configured(t)
		code := w.post(key, body)
		ignored, problem := w.reception().Senders["tool"].Ignored.Reason, w.shown()
		if code != http.StatusOK || ignored != want.ignored || !strings.Contains(problem, want.problem) || (problem == "") != (want.problem == "") {
			t.Errorf("%s: %d, ignored %q, problem %q", body, code, ignored, problem)
		}
		w.o.Now = func() time.Time { return time.Now().Add(unclearShownFor) }
		if got := w.shown(); got != "" {
			t.Errorf("%s, a day later: %s", body, got)
		}
	}
}

// Without the records, an end that has to find its alerts might be lost for good. It ends what is known, and its sender tries again.
func TestWithoutTheRecords(t *testing.T) {
	for _, c := range []struct {
		request, body string
		code, reports int
	}{
		{"/alerts/" + key, plain, 200, 1},
		{"/alerts/" + key, `{"id":"a","host":"db","status":"resolved"}`, 200, 1},
		{"/alerts/" + key, `{"title":"x","host":"db","status":"resolved"}`, 200, 1},
		{"/alerts/" + key, `{"id":"a","status":"resolved"}`, 503, 0},
		{"/v2/alerts/a/close", "", 503, 1},
	} {
		w := configured(t)
		w.known.Unsure = true
		if code, _ := w.send("POST "+c.request, strings.NewReader(c.body)); code != c.code || len(w.reports) != c.reports {
			t.Errorf("%s: %d, reported %+v", c.body, code, w.reports)
		}
	}
}

func TestAFiringNeedsNoAnswer(t *testing.T) {
	const group = `{"message":"x","alias":"a","description":"Labels:\n - a = 1\nAnnotations:\nSource: \n"}`
	for _, c := range []struct {
		request, body string
		code, reports int
	}{
		{"/alerts/" + key, plain, 200, 1},
		{"/v2/alerts", group, 202, 1},
		{"/v2/alerts/a/priority", `{"priority":"P1"}`, 503, 0},
		{"/alerts/" + key, `{"id":"a","host":"db","status":"resolved"}`, 503, 0},
	} {
		w := configured(t)
		w.noAnswer = alert.ErrUnsafe
		if code, _ := w.send("POST "+c.request, strings.NewReader(c.body)); code != c.code || len(w.reports) != c.reports {
			t.Errorf("%s: %d, reported %+v", c.body, code, w.reports)
		}
	}
}

func TestAResolveOnAnotherHostIsShownButNoProblem(t *testing.T) {
	const hint = "is not open on this host, but on db.example.com"
	w, group := configured(t), new(alert.Report{Sender: "tool", Key: "backup"}).Group()
	w.known.Alerts = []alert.State{{Group: group, Member: "db.example.com", Host: "db.example.com", Open: true}}
	code, reply := w.send("POST /alerts/"+key, strings.NewReader(`{"id":"backup","host":"db","status":"resolved"}`))
	heard := w.reception().Senders["tool"].Elsewhere.Reason
	if code != http.StatusOK || !strings.Contains(reply, hint) || !strings.Contains(heard, hint) || w.shown() != "" {
		t.Errorf("%d %s, heard %q, problems %q", code, reply, heard, w.shown())
	}
}

func TestRulesAndHostLabelsApplyToEachMember(t *testing.T) {
	const ownKey = "the-key-of-kubernetes"
	ignoreDev := events.AlertRule{Labels: []events.LabelMatch{{Name: "namespace", Patterns: []string{"dev"}}}, As: events.AsIgnored}
	w := configured(t, events.Inbound{Name: "k8s", KeyHash: beat.HashID(ownKey), HostLabels: []string{"node"}, Rules: []events.AlertRule{ignoreDev}})
	w.send("POST /v2/enqueue", strings.NewReader(`{"routing_key":"`+ownKey+`","event_action":"trigger","dedup_key":"d","payload":{"summary":"x","custom_details":{
		"firing":[{"labels":{"node":"n1","namespace":"shop"}},{"labels":{"node":"n2","namespace":"dev"}},{"labels":{"node":"n3"}}]}}}`))
	for _, node := range []string{"n4", "n5"} {
		w.post(ownKey, `{"id":"a","labels":{"instance":"exporter","node":"`+node+`"}}`)
	}
	w.post(ownKey, `{"id":"a","status":"resolved","labels":{"instance":"exporter","node":"n5"}}`)
	var hosts []string
	ids := map[string]bool{}
	for _, r := range w.reports {
		hosts = append(hosts, r.Host)
		ids[r.ID()] = true
	}
	if got := strings.Join(hosts, " "); got != "n1 n3 n4 n5 " || len(ids) != 4 {
		t.Errorf("hosts %q, %d alerts", got, len(ids))
	}
}

func TestAHeartbeatOfOpsgenieLearnsWhatToUse(t *testing.T) {
	w := configured(t)
	for _, authorization := range []string{"GenieKey " + key, "GenieKey another", ""} {
		r, reply := httptest.NewRequest(http.MethodGet, "/v2/heartbeats/backup/ping", nil), httptest.NewRecorder()
		r.Header.Set("Authorization", authorization)
		if !Claims(r) {
			t.Fatal("not claimed")
		}
		w.ServeHTTP(reply, r)
		if reply.Code != http.StatusNotFound || !strings.Contains(reply.Body.String(), "heartbeat check") {
			t.Errorf("%q: %d %s", authorization, reply.Code, reply.Body)
		}
	}
	if got := w.shown(); !strings.Contains(got, "heartbeat check") {
		t.Errorf("problems: %s", got)
	}
}

// The labels that a notification doesn't list still count for silences. Those that have no place at all show as ignored.
func TestManyLabels(t *testing.T) {
	for n, lost := range map[int]string{40: "", 98: "the labels l096, l097, because an alert has too many"} {
		w := configured(t)
		var labels []string
		for i := range n {
			labels = append(labels, fmt.Sprintf(`"l%03d":"x"`, i))
		}
		w.post(key, `{"alerts":[{"labels":{`+strings.Join(labels, ",")+`}}]}`)
		if a := w.reports[0].Tidied().Alert; len(a.Values("l000")) != 1 || len(a.Values("l039")) != 1 {
			t.Errorf("%d labels: %+v", n, a)
		}
		if got := w.reception().Senders["tool"].Ignored.Reason; got != lost {
			t.Errorf("%d labels: ignored %q", n, got)
		}
	}
}
