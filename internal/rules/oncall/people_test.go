package oncall

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// team has a rota in which ann and bob take turns, a boss who is notified of what lasts, and a desk with office hours.
func team(t *testing.T) (events.Catalog, []events.Recipient) {
	t.Helper()
	all := []events.Recipient{
		{Address: "rota/ops", Operator: true, Else: []string{"rota/second"}},
		{Address: "boss@x.example", After: events.Millis(15 * time.Minute)},
		{Address: "desk@x.example", When: []events.Window{office()}, Operator: true, Else: []string{"boss@x.example"}},
	}
	c := catalog(map[string]events.Rota{
		"ops":    {Turns: []events.Turn{weekly("ann@x.example", "ntfy/bob")}},
		"second": {Turns: []events.Turn{weekly("carol@x.example", "dave@x.example")}},
	}, all...)
	return c, c.RecipientSettings(ssh)
}

// Who is notified without a majority, of a trouble, and if somebody can't be reached. No answer ever has a rota in it.
func TestPeople(t *testing.T) {
	t.Parallel()
	c, all := team(t)
	night, day := at(t, "2026-11-03 03:00"), at(t, "2026-11-03 10:00")
	hours := []events.Recipient{{Address: "desk@x.example", When: []events.Window{office()}}}
	nobody := catalog(nil, events.Recipient{Address: "rota/gone", Operator: true}, events.Recipient{Address: "eve@x.example"})
	noOperator := catalog(opsWith(weekly("a@x")), withElse("rota/ops", "second@x"), onlyOperator("root@x"))
	for name, x := range map[string]struct {
		got  []string
		want string
	}{
		"without a majority, at night":        {Undelayed(c, all, night), "ann@x.example boss@x.example"},
		"without a majority, by day":          {Undelayed(c, all, day), "ann@x.example boss@x.example desk@x.example"},
		"without a majority, nobody is left":  {Undelayed(c, hours, night), "desk@x.example"},
		"operators at night":                  {Operators(c, nil, night, night), "ann@x.example"},
		"operators who all sleep":             {Operators(catalog(nil, events.Recipient{Address: "desk@x.example", Operator: true, When: []events.Window{office()}}), nil, night, night), "desk@x.example"},
		"the only operator is a missing rota": {Operators(nobody, nil, night, night), "eve@x.example"},
		"instead of the person on call":       {insteadOf(c, &ssh, "ann@x.example", night, nil), "carol@x.example"},
		"the check's rota is no operator":     {insteadOf(noOperator, &ssh, "a@x", night, nil), "second@x"},
		"nor does it count for a problem":     {insteadOf(noOperator, nil, "a@x", night, nil), "root@x"},
		"instead of somebody with an else":    {insteadOf(c, &ssh, "desk@x.example", night, nil), "boss@x.example"},
		"instead of somebody without":         {insteadOf(c, &ssh, "boss@x.example", night, nil), "ann@x.example desk@x.example"},
	} {
		if got := strings.Join(x.got, " "); got != x.want {
			t.Errorf("%s: %s, want %s", name, got, x.want)
		}
	}
}

// People who aren't always notified at once are told why they get a notification now.
func TestBecause(t *testing.T) {
	t.Parallel()
	c, all := team(t)
	night := at(t, "2026-11-03 03:00")
	for _, x := range []struct {
		person string
		at     time.Time
		want   string
	}{
		{"ann@x.example", night, "You are on call (ops) until Mon 08:00 UTC."},
		{"boss@x.example", night.Add(15 * time.Minute), "It is still DOWN, and nobody has acknowledged it within 15 min."},
		{"desk@x.example", at(t, "2026-11-03 08:00"), "It began outside the hours in which you are notified."},
		{"desk@x.example", at(t, "2026-11-04 09:00"), "It began outside the hours in which you are notified."},
		{"ntfy/bob", at(t, "2026-11-09 09:00"), "You are on call (ops) until Mon 16 Nov 08:00 UTC. It began before your turn."},
		{"eve@x.example", night, ""},
	} {
		if got := Because(c, all, x.person, true, night, x.at); got != x.want {
			t.Errorf("%s: %q, want %q", x.person, got, x.want)
		}
	}
	if got, want := Hours([]events.Window{office(), {Days: []string{"sat", "sun"}, At: "22:00", For: events.Millis(4 * time.Hour)}}), "mon-fri 08:00 to 18:00, sat,sun 22:00 to 02:00"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
