package alert_test

import (
	"errors"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
)

// resolvedAt returns a world in which some nodes have received the resolve of a firing.
func resolvedAt(t *testing.T, nodes ...int) (w *world, firing, end alert.Report) {
	t.Helper()
	w, firing, end = newWorld(t, 1, alert.DefaultLimits), fire("a"), resolve("a")
	firing.Starts = w.now
	w.accept(firing)
	end.Starts, end.Ends = firing.Starts, w.now
	for _, i := range nodes {
		w.send(w.nodes[i], end)
	}
	w.pass(15*time.Second, time.Second)
	return w, firing, end
}

func TestALateFiringWaitsForAnotherResolve(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		resolvedAt []int
		wait       time.Duration
	}{
		"its node had the resolve":         {[]int{1}, time.Minute},
		"all nodes had the resolve":        {[]int{0, 1, 2}, time.Minute},
		"its node may get a resolve later": {[]int{0, 2}, 6 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			for _, resolves := range []bool{false, true} {
				w, firing, end := resolvedAt(t, c.resolvedAt...)
				w.send(w.nodes[1], firing)
				w.pass(c.wait-5*time.Second, time.Second)
				w.want(firing, "opened closed")
				w.restart()
				if resolves {
					w.send(w.nodes[1], end)
					w.pass(10*time.Minute, 5*time.Second)
					w.want(firing, "opened closed")
					continue
				}
				w.pass(10*time.Second, time.Second)
				w.want(firing, "opened closed opened")
				w.accept(firing)
				w.accept(end)
				w.want(firing, "opened closed opened closed")
			}
		})
	}
}

func TestALateFiringNeedsNoMajority(t *testing.T) {
	t.Parallel()
	w, firing, _ := resolvedAt(t, 0)
	w.lost = true
	w.accept(firing)
	w.pass(100*time.Second, time.Second)
	if len(w.announced) == 0 || w.announced[0].Alert.Title != firing.Alert.Title {
		t.Errorf("announced: %+v", w.announced)
	}
}

func TestALateCopyIsForgotten(t *testing.T) {
	t.Parallel()
	w, firing, end := resolvedAt(t, 0)
	w.accept(firing)
	w.accept(end)
	w.pass(25*time.Hour, 10*time.Minute)
	if len(w.records) > 0 {
		t.Errorf("records: %+v", w.records)
	}
}

func TestARepetitionNeverLowersAnOutage(t *testing.T) {
	t.Parallel()
	w, lower, ack := newWorld(t, 1, alert.DefaultLimits), fire("a"), fire("a")
	lower.Warning, ack.Action = true, alert.Acknowledge
	w.accept(lower)
	w.wantHosts("db1?", 0)
	w.accept(fire("a"))
	for range 40 { // more than a record holds
		w.accept(lower, ack)
	}
	w.wantHosts("db1", 1)
	w.accept(resolve("a"))
	w.wantHosts("", 1)
	w.pass(25*time.Hour, 10*time.Minute)
	if len(w.records) > 0 {
		t.Errorf("records: %+v", w.records)
	}
}

func TestAScriptsAlertIsKnownByHostAndID(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	w.say(w.script("mail", "firing"))
	w.say(w.script("db", "firing"))
	w.say(w.script("DB", "firing"))
	for _, status := range []string{"resolved", "acknowledged"} {
		if err := w.deliver(w.script("", status)); !errors.Is(err, inbound.ErrAmbiguous) {
			t.Errorf("%s without a host: %v", status, err)
		}
	}
	w.say(w.script("www", "resolved"))
	w.wantHosts("db mail", 2)
	w.say(w.script("mail", "resolved"))
	w.say(w.script("", "acknowledged"))
	if len(w.remarks) != 1 || w.remarks[0].Host != "db" {
		t.Errorf("remarks: %+v", w.remarks)
	}
	w.say(w.script("", "resolved"))
	w.wantHosts("", 2)

	w.say(w.script("", "firing"))
	w.say(w.script("db", "resolved"))
	w.wantHosts("", 3)

	w.say(w.script("my laptop", "firing"))
	w.say(w.script("your laptop", "firing"))
	w.say(w.script("my laptop", "resolved"))
	w.wantHosts("prom", 5)
}

func TestEachMemberOfAGroupIsAnAlert(t *testing.T) {
	t.Parallel()
	for name, format := range groupFormats {
		t.Run(name, func(t *testing.T) {
			w, slow := newWorld(t, 1, alert.DefaultLimits), fault{host: "web", severity: "warning"}
			group := func(firing ...fault) { w.say(format(w, firing, len(firing))) }
			group(critical("db1"))
			group(critical("db1"), critical("db2"), slow)
			w.wantHosts("db1 db2 web?", 2)
			w.restart()
			w.say(format(w, []fault{critical("db1"), critical("db2")}, 1))
			w.wantHosts("db1 db2 prom web?", 3) // A list that is cut ends nobody, and says what is missing.
			group(critical("db2"), critical("db3"))
			w.wantHosts("db2 db3", 4)
			w.say(w.parsed(inbound.OpsgenieAction(format(w, nil, 0).ID, "acknowledge", nil)))
			if len(w.remarks) != 2 {
				t.Errorf("remarks: %+v", w.remarks)
			}
			group()
			w.wantHosts("", 4)
		})
	}
}

func TestThePriorityCanBeRaised(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	set := func(alias, priority string) {
		w.say(w.parsed(inbound.OpsgenieAction(alias, "priority", jsonOf(object{"priority": priority}))))
	}
	w.say(w.parsed(inbound.Opsgenie(jsonOf(object{"alias": "disk/var", "message": "Nearly full", "entity": "db", "priority": "P4"}), "")))
	w.say(groupFormats["Opsgenie"](w, []fault{{host: "web", severity: "warning"}}, 1))
	set("unknown", "P1")
	set("disk/var", "P5")
	w.wantHosts("db? web?", 0)
	set("disk/var", "P1")
	if a := w.log[0].Alert; a.Title != "Nearly full" || a.Severity != "P1" || a.Values("priority")[0] != "P1" {
		t.Errorf("raised: %+v", a)
	}
	set("disk/var", "P5")
	set("genie", "P2")
	w.wantHosts("db web", 2)
}

func TestTheStatesOfGrafana(t *testing.T) {
	t.Parallel()
	for state, want := range map[string]struct{ alone, whileOpen string }{
		"alerting": {"opened", "opened"},
		"no_data":  {"opened", "opened"},
		"pending":  {"", "opened"},
		"paused":   {"", "opened removed"},
		"ok":       {"", "opened closed"},
	} {
		t.Run(state, func(t *testing.T) {
			w := newWorld(t, 1, alert.DefaultLimits)
			say := func(uid, state string) {
				w.say(w.parsed(inbound.Webhook(jsonOf(object{"alert_uid": uid, "title": "Uplink " + uid, "state": state}))))
			}
			say("alone", state)
			w.want(fire("alone"), want.alone)
			say("open", "alerting")
			say("open", state)
			w.want(fire("open"), want.whileOpen)
		})
	}
}

// For a script, the word may say what is wrong.
func TestAScriptsJobThatIsPausedFires(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	for _, state := range []string{"paused", "pending"} {
		w.say(w.parsed(inbound.Webhook(jsonOf(object{"id": state, "host": "db", "title": "Replication is stuck", "state": state}))))
	}
	w.wantHosts("db db", 2)
}
