package inbound

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// asGrafanaLists returns a member in the text of Grafana's default templates.
func asGrafanaLists(a member) string {
	var b strings.Builder
	b.WriteString("\nValue: [no value]\n")
	for i, pairs := range []fields{a.Labels, a.Annotations} {
		b.WriteString([]string{"Labels:\n", "Annotations:\n"}[i])
		for _, name := range slices.Sorted(maps.Keys(pairs)) {
			b.WriteString(" - " + name + " = " + pairs[name] + "\n")
		}
	}
	if a.Generator != "" {
		b.WriteString("Source: " + string(a.Generator) + "\n")
	}
	return b.String() + "Silence: http://g/alerting/silence/new\n"
}

func grafanaToPagerDuty(action string, details object) string {
	return jsonOf(object{"event_action": action, "dedup_key": "g", "payload": object{"summary": "[FIRING:1] x", "custom_details": details}})
}

func grafanaToOpsgenie(list string) string {
	return jsonOf(object{"alias": "g", "message": "[FIRING:1] x", "description": "[FIRING:1] x\nhttp://g/alerting/list\n\n**Firing**\n" + list})
}

func TestOnlyGrafanasTestEndsByItself(t *testing.T) {
	t.Parallel()
	in := func(folder string) fields {
		return fields{"alertname": "TestAlert", "instance": "Grafana", "grafana_folder": folder}
	}
	usual := fields{"summary": "Notification test"}
	own := fields{"summary": "Disk is full"}
	from := events.Inbound{Name: "tool", For: events.Millis(5 * time.Minute), Forever: true}
	for name, c := range map[string]struct {
		member
		ends bool
	}{
		"the test":                     {member{Labels: in(""), Annotations: usual}, true},
		"that of Grafana 12":           {member{Labels: in("Test Folder"), Annotations: usual, Generator: "?orgId=1"}, true},
		"with a summary of one's own":  {member{Labels: in("Test Folder"), Annotations: own, Generator: "?orgId=1"}, true},
		"a rule with the test's words": {member{Labels: in("Test Folder"), Annotations: usual, Generator: "http://g/alerting/grafana/u/view?orgId=1"}, false},
		"a rule without its link":      {member{Labels: in("Shop"), Annotations: usual}, false},
		"another summary":              {member{Labels: in(""), Annotations: own}, false},
		"another host":                 {member{Labels: fields{"alertname": "TestAlert", "instance": "db1"}, Annotations: usual}, false},
	} {
		for format, m := range map[string]Message{
			"webhook":   parsed(t, Webhook, jsonOf(object{"alerts": []member{c.member}})),
			"PagerDuty": parsed(t, pagerDuty, grafanaToPagerDuty("trigger", object{"firing": asGrafanaLists(c.member)})),
			"Opsgenie":  parsed(t, opsgenie, grafanaToOpsgenie(asGrafanaLists(c.member))),
		} {
			if r := m.Reports(from)[0]; r.Action != alert.Fire || r.Test != c.ends || (r.Expire == 6*time.Minute) != c.ends {
				t.Errorf("%s, by %s: %+v", name, format, r)
			}
		}
	}
	for body, ends := range map[string]bool{
		`{"alerts":[{"labels":{"alertname":"Mine"},"valueString":"[ metric='foo' labels={instance=bar} value=10 ]"}]}`:   true,
		`{"title":"[Alerting] Test notification","message":"Someone is testing the alert notification within Grafana."}`: true,
		`{"title":"[Alerting] Test notification","message":"It didn't arrive."}`:                                         false,
	} {
		if r := parsed(t, Webhook, body).Reports(from)[0]; r.Test != ends {
			t.Errorf("%s: %+v", body, r)
		}
	}
}

func TestGrafanaSaysWhyAnAlertHasEnded(t *testing.T) {
	t.Parallel()
	other := asGrafanaLists(member{Labels: fields{"host": "www"}})
	for state, want := range map[string]alert.Report{
		"":                 {},
		"MissingSeries":    {Caveat: "its series is missing"},
		"NoData, KeepLast": {Caveat: "its query has no data"},
		"SomethingNew":     {Caveat: "SomethingNew"},
		"RuleDeleted":      {Reason: "has deleted its rule"},
	} {
		a := member{Status: "resolved", Labels: fields{"host": "db"}, Annotations: fields{"grafana_state_reason": state}}
		for format, m := range map[string]Message{
			"webhook":               parsed(t, Webhook, jsonOf(object{"alerts": []member{a}})),
			"PagerDuty, the group":  parsed(t, pagerDuty, grafanaToPagerDuty("resolve", object{"resolved": asGrafanaLists(a)})),
			"PagerDuty, one member": parsed(t, pagerDuty, grafanaToPagerDuty("trigger", object{"firing": other, "resolved": asGrafanaLists(a)})),
			"Opsgenie, one member":  parsed(t, opsgenie, grafanaToOpsgenie(other+"\n\n**Resolved**\n"+asGrafanaLists(a))),
		} {
			all, err := m.Addressed(tool, knowing(open("g", onHost("db"), "db")))
			if r := all[len(all)-1]; err != nil || r.Action != alert.Resolve || r.Reason != want.Reason || r.Caveat != want.Caveat {
				t.Errorf("%q, by %s: %+v, %v", state, format, r, err)
			}
		}
	}
}
