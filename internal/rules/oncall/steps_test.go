package oncall

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// crew has ann, bob and cy, with a push message and a call after 5 minutes each. ann is on call from Monday the 9th of November 09:00, then
// bob. ann and bob share a chat after 2 minutes.
func crew(swaps []events.Swap, away []events.Absence, recipients ...events.Recipient) events.Catalog {
	c := events.Contribution{Node: "a", Recipients: recipients, Swaps: swaps, Absences: away}
	c.Rotas = []events.Rota{{Name: "ops", Turns: []events.Turn{weekly("person/cy", "person/ann", "person/bob")}}}
	for _, name := range []string{"ann", "bob", "cy", "dan"} {
		steps := []events.PersonStep{{To: "ntfy/" + name}, {To: "call/" + name, After: minutes(5)}}
		if name < "cy" {
			steps = slices.Insert(steps, 1, events.PersonStep{To: "slack/ab", After: minutes(2)})
		}
		c.Logins.People = append(c.Logins.People, events.Person{Name: name, Steps: steps})
	}
	return events.Merge([]events.Contribution{c})
}

func TestStepsCountFromWhenTheOutageReachesThePerson(t *testing.T) {
	t.Parallel()
	night, beforeHandOver := at(t, "2026-11-10 03:00"), at(t, "2026-11-16 08:57")
	in := func(n int) time.Time { return night.Add(minutes(n).Duration()) }
	away := func(from int, people ...string) (all []events.Absence) {
		for _, p := range people {
			all = append(all, events.Absence{Person: p, From: in(from), Until: in(6000)})
		}
		return all
	}
	type all = []events.Recipient
	rota, next := events.Recipient{Address: "rota/ops"}, events.Recipient{Address: "rota/ops", Next: minutes(10)}
	cy, operator := events.Recipient{Address: "person/cy"}, events.Recipient{Address: "person/dan", Operator: true, Hosts: []string{"off"}}
	for name, x := range map[string]struct {
		recipients all
		start      time.Time
		swaps      []events.Swap
		away       []events.Absence
		want       string // minute and address
	}{
		"on call":     {all{rota}, night, nil, nil, "0 ntfy/ann, 2 slack/ab, 5 call/ann"},
		"a hand-over": {all{rota}, beforeHandOver, nil, nil, "0 ntfy/ann, 2 slack/ab, 3 ntfy/bob, 8 call/bob"},
		"a swap":      {all{rota}, night, []events.Swap{{Rota: "ops", Person: "dan", From: in(1), Until: in(6000)}}, nil, "0 ntfy/ann, 1 ntfy/dan, 6 call/dan"},
		"next":        {all{next}, night, nil, nil, "0 ntfy/ann, 2 slack/ab, 5 call/ann, 10 ntfy/bob, 15 call/bob, 20 ntfy/cy, 25 call/cy"},
		"after":       {all{{Address: "person/cy", After: minutes(15)}}, night, nil, nil, "15 ntfy/cy, 20 call/cy"},
		"when":        {all{{Address: "person/cy", When: []events.Window{office()}}}, night, nil, nil, "300 ntfy/cy, 305 call/cy"},

		"next skips who is away":    {all{next}, night, nil, away(0, "bob"), "0 ntfy/ann, 2 slack/ab, 5 call/ann, 10 ntfy/cy, 15 call/cy"},
		"she leaves during it":      {all{rota}, night, nil, away(1, "ann"), "0 ntfy/ann, 1 ntfy/bob, 3 slack/ab, 6 call/bob"},
		"everybody is away":         {all{rota}, night, nil, away(0, "ann", "bob", "cy"), "0 ntfy/ann, 0 ntfy/bob, 0 ntfy/cy, 2 slack/ab, 5 call/ann, 5 call/bob, 5 call/cy"},
		"named and away":            {all{cy, operator}, night, nil, away(0, "cy"), "0 ntfy/dan, 5 call/dan"},
		"named, away, and an else":  {all{{Address: "person/cy", Else: []string{"x@x"}}, operator}, night, nil, away(0, "cy"), "0 x@x"},
		"named, and all are away":   {all{cy, operator}, night, nil, away(0, "cy", "dan"), "0 ntfy/cy, 5 call/cy"},
		"a step is a recipient too": {all{rota, {Address: "slack/ab"}}, night, nil, nil, "0 ntfy/ann, 0 slack/ab, 5 call/ann"},
		"no such person":            {all{{Address: "person/zed"}}, night, nil, nil, "0 person/zed"},
	} {
		c, check := crew(x.swaps, x.away, x.recipients...), events.Check{Host: "h", Test: "t"}
		var got, first []string
		for _, s := range Escalation(c, c.RecipientSettings(check), x.start, x.start.Add(4*time.Minute)) {
			for _, to := range s.To {
				if got = append(got, fmt.Sprint(s.Due.Sub(x.start).Minutes(), " ", to)); s.Due.Equal(x.start) {
					first = append(first, to)
				}
			}
		}
		if text := strings.Join(got, ", "); text != x.want {
			t.Errorf("%s: %s, want %s", name, text, x.want)
		}
		if atOnce := AtOnce(c, c.RecipientSettings(check), x.start); !slices.Equal(atOnce, Once(first)) {
			t.Errorf("%s: at once %v, want %v", name, atOnce, first)
		}
	}
}

func TestWithoutAMajorityAllStepsGoAtOnce(t *testing.T) {
	t.Parallel()
	c := crew(nil, nil, events.Recipient{Address: "rota/ops", After: events.Millis(events.MaxAfter)})
	if got := Undelayed(c, c.Recipients, at(t, "2026-11-10 03:00")); !slices.Equal(got, []string{"call/ann", "ntfy/ann", "slack/ab"}) {
		t.Error(got)
	}
}

func TestAStepThatFailsStartsTheNext(t *testing.T) {
	t.Parallel()
	start := at(t, "2026-11-10 03:00")
	away := func(people ...string) (all []events.Absence) {
		for _, p := range people {
			all = append(all, events.Absence{Person: p, From: start, Until: start.Add(time.Hour)})
		}
		return all
	}
	type all = []events.Recipient
	rota := events.Recipient{Address: "rota/ops"}
	for name, x := range map[string]struct {
		recipients all
		away       []events.Absence
		failed     string // since minute 1
		now        int
		want       string
	}{
		"the first":                  {all{rota}, nil, "ntfy/ann", 1, "slack/ab"},
		"a shared one is only hers":  {all{rota}, nil, "ntfy/ann slack/ab", 1, "call/ann"},
		"the last":                   {all{rota}, nil, "call/ann", 1, "ntfy/bob"},
		"the stand-in's later steps": {all{rota}, nil, "call/ann", 5, "ntfy/bob slack/ab"},
		"and his last":               {all{rota}, nil, "call/ann", 6, "call/bob ntfy/bob slack/ab"},
		"the stand-in's step fails":  {all{rota}, away("bob"), "call/ann ntfy/cy", 1, "call/cy"},
		"she is the only operator":   {all{rota, {Address: "person/ann", Operator: true}}, nil, "call/ann", 1, "ntfy/bob"},
		"her else":                   {all{rota, {Address: "person/ann", Hosts: []string{"off"}, Else: []string{"person/dan"}}}, nil, "call/ann", 1, "ntfy/dan"},
		"the rota's else is away":    {all{{Address: "rota/ops", Else: []string{"person/dan"}}}, away("dan"), "call/ann", 1, "ntfy/bob"},
		"the others are away":        {all{rota}, away("bob", "cy"), "call/ann", 1, ""},
		"and nothing reaches her":    {all{rota}, away("bob", "cy"), "ntfy/ann slack/ab call/ann", 1, "ntfy/bob"},
		"a channel as itself":        {all{{Address: "slack/ab", Else: []string{"x@x"}}}, nil, "slack/ab", 1, "x@x"},
		"as itself and as her step":  {all{rota, {Address: "slack/ab", Else: []string{"x@x"}}}, nil, "slack/ab", 2, "call/ann x@x"},
		"and that step isn't due":    {all{rota, {Address: "slack/ab", Else: []string{"x@x"}}}, nil, "slack/ab", 1, "x@x"},
		"no such person":             {all{{Address: "person/zed"}, {Address: "x@x", Operator: true}}, nil, "person/zed", 1, "x@x"},
	} {
		var failed []Unreached
		addresses := strings.Fields(x.failed)
		for _, a := range addresses {
			failed = append(failed, Unreached{a, start.Add(time.Minute), func(to string) bool { return has(addresses, to) }})
		}
		standIns := standInsOf(crew(nil, x.away, x.recipients...), &events.Check{Host: "h", Test: "t"}, start, start.Add(minutes(x.now).Duration()), failed)
		var got []string
		for _, s := range standIns {
			got = append(got, s.Address)
		}
		if text := strings.Join(Once(got), " "); text != x.want {
			t.Errorf("%s: %q, want %q", name, text, x.want)
		}
	}
}

func TestNotificationsNameThePersonAndTheStep(t *testing.T) {
	t.Parallel()
	start := at(t, "2026-11-10 03:00")
	c := crew(nil, []events.Absence{{Person: "ann", From: start, Until: start.Add(time.Hour)}}, events.Recipient{Address: "rota/ops"})
	got := Because(c, c.Recipients, "call/bob", true, start, start.Add(5*time.Minute))
	if want := "You are on call (ops) until Tue 03:00 UTC. ann is away. Nobody has acknowledged it within 5 min after your first step. This is step 3 of bob."; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAPlainMessageRingsNoPhone(t *testing.T) {
	t.Parallel()
	c := crew(nil, nil)
	c.Logins.People[0].Steps = []events.PersonStep{{To: "call/ann"}, {To: "ann@x", After: minutes(1)}}
	if got := []string{Plain(c, "person/ann"), Plain(c, "person/bob"), Plain(c, "slack/ab")}; !slices.Equal(got, []string{"ann@x", "ntfy/bob", "slack/ab"}) {
		t.Error(got)
	}
}

// Bob is away until 04:00. He is skipped in whichever way he would be due, and DueNow says to look again when he is back.
func TestSomebodyComesBack(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		recipient events.Recipient
		day       string
		want      string
	}{
		"he is named":       {events.Recipient{Address: "person/bob"}, "2026-11-10", "dan"},
		"he is next":        {events.Recipient{Address: "rota/ops", Next: minutes(10)}, "2026-11-10", "ann cy"},
		"nobody is on call": {events.Recipient{Address: "rota/ops"}, "2026-10-10", "ann cy"},
	} {
		start, back := at(t, x.day+" 03:00"), at(t, x.day+" 04:00")
		c := crew(nil, []events.Absence{{Person: "bob", From: start, Until: back}}, onlyOperator("person/dan"))
		people, next := DueNow(c, []events.Recipient{x.recipient}, start, start.Add(30*time.Minute))
		var got []string
		for _, p := range people {
			got = append(got, p.Name)
		}
		if strings.Join(Once(got), " ") != x.want || !next.Equal(back) {
			t.Errorf("%s: %q, and again at %v", name, got, next)
		}
	}
}

// A phone is due as cy's step after 5 minutes, and as itself after a delay. The shorter wait counts, whichever recipient comes first.
func TestTheEarlierWayToAnAddressCounts(t *testing.T) {
	t.Parallel()
	start := at(t, "2026-11-10 03:00")
	for delay, want := range map[int]string{3: "call/cy", 7: "person/cy"} {
		recipients := []events.Recipient{{Address: "person/cy"}, {Address: "call/cy", After: minutes(delay)}}
		for range 2 {
			slices.Reverse(recipients)
			people, _ := DueNow(crew(nil, nil), recipients, start, start.Add(time.Hour))
			if got := people[0].Recipient.Address; got != want {
				t.Errorf("with a delay of %d minutes, it is due through %s", delay, got)
			}
		}
	}
}

func TestOnlyAPlainAddressIsNotTimed(t *testing.T) {
	t.Parallel()
	if Timed(events.Recipient{Address: "a@x"}) || !Timed(events.Recipient{Address: "person/ann"}) {
		t.Error("a@x is timed, or ann isn't")
	}
}
