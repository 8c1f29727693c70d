package backtester

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// month returns 30 days of a team with 1,000 checks on 200 hosts behind 10 gateways, a rota, steps and hours. Three in five outages are
// alerts. Most last for minutes, and some for hours. Now and then all checks of a host fail together, or one flaps.
func month(outages int) *past {
	rng := rand.New(rand.NewPCG(1, 2))
	office := events.Window{Days: []string{"mon", "tue", "wed", "thu", "fri"}, At: "08:00", For: events.Millis(10 * hour), Zone: "Europe/Berlin"}
	p := newPast(to("slack/ops"), events.Recipient{Address: cat, After: events.Millis(15 * minute), When: []events.Window{office}}).withRota("2026-01-05")
	p.Until = noon.Add(30 * day)
	p.files.Inbound[0].Rules = []events.AlertRule{rule("team=0", "", "rota/ops"), rule("team=1", events.AsWarning)}
	tests := []string{"ping", "ssh", "http", "disk", "load"}
	for i := range 200 {
		host := events.HostFile{Host: fmt.Sprint("h", i), Edited: noon}
		if i >= 10 {
			host.Parents = []string{fmt.Sprint("h", i%10, "/ping")}
		}
		p.files.Hosts = append(p.files.Hosts, host)
		for _, test := range tests {
			p.addChecks(host.Host + "/" + test)
			p.files.Checks[len(p.files.Checks)-1].Remind = events.Millis(events.DefaultRemind)
		}
	}
	for len(p.Outages) < 2*outages {
		host, from := fmt.Sprint("h", rng.IntN(200)), time.Duration(rng.Int64N(int64(29*day)))
		lasts := time.Duration(rng.ExpFloat64() * float64([]time.Duration{minute, minute, 10 * minute, 2 * hour}[rng.IntN(4)]))
		switch n := rng.IntN(100); {
		case n < 72:
			p.fires(fmt.Sprint(host, "/alert", rng.IntN(20)), "critical", from, from+lasts, fmt.Sprint("team=", rng.IntN(10)))
		case n < 75:
			for i, test := range tests {
				p.down(host+"/"+test, from+time.Duration(i)*second, from+lasts+5*second)
			}
		case n < 76:
			for i := range 8 {
				again := from + time.Duration(4*i)*minute
				p.down(host+"/load", again, again+minute)
			}
		default:
			p.down(host+"/"+tests[rng.IntN(len(tests))], from, from+lasts)
		}
		if last := &p.Outages[len(p.Outages)-1]; rng.IntN(2) == 0 {
			p.Notified[last.Outage] = last.Opened
			p.remark(last.Outage, events.Acknowledged, from+7*minute).Check = last.Check
		}
	}
	slices.SortStableFunc(p.Outages, func(a, b events.Outage) int { return a.Time.Compare(b.Time) })
	for i := range 60 {
		from := noon.Add(time.Duration(12*i) * hour)
		p.Silences = append(p.Silences, events.Silence{ID: fmt.Sprint("s", i), Pattern: "h1*", From: from, Until: from.Add(hour)})
	}
	return p
}

// Nothing depends on the order of a map.
func TestTheSameFilesGiveTheSameRun(t *testing.T) {
	testrun.Long(t, "computes for long")
	p := month(500)
	if first := p.run(t); !reflect.DeepEqual(first, p.run(t)) {
		t.Error("two runs differ")
	}
}

// The aim is 5 s.
func BenchmarkMonth(b *testing.B) {
	p := month(5000)
	inForce := p.catalog()
	for i := range p.files.Checks {
		p.files.Checks[i].For = events.Millis(2 * minute)
	}
	proposed := p.catalog()
	for b.Loop() {
		if _, err := usual.Try(&p.History, inForce, proposed, always); err != nil {
			b.Fatal(err)
		}
	}
}
