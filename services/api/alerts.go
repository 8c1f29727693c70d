package api

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// alertShownFor is how long it is a problem that a check got an ordinary alert. Alertmanager repeats one every 4 hours.
	alertShownFor = 24 * time.Hour
	// longestWatch is the longest period that makes sense for a Watchdog.
	longestWatch = 12 * time.Hour
	maxAlerts    = 100 // that are read of one message
)

// alert is one entry in a message of Alertmanager or Grafana.
type alert struct {
	Labels    map[string]string `json:"labels"`
	Generator string            `json:"generatorURL"`
}

var isWatchdogsName = regexp.MustCompile(`(?i)watchdog|dead.?man|always.?(firing|on)`).MatchString

// isOrdinary reports whether an alert is about a fault, and not one that always fires. No field says that, so it takes two signs.
func (a alert) isOrdinary(among []alert, period time.Duration) bool {
	name, severity := a.Labels["alertname"], strings.ToLower(a.Labels["severity"])
	if isWatchdogsName(name) || severity == "none" || strings.Contains(a.Generator, "expr=vector") {
		return false
	}
	signs := []bool{
		severity != "" && severity != "info",
		slices.ContainsFunc([]string{"instance", "job", "pod", "service", "host", "node"}, func(label string) bool { return a.Labels[label] != "" }),
		slices.ContainsFunc(among, func(o alert) bool { return o.Labels["alertname"] != name }),
		period > longestWatch,
	}
	return len(slices.DeleteFunc(signs, func(is bool) bool { return !is })) >= 2
}

// readAlerts looks whether a success is a message of Alertmanager. A Watchdog fires for ever, so its end is a failure. An ordinary alert
// reaches nobody this way, which is a problem.
func (k *Keeper) readAlerts(d *door, b *beat.Beat, body []byte) {
	var status string
	var all []alert
	readFields(body, map[string]any{"status": &status, "alerts": func(from *json.Decoder) error {
		var a alert
		err := from.Decode(&a)
		if err == nil && len(all) < maxAlerts {
			all = append(all, a)
		}
		return err
	}})
	var period time.Duration
	if !d.paused {
		period = d.spec.Expect.Period()
	}
	ordinary := slices.DeleteFunc(slices.Clone(all), func(a alert) bool { return !a.isOrdinary(all, period) })
	switch {
	case status != "resolved" || len(all) == 0:
	case len(ordinary) == len(all):
		b.Kind = beat.Log
	default:
		b.Kind, b.Summary = beat.Failed, "Alertmanager reports that the alert is resolved: Prometheus no longer sends it"
	}
	if len(ordinary) > 0 && !d.paused {
		k.locked(func() {
			k.alerted[d.check] = k.now()
			name := events.Excerpt(ordinary[0].Labels["alertname"])
			k.report("alerts "+d.check.String(), problem.New(problem.AlertAsBeat, events.Problem{
				Subject: d.check.String(), Cause: name,
				Text: fmt.Sprintf("%s got the alert %q from Alertmanager, and nobody is notified of it: a heartbeat check takes an alert for a sign of life",
					d.check, name),
				Remedy: "send ordinary alerts to a file in inbound.d (dmonitor inbound); if this one always fires, give it the label severity: none",
			}))
		})
	}
}

// expireAlerts ends the problems about alerts that came long ago, or to a check that is gone. The caller holds the lock.
func (k *Keeper) expireAlerts(s *setup) {
	maps.DeleteFunc(k.alerted, func(c events.Check, at time.Time) bool {
		over := !beat.Is(s.catalog.Checks[c].Run) || k.now().Sub(at) > alertShownFor
		if over {
			k.o.Problems.Resolve(problem.KindBeats + " alerts " + c.String())
		}
		return over
	})
}
