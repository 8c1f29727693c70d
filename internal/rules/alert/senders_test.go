package alert_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The requests of real senders, and the way through a node's door.

type object = map[string]any

// request is a body as its parser has read it.
type request = inbound.Message

func (w *world) parsed(m inbound.Message, err error) request {
	w.t.Helper()
	w.must(err)
	return m
}

func jsonOf(o object) []byte {
	data, _ := json.Marshal(o) // It has only texts, lists and times.
	return data
}

// post does what the door of a node does. It returns alert.ErrUnsafe for 503.
func (w *world) post(to *node, m request) error {
	from := w.files["prom"]
	from.Name = "prom"
	known, err := alert.Inquire(m.Question(from.Name), w.ask)
	if !to.there() || err != nil {
		return alert.ErrUnsafe
	}
	reports, err := m.Addressed(from, known)
	reports, _ = inbound.Treat(reports, &from)
	w.hint = m.Missed(reports, known)
	w.unclear = m.Unclear(reports, known)
	if err == nil && len(reports) > 0 && !w.send(to, reports...) {
		return alert.ErrUnsafe
	}
	return err
}

func (w *world) ask(q alert.Question) (alert.Known, error) {
	var answers []alert.Known
	for _, n := range w.nodes {
		if n.there() && n.hasRead {
			answers = append(answers, copied(n.book.Answer(q)))
		}
	}
	if len(answers) < 2 {
		return alert.Known{}, alert.ErrUnsafe
	}
	return alert.Combine(answers), nil
}

// deliver repeats a request until a node takes it or refuses it for good.
func (w *world) deliver(m request) error {
	for {
		err := w.post(w.nodes[w.rand.IntN(len(w.nodes))], m)
		if !errors.Is(err, alert.ErrUnsafe) {
			return err
		}
		if w.faulty {
			w.disturb()
		}
		w.pass(time.Second, time.Second)
	}
}

// say delivers a request, and lets the cluster work for a few seconds.
func (w *world) say(m request) {
	w.t.Helper()
	w.must(w.deliver(m))
	w.pass(5*time.Second, time.Second)
}

// fault is an alert of Prometheus.
type fault struct {
	host, severity string
	starts, ends   time.Time
}

func (f fault) labels() map[string]string {
	return map[string]string{"alertname": "Down", "instance": f.host + ":9100", "severity": f.severity}
}

func critical(host string) fault { return fault{host: host, severity: "critical"} }

func (w *world) webhook(faults ...fault) request {
	var all []object
	for _, f := range faults {
		status := "firing"
		if !f.ends.IsZero() {
			status = "resolved"
		}
		all = append(all, object{"status": status, "labels": f.labels(), "startsAt": f.starts, "endsAt": f.ends})
	}
	return w.parsed(inbound.Webhook(jsonOf(object{"alerts": all})))
}

// listed returns faults as Alertmanager's templates list them.
func listed(faults []fault) string {
	var b strings.Builder
	for _, f := range faults {
		b.WriteString("Labels:\n")
		for _, name := range slices.Sorted(maps.Keys(f.labels())) {
			fmt.Fprintf(&b, " - %s = %s\n", name, f.labels()[name])
		}
		b.WriteString("Annotations:\n - summary = " + f.host + " is down\nSource: http://prometheus/graph\n")
	}
	return b.String()
}

// groupFormats return the request about a group in which some faults fire, of which the list has the first few.
var groupFormats = map[string]func(w *world, firing []fault, few int) request{
	"PagerDuty": func(w *world, firing []fault, few int) request {
		return w.pagerDuty(len(firing), listed(firing[:few]))
	},
	"PagerDuty with JSON": func(w *world, firing []fault, few int) request {
		var all []object
		for _, f := range firing[:few] {
			all = append(all, object{"labels": f.labels(), "annotations": object{"summary": f.host + " is down"}})
		}
		return w.pagerDuty(len(firing), all)
	},
	"Opsgenie": func(w *world, firing []fault, few int) request {
		if len(firing) == 0 {
			return w.parsed(inbound.OpsgenieAction("genie", "close", nil))
		}
		priority := "P1"
		if slices.ContainsFunc(firing, func(f fault) bool { return f.severity != "critical" }) {
			priority = "P4"
		}
		return w.parsed(inbound.Opsgenie(jsonOf(object{
			"alias": "genie", "message": fmt.Sprintf("[FIRING:%d] Down", len(firing)), "description": "\nAlerts Firing:\n" + listed(firing[:few]), "priority": priority,
		}), ""))
	},
}

func (w *world) pagerDuty(firing int, list any) request {
	action := "trigger"
	if firing == 0 {
		action = "resolve"
	}
	return w.parsed(inbound.PagerDuty(jsonOf(object{"event_action": action, "dedup_key": "duty", "client": "Alertmanager", "payload": object{
		"summary": fmt.Sprintf("[FIRING:%d] Down", firing), "source": "Alertmanager", "severity": "error",
		"custom_details": object{"firing": list, "num_firing": firing},
	}}), ""))
}

func (w *world) script(host, status string) request {
	return w.parsed(inbound.Webhook(jsonOf(object{"id": "backup", "host": host, "title": "It has failed", "status": status})))
}

// openHosts returns the hosts of the open outages, and with a question mark those of the open warnings.
func (w *world) openHosts() (all []string) {
	for c, o := range w.last {
		if o.is.Event == events.Opened {
			all = append(all, c.Host)
		}
	}
	for c, f := range w.findings {
		if f.is.Ended.IsZero() {
			all = append(all, c.Host+"?")
		}
	}
	slices.Sort(all)
	return all
}

// wantHosts checks what is open, and how many outages have begun so far.
func (w *world) wantHosts(want string, outages int) {
	w.t.Helper()
	began := len(slices.DeleteFunc(slices.Clone(w.log), func(o events.Outage) bool { return o.Event != events.Opened }))
	if got := strings.Join(w.openHosts(), " "); got != want || began != outages {
		w.t.Fatalf("open: %q, after %d outages; want %q after %d", got, began, want, outages)
	}
}
