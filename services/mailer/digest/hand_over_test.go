package digest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func hoursLater(n int) time.Time { return ackNight.Add(time.Duration(n) * time.Hour) }

// rotaTeam returns a team in which bob takes over from ann 6 hours after ackNight.
func rotaTeam(swaps []events.Swap, absences []events.Absence) events.Catalog {
	rota := events.Rota{Name: "ops", Turns: []events.Turn{
		{Window: events.Window{From: hoursLater(-24), Until: hoursLater(6)}, People: []string{"person/ann"}},
		{Window: events.Window{From: hoursLater(-24), Until: hoursLater(999)}, People: []string{"person/bob"}},
	}}
	return events.Catalog{
		Rotas:  map[string]events.Rota{"ops": rota.With(swaps, absences)},
		Checks: map[events.Check]events.Definition{backup: {Recipients: []string{"rota/ops"}}},
		Logins: events.Logins{People: []events.Person{
			{Name: "ann", Steps: []events.PersonStep{{To: "ann@x"}}},
			{Name: "bob", Steps: []events.PersonStep{{To: "pagerduty/bob"}, {To: "bob@x"}}},
			{Name: "cy", Steps: []events.PersonStep{{To: "pagerduty/cy"}}},
		}},
	}
}

// handOvers returns who gets a bulletin in which hour after the acknowledgement. The files change from before to after in hour 2.
func handOvers(before, after events.Catalog, restarts bool) (got []string) {
	var onCall OnCall
	queued := map[string]bool{}
	c := before
	for hour := 1; hour < 300; hour++ {
		var arrivals []Arrival
		arrivals, onCall, _ = Arrivals(&c, onCall, hoursLater(hour))
		for _, a := range arrivals {
			b, ok := a.Bulletin(c, []Finding{acknowledgedAt(backup, ackNight)}, diskFull, hoursLater(hour))
			to := strings.Join(a.Addresses(&c), " ")
			if ok && to != "" && !queued[b.Key+to] {
				queued[b.Key+to] = true
				got = append(got, fmt.Sprint(hour, " ", to))
			}
		}
		c = after
		if restarts {
			onCall = nil
		}
	}
	return got
}

func TestWhoComesOnCallLearnsWhatIsAcknowledged(t *testing.T) {
	t.Parallel()
	usual := rotaTeam(nil, nil)
	swapped := func(person string, from int) events.Catalog {
		return rotaTeam([]events.Swap{{Rota: "ops", Person: person, From: hoursLater(from), Until: hoursLater(4)}}, nil)
	}
	away := rotaTeam(nil, []events.Absence{{Person: "ann", From: hoursLater(-3), Until: hoursLater(24)}})
	others := rotaTeam(nil, nil)
	others.Checks[backup] = events.Definition{Recipients: []string{"rota/db"}}
	for name, c := range map[string]struct {
		got  []string
		want string
	}{
		"an ordinary turn":           {handOvers(usual, usual, false), "6 bob@x"},
		"once despite restarts":      {handOvers(usual, usual, true), "6 bob@x"},
		"a swap begins and ends":     {handOvers(usual, swapped("bob", 3), false), "3 bob@x, 4 ann@x, 6 bob@x"},
		"a swap is cancelled":        {handOvers(swapped("bob", -1), usual, false), "2 ann@x, 6 bob@x"},
		"ann is away since midnight": {handOvers(usual, away, false), "2 bob@x"},
		"no phone rings":             {handOvers(usual, swapped("cy", 3), false), "4 ann@x, 6 bob@x"},
		"another rota's outage":      {handOvers(others, others, false), ""},
	} {
		if got := strings.Join(c.got, ", "); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
	if _, _, next := Arrivals(&usual, nil, ackNight); !next.Equal(hoursLater(6)) {
		t.Errorf("the next look is at %v, and not at the hand-over", next)
	}
}
