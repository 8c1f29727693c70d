package cause_test

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhichSentenceAnOutageKeeps(t *testing.T) {
	type stage struct {
		second float64
		text   string // empty: no conclusion
	}
	for rule, c := range map[string]struct {
		stages []stage // after "Off." from second 0 on
		end    float64
		want   string
	}{
		"the only one":                  {nil, 3600, "Off."},
		"not that of the boot":          {[]stage{{3600, "Refused."}, {3620, ""}, {3640, "502."}}, 3660, "Off."},
		"a second fault of like length": {[]stage{{60, "Refused."}}, 120, "Refused."},
		"or one that has lasted":        {[]stage{{3600, "Refused."}}, 4201, "Refused."},
		"also after its own recovery":   {[]stage{{60, "Refused."}, {3600, "502."}}, 3620, "Refused."},
		"one that has just gone":        {[]stage{{10, ""}}, 60, "Off."},
		"not one that went long ago":    {[]stage{{10, ""}}, 611, ""},
	} {
		d := cause.Diagnosis{Outage: "o", Where: where(events.WhereHost, "Off."), Symptom: "unreached", Since: at(0)}
		for _, s := range c.stages {
			found := cause.Finding{Symptom: "then " + s.text, Since: at(s.second)}
			if s.text != "" {
				found.Where = where(events.WherePort, s.text)
			}
			d, _ = d.Revise(found, nil, at(s.second))
		}
		d, _ = d.Ended(at(c.end))
		var got string
		if d.Where != nil {
			got = d.Where.Text
		}
		if _, again := d.Ended(at(c.end)); got != c.want || again {
			t.Errorf("%s: %q, want %q; changes again: %v", rule, got, c.want, again)
		}
	}
}

func TestACorrectedSentenceStaysAway(t *testing.T) {
	for rule, c := range map[string]struct {
		first events.WhereKind
		then  cause.Finding
		want  events.WhereKind
	}{
		"it is refuted":           {events.WhereHost, cause.Finding{Refuted: []events.WhereKind{events.WhereHost}}, ""},
		"lost packets explain it": {events.WhereApplication, cause.Finding{Where: where(events.WherePath, "Lost.")}, events.WherePath},
		"a boot is no correction": {events.WhereHost, cause.Finding{Where: where(events.WherePort, "Pings.")}, events.WhereHost},
	} {
		d := cause.Diagnosis{Outage: "o", Where: where(c.first, "First."), Symptom: "same", Since: at(0)}
		c.then.Symptom = d.Symptom
		d, _ = d.Revise(c.then, nil, at(600))
		d, _ = d.Ended(at(840))
		var got events.WhereKind
		if d.Where != nil {
			got = d.Where.Kind
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", rule, got, c.want)
		}
	}
}
