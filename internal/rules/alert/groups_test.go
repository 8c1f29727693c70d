package alert_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func rule(name, value string, as events.Treatment, to ...string) events.AlertRule {
	return events.AlertRule{Labels: []events.LabelMatch{{Name: name, Patterns: []string{value}}}, As: as, Recipients: to}
}

func slow(host string) fault { return fault{host: host, severity: "warning"} }

// many returns faults on n hosts.
func many(n int, of func(host string) fault) (all []fault) {
	for i := range n {
		all = append(all, of(fmt.Sprintf("h%03d", i)))
	}
	return all
}

// The warning may be in the list, or in the part that was cut off.
func TestThePriorityOfAMixedGroupIsNoMembers(t *testing.T) {
	t.Parallel()
	for few, want := range map[int]string{2: "db web?", 1: "db prom"} {
		w := newWorld(t, 1, alert.DefaultLimits)
		w.files["prom"] = events.Inbound{Rules: []events.AlertRule{rule("priority", "P4", events.AsIgnored)}}
		w.say(groupFormats["Opsgenie"](w, []fault{critical("db"), slow("web")}, few))
		w.wantHosts(want, 3-few)
	}
}

// The listed members say nothing about the others. Only what the sender says of the whole group keeps those from waking people.
func TestTheMissingMembersAreLikeTheirGroup(t *testing.T) {
	t.Parallel()
	duty := func(title, severity string, some ...fault) func(*world) request {
		return func(w *world) request {
			payload := object{"summary": title, "severity": severity, "custom_details": object{"firing": listed(some), "num_firing": 3}}
			return w.parsed(inbound.PagerDuty(jsonOf(object{"event_action": "trigger", "dedup_key": "duty", "payload": payload}), ""))
		}
	}
	genie := func(priority string, details object) func(*world) request {
		return func(w *world) request {
			body := object{"message": "[FIRING:3] Down", "description": listed([]fault{slow("a")}), "priority": priority, "details": details}
			return w.parsed(inbound.Opsgenie(jsonOf(body), "genie"))
		}
	}
	hook := func(groupKey string) func(*world) request {
		return func(w *world) request {
			labels := slow("a").labels()
			body := object{"groupKey": groupKey, "truncatedAlerts": 2, "commonLabels": labels, "alerts": []object{{"labels": labels}}}
			return w.parsed(inbound.Webhook(jsonOf(body)))
		}
	}
	ignoring := func(name, value string) events.Inbound {
		return events.Inbound{Rules: []events.AlertRule{rule(name, value, events.AsIgnored)}}
	}
	const title = "[FIRING:3] Down"
	for name, c := range map[string]struct {
		file    events.Inbound
		request func(*world) request
		open    string
		outages int
	}{
		"only warnings are listed":   {events.Inbound{}, duty(title, "error", slow("a"), slow("b")), "a? b? prom", 1},
		"the group is a warning":     {events.Inbound{}, duty(title, "warning", slow("a")), "a? prom?", 0},
		"the title says warning":     {events.Inbound{}, duty(title+" (node warning)", "error", slow("a")), "a? prom?", 0},
		"the worst counts":           {events.Inbound{}, duty(title, "warning", slow("a"), critical("b")), "a? b prom", 2},
		"a rule for the group":       {ignoring("alertname", "Down"), duty(title, "error", critical("a")), "", 0},
		"a rule for the listed ones": {ignoring("instance", "a:*"), duty(title, "error", critical("a")), "prom", 1},
		"not on their host":          {events.Inbound{HostLabels: []string{"instance"}}, duty(title, "error", critical("a")), "a prom", 2},
		"P4 may mean mixed":          {ignoring("priority", "P4"), genie("P4", nil), "prom", 1},
		"the details say warning":    {events.Inbound{}, genie("P3", object{"severity": "warning"}), "a? prom?", 0},
		"a webhook's common labels":  {ignoring("severity", "warning"), hook(`{}:{alertname="Down"}`), "prom", 1},
		"a webhook's route":          {events.Inbound{}, hook(`{}/{severity="warning"}:{alertname="Down"}`), "a? prom?", 0},
		"another label in the route": {events.Inbound{}, hook(`{}/{old_severity="warning"}:{}`), "a? prom", 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, alert.DefaultLimits)
			w.files["prom"] = c.file
			w.say(c.request(w))
			w.wantHosts(c.open, c.outages)
		})
	}
}

func TestAllMembersOfALargeGroupAreRaised(t *testing.T) {
	t.Parallel()
	const n = 250
	w := newWorld(t, 1, alert.DefaultLimits)
	w.say(groupFormats["Opsgenie"](w, many(n, slow), n))
	raise, asked := w.parsed(inbound.OpsgenieAction("genie", "priority", jsonOf(object{"priority": "P1"}))), 0
	known, _ := alert.Inquire(raise.Question("prom"), func(q alert.Question) (alert.Known, error) {
		asked++
		if asked > 1 {
			return alert.Known{}, alert.ErrUnsafe
		}
		return w.ask(q)
	})
	if _, err := raise.Addressed(events.Inbound{Name: "prom"}, known); !errors.Is(err, alert.ErrUnsafe) {
		t.Errorf("with a part of the texts: %v", err)
	}
	w.say(raise)
	w.pass(time.Minute, time.Second)
	if len(w.log) != n || len(w.openHosts()) != n {
		t.Errorf("%d outages, %d open alerts", len(w.log), len(w.openHosts()))
	}
}

func TestAnAliasWithASlashEndsOnlyItself(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	for alias, host := range map[string]string{"/var": "a", "var": "b", "41": "c"} {
		w.say(w.parsed(inbound.Opsgenie(jsonOf(object{"alias": alias, "message": "Full", "entity": host}), "")))
	}
	for range 2 {
		w.say(w.parsed(inbound.OpsgenieAction("/var", "close", nil)))
		w.wantHosts("b c", 3)
	}
	w.pass(25*time.Hour, 10*time.Minute) // Nobody remembers that it has fired.
	w.say(w.parsed(inbound.OpsgenieAction("/var", "close", nil)))
	w.wantHosts("b c", 3)
	if !strings.Contains(w.unclear, `"/var" is not open, but "var" is`) {
		t.Errorf("status gets %q", w.unclear)
	}
	for _, action := range []string{"acknowledge", "close"} { // of a sender that doubles the slash
		w.say(w.parsed(inbound.OpsgenieAction("/41", action, nil)))
	}
	w.wantHosts("b", 3)
}

func TestAnOverflowEndsWithTheMembersThatItStandsFor(t *testing.T) {
	t.Parallel()
	for left, want := range map[int]string{0: "", 1: "h000"} {
		w, faults := newWorld(t, 1, small), many(14, critical)
		w.say(w.pagerDuty(len(faults), listed(faults)))
		w.say(w.pagerDuty(left, listed(faults[:left])))
		w.pass(20*time.Second, time.Second)
		w.wantHosts(want, 11)
		w.wantEnd("prom", "each of them is resolved, or is shown now")
	}
}

func TestAnOverflowBeginsAnewForFurtherTeams(t *testing.T) {
	t.Parallel()
	w, file := newWorld(t, 1, small), events.Inbound{Recipients: []string{"rota/ops"}}
	for _, team := range []string{"h", "web", "mail", "dns"} {
		file.Rules = append(file.Rules, rule("instance", team+"*", "", "rota/"+team))
	}
	w.files["prom"] = file
	w.pass(time.Second, time.Second)
	want := func(count int, to ...string) {
		t.Helper()
		w.pass(3*time.Minute, time.Second)
		all := w.overflows("prom")
		if got := slices.Sorted(slices.Values(all[len(all)-1].Alert.Recipients)); len(all) != count || !slices.Equal(got, to) {
			t.Fatalf("%d events, the last for %v", len(all), got)
		}
	}
	w.say(w.webhook(many(14, critical)...))
	w.say(w.webhook(critical("web1")))
	w.say(w.webhook(critical("mail1"))) // These two share one beginning.
	want(3, "rota/h", "rota/mail", "rota/ops", "rota/web")
	w.restart()
	w.say(w.webhook(critical("web2")))
	want(3, "rota/h", "rota/mail", "rota/ops", "rota/web")
	w.say(w.webhook(critical("dns1")))
	want(5, "rota/dns", "rota/h", "rota/mail", "rota/ops", "rota/web")
}

// A member that is silenced or inhibited in Alertmanager leaves the list, too. Only one that is listed as resolved is up.
func TestAMemberThatOnlyLeavesTheListIsNotUp(t *testing.T) {
	t.Parallel()
	a, b, c := critical("a"), critical("b"), critical("c")
	duty := func(action string, firing []fault, resolved any) []byte {
		details := object{"firing": listed(firing), "num_firing": len(firing), "resolved": resolved}
		return jsonOf(object{"event_action": action, "dedup_key": "g", "payload": object{"summary": "Down", "custom_details": details}})
	}
	genie := object{"alias": "g", "message": "[FIRING:1] Down", "description": "\nAlerts Firing:\n" + listed([]fault{a}) + "\nAlerts Resolved:\n" + listed([]fault{b})}
	for name, x := range map[string]struct {
		parse func([]byte, string) (inbound.Message, error)
		body  []byte
		want  string
	}{
		"PagerDuty":                {inbound.PagerDuty, duty("trigger", []fault{a}, listed([]fault{b})), "b closed, c removed"},
		"PagerDuty with JSON":      {inbound.PagerDuty, duty("trigger", []fault{a}, []object{{"labels": b.labels()}}), "b closed, c removed"},
		"Opsgenie":                 {inbound.Opsgenie, jsonOf(genie), "b closed, c removed"},
		"a resolve with a list":    {inbound.PagerDuty, duty("resolve", nil, listed([]fault{a, b})), "a closed, b closed, c removed"},
		"a resolve without a list": {inbound.PagerDuty, duty("resolve", nil, ""), "a closed, b closed, c closed"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, alert.DefaultLimits)
			w.say(w.parsed(inbound.PagerDuty(duty("trigger", []fault{a, b, c}, ""), "")))
			w.say(w.parsed(x.parse(x.body, "")))
			var ends []string
			for _, o := range w.log[3:] {
				ends = append(ends, fmt.Sprint(o.Host, " ", o.Event))
				if (o.Event == events.Removed) != strings.HasPrefix(o.Reason, "prom no longer lists it") {
					t.Errorf("%s: %s", o.Event, o.Reason)
				}
			}
			slices.Sort(ends)
			if got := strings.Join(ends, ", "); got != x.want {
				t.Errorf("got %s", got)
			}
		})
	}
}
