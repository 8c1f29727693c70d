package events_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// january returns the beginning of a day in January 2027, in which the 4th is a Monday.
func january(day int) time.Time { return time.Date(2027, 1, day, 0, 0, 0, 0, time.UTC) }

func persons(names string) (all []string) {
	for name := range strings.FieldsSeq(names) {
		all = append(all, events.PersonRecipient(name))
	}
	return all
}

func dailyTurns(names string) events.Turn {
	return events.Turn{Days: 1, First: "2027-01-04", At: "00:00", People: persons(names)}
}

func swapped(person string, from, until int) events.Swap {
	return events.Swap{Rota: "ops", Person: person, From: january(from), Until: january(until)}
}

func absent(person string, from, until int) events.Absence {
	return events.Absence{Person: person, From: january(from), Until: january(until)}
}

func TestSwapsAndAbsencesChangeWhoIsOnCall(t *testing.T) {
	t.Parallel()
	round := []events.Turn{dailyTurns("ann bob cy")}
	on := func(names string, days ...string) events.Turn {
		return events.Turn{Window: events.Window{Days: days, At: "00:00", For: events.Millis(24 * time.Hour)}, People: persons(names)}
	}
	once := events.Turn{Window: events.Window{From: january(20), Until: january(21)}, People: persons("dan")}
	for name, c := range map[string]struct {
		turns []events.Turn
		swaps []events.Swap
		away  []events.Absence
		want  string // from the 4th on; * is a swap, and who is away is in brackets
	}{
		"the latest swap wins":    {round, []events.Swap{swapped("dan", 4, 7), swapped("cy", 5, 6)}, nil, "dan* cy* dan* ann"},
		"later turns don't shift": {round, nil, []events.Absence{absent("ann", 4, 7)}, "bob(ann) bob cy ann"},
		"two are away":            {round, nil, []events.Absence{absent("cy", 6, 7), absent("ann", 6, 7)}, "ann bob bob(cy,ann) ann"},
		"an absence beats a swap": {round, []events.Swap{swapped("cy", 4, 5), swapped("dan", 4, 6)}, []events.Absence{absent("dan", 4, 9)}, "cy*(dan) bob(dan) cy"},
		"everybody is away":       {[]events.Turn{dailyTurns("ann bob")}, nil, []events.Absence{absent("ann", 4, 5), absent("bob", 4, 6)}, "(ann,bob) ann(bob) ann"},
		"one of a line":           {[]events.Turn{on("ann bob", "mon", "tue")}, nil, []events.Absence{absent("ann", 4, 5)}, "bob(ann) ann,bob"},
		"the line below":          {[]events.Turn{on("dan", "tue"), round[0]}, nil, []events.Absence{absent("dan", 4, 9)}, "ann bob(dan)"},
		"the next in the file":    {[]events.Turn{on("bob", "tue"), on("ann", "mon"), once}, nil, []events.Absence{absent("ann", 4, 9)}, "bob(ann) bob"},
	} {
		r := events.Rota{Name: "Ops", Turns: c.turns}.With(c.swaps, c.away)
		var got []string
		for day := range strings.Fields(c.want) {
			s := r.On(january(4 + day))
			text := strings.Join(s.People, ",")
			if s.Swap != nil {
				text += "*"
			}
			if len(s.Away) > 0 {
				text += fmt.Sprintf("(%s)", strings.Join(s.Away, ","))
			}
			got = append(got, strings.ReplaceAll(text, "person/", ""))
		}
		if text := strings.Join(got, " "); text != c.want {
			t.Errorf("%s: got %s, want %s", name, text, c.want)
		}
	}
}

func TestShiftsMissNoChange(t *testing.T) {
	t.Parallel()
	names := []string{"ann", "bob", "cy", "dan"}
	for seed := range uint64(200) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		r := events.Rota{Name: "ops", Turns: []events.Turn{dailyTurns("ann bob cy")}}
		r.Turns[0].Days = 3
		for range 4 {
			from, since := 2+rnd.IntN(20), 2+rnd.IntN(20)
			r.Swaps = append(r.Swaps, swapped(names[rnd.IntN(4)], from, from+1+rnd.IntN(4)))
			r.Away = append(r.Away, absent(names[rnd.IntN(4)], since, since+1+rnd.IntN(9)))
		}
		for _, s := range r.Shifts(january(1), 20) {
			for at := s.Since; at.Before(s.Until); at = at.Add(12 * time.Hour) {
				now := r.On(at).People
				if !slices.Equal(now, s.People) {
					t.Fatalf("seed %d, %s: %v is on call, but the shift has %v", seed, at, now, s.People)
				}
				if away, _ := events.Away(r.Away, strings.Join(now, ""), at); away {
					t.Fatalf("seed %d, %s: %v is on call and away", seed, at, now)
				}
			}
		}
	}
}

func TestStatesHaveStepsAndChangesButNoLogins(t *testing.T) {
	t.Parallel()
	ann := events.Person{Name: "ann", Role: events.Admin, Login: "ann@example.com", Steps: []events.PersonStep{{To: "ntfy/ann", Line: 2}}, Away: []events.Absence{absent("ann", 4, 5)}}
	one := events.Contribution{Node: "a", Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{dailyTurns("ann bob")}}}, Logins: events.Logins{People: []events.Person{ann}}}
	two := one
	ann.Steps, ann.Zone = []events.PersonStep{{To: "ntfy/ann", Line: 7}}, "Asia/Tokyo"
	two.Node, two.Logins.People = "b", []events.Person{ann, {Name: "cy", Steps: []events.PersonStep{{To: "ntfy/cy"}}}}
	merged := events.Merge([]events.Contribution{one, two, {Node: events.StoreName, Swaps: []events.Swap{swapped("cy", 5, 6)}}})
	if len(merged.FileConflicts) > 0 {
		t.Errorf("copies that mean the same are in conflict: %v", merged.FileConflicts)
	}
	var part, states events.States
	part.Configure(&merged, nil, january(4), false)
	states.Add(&part)
	c := states.Catalog()
	rota := c.Rotas["ops"]
	if got := slices.Concat(rota.On(january(4)).People, rota.On(january(5)).People); !slices.Equal(got, persons("bob cy")) {
		t.Errorf("on call: %v", got)
	}
	if p, ok := c.PersonOf("person/Ann"); !ok || p.Login != "" || p.Role != "" {
		t.Errorf("ann: %+v, %t", p, ok)
	}
}
