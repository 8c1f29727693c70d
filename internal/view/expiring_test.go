package view

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The newest result counts, a host that is down keeps its row, and an expired certificate comes first although its check has no value.
func TestExpiring(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		publish := func(node, host string, r events.Result) {
			r.ID, r.Node, r.Site, r.Started = node+host, node, node, time.Now()
			r.Check = events.Check{Host: host, Test: "web"}
			r.Status = map[bool]events.Status{true: events.OK, false: events.Fail}[len(r.Perf) > 0]
			if err := b.Publish(&r); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
		}
		value := func(label string, days float64) events.Result {
			return events.Result{Perf: []events.Perf{{Label: label, Value: days}}}
		}
		publish("gone", "renewed", value("cert_days", 3))
		publish("fra", "renewed", value("cert_days", 89.5))
		publish("fra", "domain", value("domain_days", 1.5))
		publish("fra", "removed", value("cert_days", 2))
		publish("fra", "plain", value("time", 0.1))
		publish("fra", "down", events.Result{})
		publish("fra", "late", events.Result{Probe: &events.Probe{Failed: events.PhaseTLS, Fault: events.FaultExpired, Expired: time.Now().Add(-time.Hour)}})

		down := events.Check{Host: "down", Test: "web"}
		hour := time.Now().UTC().Truncate(time.Hour).Add(-18 * time.Hour)
		values := []events.ValueSummary{{Label: "cert_days", Count: 1, Min: 10.5, Mean: 10.5, Max: 10.5}}
		stored := events.Summary{Period: events.Hour, Check: down, From: hour, Up: events.Millis(time.Hour), By: "fra", Values: values}
		all := events.Summaries{Period: events.Hour, Part: events.SummaryPart(down), From: hour, Checks: []events.Summary{stored}}
		if err := b.PutSummaries(t.Context(), all); err != nil {
			t.Fatal(err)
		}

		answer, err := Expiring(t.Context(), b, func(c events.Check) bool { return c.Host != "removed" }, time.Now())
		var got []string
		for _, e := range answer.All {
			got = append(got, fmt.Sprint(e.Host, ": ", e.Kind, " ", e.When()))
		}
		want := []string{"late: certificate expired", "domain: domain in 1 day", "down: certificate in 9 days", "renewed: certificate in 89 days"}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%v; got %q, want %q", err, got, want)
		}
	})
}
