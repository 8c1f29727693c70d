package alert_test

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAScriptsAlertOutlastsAnEditOfHostLabels(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before, after []string
		instance      string
		host, other   string // of the alert that began before, and of one that begins afterwards on another machine
	}{
		"added":                {nil, []string{"node"}, "exporter:9100", "exporter", "n2"},
		"added, without host":  {nil, []string{"node"}, "", "prom", ""},
		"changed":              {[]string{"node"}, []string{"pod"}, "exporter:9100", "n1", "p2"},
		"removed":              {[]string{"node"}, nil, "exporter:9100", "n1", "exporter"},
		"removed, and no host": {[]string{"node"}, nil, "", "n1", "prom"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, alert.DefaultLimits)
			say := func(n, status string) {
				labels := object{"instance": c.instance, "node": "n" + n, "pod": "p" + n}
				w.say(w.parsed(inbound.Webhook(jsonOf(object{"id": "x", "title": "Slow", "status": status, "labels": labels}))))
			}
			w.files["prom"] = events.Inbound{HostLabels: c.before}
			say("1", "firing")
			w.files["prom"] = events.Inbound{HostLabels: c.after}
			say("1", "firing")
			w.wantHosts(c.host, 1)
			if c.other == "" {
				say("1", "resolved")
				w.wantHosts("", 1)
				return
			}
			say("2", "firing")
			say("1", "resolved")
			w.wantHosts(c.other, 2)
		})
	}
}

func TestAResolveOnAnotherHostSaysWhereTheIDIsOpen(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	want := func(host, status, hint string) {
		t.Helper()
		w.say(w.script(host, status))
		if w.hint != hint {
			t.Errorf("%s on %s: %q", status, host, w.hint)
		}
	}
	want("db1", "resolved", "")
	want("db1.example.com", "firing", "")
	want("db1", "resolved", `the id "backup" is not open on this host, but on db1.example.com`)
	for _, host := range []string{"w", "x", "y", "z"} {
		want(host, "firing", "")
	}
	want("db1", "acknowledged", `the id "backup" is not open on this host, but on db1.example.com, w, x and others`)
	want("z", "resolved", "")
}
