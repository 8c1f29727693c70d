package cause_test

import (
	"fmt"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func where(kind events.WhereKind, text string) *events.Where {
	return &events.Where{Kind: kind, Text: text}
}

func TestAConclusionGivesWayOnlyToABetterOneOrToEvidence(t *testing.T) {
	type finding = cause.Finding
	const same, another = "unreached", "connect/refused"
	up, gone := where(events.WherePort, "Up."), where(events.WhereHost, "Gone.")
	far, near := where(events.WherePath, "Far."), where(events.WherePath, "Near.")
	slow, fast := where(events.WhereTLS, "Connects in 90 ms."), where(events.WhereTLS, "Connects in 20 ms.")
	longer, reworded := where(events.WherePort, "Up. And more."), where(events.WherePort, "Still up.")
	against := []events.WhereKind{events.WherePort}
	newPath := traced(fades, gateway).by("fra")
	for rule, c := range map[string]struct {
		old     *events.Where
		found   finding
		traces  []events.Trace
		want    *events.Where
		changed bool
	}{
		"another symptom brings its conclusion":        {up, finding{Symptom: another, Where: gone}, nil, gone, true},
		"also if it has none":                          {up, finding{Symptom: another}, nil, nil, true},
		"but not while a vote is pending":              {up, finding{Symptom: another, Where: gone, Partial: true}, nil, up, false},
		"unless there is nothing to lose":              {nil, finding{Symptom: another, Where: gone, Partial: true}, nil, gone, true},
		"an unknown symptom changes nothing":           {up, finding{Where: gone, Refuted: against}, nil, up, false},
		"the same symptom gets its first conclusion":   {nil, finding{Symptom: same, Where: up, Partial: true}, nil, up, true},
		"or still has none":                            {nil, finding{Symptom: same, Refuted: against}, nil, nil, false},
		"another kind counts, even with a vote less":   {up, finding{Symptom: same, Where: gone, Partial: true}, nil, gone, true},
		"new words count":                              {up, finding{Symptom: same, Where: reworded}, nil, reworded, true},
		"but not with a vote less":                     {up, finding{Symptom: same, Where: reworded, Partial: true}, nil, up, false},
		"unless they say where the path ends":          {far, finding{Symptom: same, Where: near, Partial: true}, nil, near, true},
		"the beginning of the old words says less":     {longer, finding{Symptom: same, Where: up}, nil, longer, false},
		"another timing is no news":                    {slow, finding{Symptom: same, Where: fast}, nil, fast, false},
		"missing evidence refutes nothing":             {up, finding{Symptom: same}, nil, up, false},
		"evidence against it does":                     {up, finding{Symptom: same, Refuted: against}, nil, nil, true},
		"not while a vote is pending":                  {up, finding{Symptom: same, Refuted: against, Partial: true}, nil, up, false},
		"nor while the host comes back":                {up, finding{Symptom: same, Refuted: against, Recovering: true}, nil, up, false},
		"what rests on a trace goes with a new path":   {far, finding{Symptom: same}, newPath, nil, true},
		"a host that is off stays off with a new path": {gone, finding{Symptom: same}, newPath, gone, true},
	} {
		d := cause.Diagnosis{Time: at(0), Where: c.old, Symptom: same}
		next, changed := d.Revise(c.found, c.traces, at(20))
		if want := said(cause.Diagnosis{Where: c.want}); said(next) != want || changed != c.changed {
			t.Errorf("%s: %q, changed: %v; want %q, %v", rule, said(next), changed, want, c.changed)
		}
		if next.Time.Equal(at(20)) != c.changed || len(next.Traces) != len(c.traces) {
			t.Errorf("%s: it has the time %v and %d traces", rule, next.Time, len(next.Traces))
		}
	}
}

func TestTheSameSentenceGetsTheNewEvidence(t *testing.T) {
	d := cause.Diagnosis{Symptom: "unreached", Where: where(events.WherePort, "Up.")}
	found := cause.Finding{Symptom: d.Symptom, Where: &events.Where{Kind: events.WherePort, Text: "Up.", Evidence: []string{"fra pings it."}}}
	if next, changed := d.Revise(found, nil, at(20)); changed || len(next.Where.Evidence) != 1 {
		t.Errorf("%+v, changed: %v", next.Where, changed)
	}
}

func TestHostsThatAreBackDidFailTogether(t *testing.T) {
	three := &events.Shared{Hosts: 3, Address: host.String()}
	behind := func(hosts int) *events.Shared { return &events.Shared{Hosts: hosts, Router: last.String()} }
	for rule, c := range map[string]struct{ old, found, want *events.Shared }{
		"all others are back":          {three, nil, three},
		"one is back":                  {behind(3), behind(2), behind(3)},
		"as many share something else": {three, behind(3), three},
		"more have joined":             {three, behind(4), behind(4)},
		"the address has changed":      {&events.Shared{Hosts: 3, Address: second.String()}, nil, nil},
	} {
		gone := where(events.WhereHost, "Gone.")
		d := cause.Diagnosis{Symptom: "unreached", Where: cause.WithShared(gone, c.old)}
		next, _ := d.Revise(cause.Finding{Symptom: d.Symptom, Where: cause.WithShared(gone, c.found), Address: host, Router: last}, nil, at(20))
		if want := cause.WithShared(gone, c.want).Text; next.Where.Text != want {
			t.Errorf("%s: %q, want %q", rule, next.Where.Text, want)
		}
	}
	if w := cause.WithShared(nil, three); w != nil {
		t.Errorf("without a conclusion: %+v", w)
	}
}

func TestATraceIsNewsOnlyIfItSaysSomethingElse(t *testing.T) {
	stored := traced(bounces, gateway, middle)
	for rule, c := range map[string]struct {
		next trace
		news bool
	}{
		"the same again":            {stored, false},
		"another router on the way": {traced(bounces, second, middle), false},
		"another address":           {stored.to(second), true},
		"another end":               {traced(fades, gateway, middle), true},
		"another last router":       {traced(bounces, gateway), true},
		"a ping":                    {stored.echo("", no), true},
		"a usual path":              {stored.known(), true},
	} {
		d := cause.Diagnosis{Traces: stored.by("fra")}
		if _, news := d.Revise(cause.Finding{}, c.next.when(20).by("fra"), at(20)); news != c.news {
			t.Errorf("%s: news is %v", rule, news)
		}
	}
}

func TestADiagnosisHasTheTracesOfTheFirstNodes(t *testing.T) {
	var all []events.Trace
	for i := range cause.MaxTraces + 1 {
		all = cause.AddTrace(all, traced(fades).by(fmt.Sprint("node", i))[0], at(0))
	}
	if len(all) != cause.MaxTraces {
		t.Errorf("%d traces", len(all))
	}
}

func TestATraceInheritsOnlyAUsualPathThatItLacks(t *testing.T) {
	stored := traced(bounces, gateway).known().by("fra")
	if got := cause.AddTrace(stored, traced(bounces, gateway).to(second).when(20).by("fra")[0], at(0))[0]; got.Usual != nil {
		t.Errorf("a trace to another address has the usual path %+v", got.Usual)
	}
	if got := cause.AddTrace(stored, traced(bounces, gateway).usual(second).when(20).by("fra")[0], at(0))[0]; len(got.Usual.Hops) != 1 {
		t.Errorf("a trace with its own usual path has %+v", got.Usual)
	}
}

func TestRoutersThatFallSilentDontReplaceARecentTraceThatPassedThem(t *testing.T) {
	stored := traced(fades, gateway, middle, last).by("fra")
	for rule, c := range map[string]struct {
		next     trace
		replaces bool
	}{
		"within ten minutes":          {traced(fades, gateway).when(609), false},
		"after ten minutes":           {traced(fades, gateway).when(610), true},
		"a router says unreachable":   {traced(bounces, gateway).when(20), true},
		"it leads to another address": {traced(fades, gateway).to(second).when(20), true},
	} {
		if got := cause.AddTrace(stored, c.next.by("fra")[0], at(0))[0]; got.Time.Equal(c.next.Time) != c.replaces {
			t.Errorf("%s: the trace is that of %v", rule, got.Time)
		}
	}
}
