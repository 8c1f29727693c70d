package oncall

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func minutes(n int) events.Millis { return events.Millis(time.Duration(n) * time.Minute) }

func opsWith(turns ...events.Turn) map[string]events.Rota {
	return map[string]events.Rota{"ops": {Turns: turns}}
}

func TestDueNow(t *testing.T) {
	t.Parallel()
	c := catalog(opsWith(weekly("c@x", "a@x", "b@x")))
	rota := events.Recipient{Address: "rota/ops", Next: minutes(10)}
	boss := events.Recipient{Address: "boss@x", After: minutes(15)}
	desk := events.Recipient{Address: "desk@x", When: []events.Window{office()}}
	dated := func(address, from, until string) events.Recipient {
		return events.Recipient{Address: address, When: []events.Window{{From: at(t, from), Until: at(t, until)}}}
	}
	type all = []events.Recipient
	start := at(t, "2026-11-10 03:00") // a is on call
	for name, x := range map[string]struct {
		recipients all
		now        time.Duration
		want       string
		next       string
	}{
		"nobody is timed":                    {all{{Address: "z@x"}, {Address: "Y@x"}, {Address: "Z@x"}}, 0, "Y@x 0s, z@x 0s", ""},
		"at first":                           {all{rota, boss}, 0, "a@x 0s", "2026-11-10 03:10"},
		"a clock is behind":                  {all{rota, boss}, -time.Second, "a@x 0s", "2026-11-10 03:10"},
		"the next one":                       {all{rota, boss}, 10 * time.Minute, "a@x 0s, b@x 10m0s", "2026-11-10 03:15"},
		"around the end of the list":         {all{rota, boss}, time.Hour, "a@x 0s, b@x 10m0s, boss@x 15m0s, c@x 20m0s", "2026-11-16 09:00"},
		"after the hand-over":                {all{{Address: "rota/ops"}}, 7 * 24 * time.Hour, "b@x 0s", "2026-11-23 09:00"},
		"a delay and next":                   {all{{Address: "rota/ops", After: minutes(5), Next: minutes(10)}}, 15 * time.Minute, "a@x 5m0s, b@x 15m0s", "2026-11-10 03:25"},
		"hours and next":                     {all{{Address: "rota/ops", When: desk.When, Next: minutes(10)}}, 5 * time.Hour, "a@x 0s", "2026-11-10 08:10"},
		"the smallest delay":                 {all{rota, {Address: "c@x", After: minutes(1)}, {Address: "b@x"}}, time.Hour, "a@x 0s, b@x 0s, c@x 1m0s", "2026-11-16 09:00"},
		"in the evening":                     {all{desk}, 16 * time.Hour, "", "2026-11-11 08:00"},
		"the last hours will end":            {all{dated("a@x", "2026-11-01 08:00", "2026-11-02 08:00"), dated("b@x", "2026-11-09 08:00", "2026-11-11 08:00")}, 0, "b@x 0s", "2026-11-11 08:00"},
		"weekly hours never end":             {all{dated("a@x", "2026-11-01 08:00", "2026-11-02 08:00"), {Address: "b@x", When: append(once(t, "2026-11-09 08:00", "2026-11-11 08:00"), office())}}, 0, "b@x 0s", ""},
		"nor does a recipient without hours": {all{dated("a@x", "2026-11-01 08:00", "2026-11-02 08:00"), dated("b@x", "2026-11-09 08:00", "2026-11-11 08:00"), {Address: "z@x"}}, 0, "b@x 0s, z@x 0s", ""},
		"all hours are over":                 {all{dated("a@x", "2026-11-01 08:00", "2026-11-02 08:00")}, 0, "a@x 0s", ""},
	} {
		people, next := DueNow(c, x.recipients, start, start.Add(x.now))
		var got []string
		for _, p := range people {
			got = append(got, fmt.Sprint(p.Address, " ", p.Delay))
		}
		var want time.Time
		if x.next != "" {
			want = at(t, x.next)
		}
		if strings.Join(got, ", ") != x.want || !next.Equal(want) {
			t.Errorf("%s: %q and again at %v, want %q and %v", name, got, next, x.want, want)
		}
	}
	if got, want := Because(c, all{rota}, "c@x", true, start, start.Add(time.Hour)), "You are next in the rota (ops). It is still DOWN, and nobody has acknowledged it within 20 min."; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestFollowing(t *testing.T) {
	t.Parallel()
	now, week := at(t, "2026-11-10 10:00"), weekly("c@x", "a@x", "b@x") // It is a's week.
	swap := func(person string, days int) events.Turn {
		from := now.AddDate(0, 0, days)
		return events.Turn{Window: events.Window{From: from, Until: from.Add(time.Hour)}, People: []string{person}}
	}
	for want, turns := range map[string][]events.Turn{
		"b@x c@x":         {week},
		"b@x c@x d@x":     {swap("d@x", 9), week},
		"b@x c@x a@x":     {swap("d@x", 0), week},
		"b@x a@x":         {swap("c@x", 0), week},
		"a@x b@x c@x":     {{Window: office(), People: []string{"desk@x"}}, week},
		"f@x d@x":         {swap("d@x", -1), swap("e@x", 0), swap("f@x", 1)},
		"b@x c@x e@x d@x": {week, weekly("e@x", "d@x")},
		"b@x c@x z@x":     {{Days: 7, First: "2027-01-04", At: "09:00", People: []string{"z@x"}}, week},
		"":                {swap("d@x", 1), swap("e@x", 2)},
	} {
		if got := strings.Join(Following(catalog(opsWith(turns...)), "rota/ops", now), " "); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestFallback(t *testing.T) {
	t.Parallel()
	ops, now := opsWith(weekly("c@x", "a@x", "b@x")), at(t, "2026-11-10 03:00")
	c := catalog(ops,
		events.Recipient{Address: "rota/ops", Operator: true, Else: []string{"second@x"}},
		events.Recipient{Address: "a@x", Hosts: []string{"off"}, Else: []string{"own@x"}},
		events.Recipient{Address: "root@x", Operator: true},
	)
	for _, check := range []*events.Check{&ssh, nil} {
		var useless []string
		for _, want := range []string{"own@x", "second@x", "root@x", "b@x", "c@x", ""} {
			standIns := standInsOf(c, check, now, now, []Unreached{{"A@x", now, func(p string) bool { return slices.Contains(useless, p) }}})
			var got []string
			for _, s := range standIns {
				got = append(got, s.Address)
			}
			if strings.Join(got, " ") != want {
				t.Errorf("without %q: %q, want %q", useless, got, want)
			}
			useless = append(useless, want)
		}
	}
}

func TestEscalation(t *testing.T) {
	t.Parallel()
	c, start := catalog(opsWith(weekly("c@x", "a@x", "b@x"))), at(t, "2026-11-09 08:55")
	recipients := []events.Recipient{{Address: "rota/ops", Next: minutes(10)}, {Address: "boss@x", After: minutes(15)}}
	silences := []events.Silence{{Pattern: "*", From: start.Add(12 * time.Minute), Until: start.Add(18 * time.Minute)}}
	var got []string
	for _, s := range Postponed(c, silences, nil, ssh, Escalation(c, recipients, start, start)) {
		got = append(got, fmt.Sprint(s.Due.Sub(start), s.To, s.HandOver, s.Follows()))
	}
	want := []string{"0s [c@x] false false", "5m0s [a@x] true false", "18m0s [boss@x] false false", "20m0s [b@x] false true"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
