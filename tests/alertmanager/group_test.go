//go:build alertmanager

package alertmanager

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// In each format, one group has two hosts and two severities. A silence, a warning and an end concern only their own member.
func TestGroupWithTwoHostsAndSeverities(t *testing.T) {
	w, began := newWorld(t), time.Now()
	later := began.Add(time.Hour)
	if out, errs, code := w.nodes[1].RunAll("silence", "db1-*", "--for", "1h", "--because", "upgrade"); code != 0 {
		t.Fatalf("silence: %s%s", out, errs)
	}
	w.reportMember("db1", "critical", began, later)
	w.awaitEvents("db1", events.Opened)

	w.reportMember("db2", "critical", began, later)
	w.reportMember("db2", "warning", began, later)
	for _, via := range senders {
		rig.Until(t, "DOWN of db2 through "+via, func() bool { return w.heardOf("DOWN", "db2-"+via)[via+"@example.com"] })
	}
	w.awaitWarnings(len(senders))

	w.reportMember("db1", "critical", began, time.Now())
	w.awaitEvents("db1", events.Opened, events.Closed)
	w.awaitEvents("db2", events.Opened)

	w.reportMember("db2", "critical", began, time.Now())
	w.awaitEvents("db2", events.Opened, events.Closed)
	w.awaitWarnings(len(senders))

	w.reportMember("db2", "warning", began, time.Now())
	w.awaitWarnings(0)
	w.awaitEvents("db2", events.Opened, events.Closed)
	for _, via := range senders {
		if to := w.heardOf("DOWN", "db1-"+via); len(to) > 0 {
			t.Errorf("the silenced host has notified %v through %s", to, via)
		}
	}
}

// reportMember reports an alert of the one group of each sender. Its host is HOST-SENDER.
func (w *world) reportMember(host, severity string, starts, ends time.Time) {
	w.t.Helper()
	for _, via := range senders {
		res, err := http.Post(w.url+"/api/v2/alerts", "application/json", strings.NewReader(fmt.Sprintf(
			`[{"labels":{"alertname":"Postgres-%[3]s","via":%[1]q,"together":"yes","instance":"%[2]s-%[1]s:9187","severity":%[3]q},"startsAt":%[4]q,"endsAt":%[5]q}]`,
			via, host, severity, starts.Format(time.RFC3339Nano), ends.Format(time.RFC3339Nano))))
		w.must(err)
		if res.Body.Close(); res.StatusCode != http.StatusOK {
			w.t.Fatalf("Alertmanager answers %s", res.Status)
		}
	}
}

// awaitEvents waits until the history has these events, and no others, for a host of each sender.
func (w *world) awaitEvents(host string, want ...events.Event) {
	w.t.Helper()
	rig.Until(w.t, fmt.Sprintf("%s has the events %v", host, want), func() bool {
		out, _ := w.nodes[1].Run("outages", "--json")
		got := map[string][]events.Event{}
		for line := range strings.Lines(out) {
			var o events.Outage
			if json.Unmarshal([]byte(line), &o) == nil {
				got[o.Host] = append(got[o.Host], o.Event)
			}
		}
		return !slices.ContainsFunc(senders, func(via string) bool { return !slices.Equal(got[host+"-"+via], want) })
	})
}

func (w *world) awaitWarnings(n int) {
	w.t.Helper()
	rig.Until(w.t, fmt.Sprintf("status has %d warnings", n), func() bool {
		out, _ := w.nodes[1].Run("status")
		return out != "" && strings.Count(out, "Postgres-warning") == n
	})
}
