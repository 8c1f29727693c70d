package retention

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func logNamed(name string) Log {
	return Logs[slices.IndexFunc(Logs, func(l Log) bool { return l.Name == name })]
}

func TestWhatAnEntryBelongsTo(t *testing.T) {
	outage := Story{ID: "a", Pattern: events.ProposeFilter(events.Check{Host: "web", Test: "ssh"})}
	trouble := Story{ID: "disk-fra-1-7", Pattern: events.ProposeTroubleFilter(events.TroubleKey{Kind: "disk", Node: "fra-1"}), trouble: true}
	for name, c := range map[string]struct {
		log  Log
		data string
		want About
	}{
		"the beginning of an outage": {outages, `{"outage":"a","host":"web","test":"ssh","event":"opened"}`, About{Story: outage}},
		"its end":                    {outages, `{"outage":"a","host":"web","test":"ssh","event":"closed"}`, About{Story: outage, Ends: true}},
		"an event without an id":     {outages, `{"host":"web","test":"ssh"}`, About{}},
		"one without a check":        {outages, `{"outage":"a"}`, About{}},
		"one that can't be read":     {outages, `{`, About{}},
		"the beginning of a trouble": {troubles, `{"trouble":"disk-fra-1-7"}`, About{Story: trouble}},
		"the end of it":              {troubles, `{"trouble":"disk-fra-1-7","event":"ended"}`, About{Story: trouble, Ends: true}},
		"a trouble without a node":   {troubles, `{"trouble":"disk-7"}`, About{}},
		"one with a wildcard":        {troubles, `{"trouble":"disk-*-7"}`, About{}},
		"a delivery about a trouble": {logNamed("deliveries"), `{"trouble":"disk-fra-1-7-ended"}`, About{Story: trouble}},
		"a round":                    {logNamed("rounds"), `{"outage":"a","host":"web","test":"ssh"}`, About{}},
	} {
		want := Entry{Seq: 7, Stored: today, Size: len("subject") + len(c.data), About: c.want}
		if got := c.log.Entry(7, today, "subject", []byte(c.data)); got != want {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
	if outage.Log().Name != outages.Name || trouble.Log().Name != troubles.Name {
		t.Errorf("an outage is in %q, and a trouble in %q", outage.Log().Name, trouble.Log().Name)
	}
}

func TestANearlyFullLogIsTrimmedIfItMayHaveOpenEntries(t *testing.T) {
	for name, c := range map[string]struct {
		log              Log
		used, room, want int64
	}{
		"90 % full":             {outages, 900, 1000, 0},
		"more":                  {outages, 901, 1000, 101},
		"without a limit":       {outages, 901, 0, 0},
		"rounds are never open": {logNamed("rounds"), 999, 1000, 0},
	} {
		if got := c.log.Excess(c.used, c.room); got != c.want {
			t.Errorf("%s: %d bytes must go, want %d", name, got, c.want)
		}
	}
}
