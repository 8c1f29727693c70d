package events_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// tiedDay returns noon of a day in January 2027. The 4th is a Monday.
func tiedDay(day int) time.Time { return time.Date(2027, 1, day, 12, 0, 0, 0, time.UTC) }

// tiedFolder has rotas such as "primary ann bob", with weekly turns from the 4th, and a file in alert.d for each. Those who are away are so
// from the 5th to the 20th.
func tiedFolder(away string, rotas ...string) events.Contribution {
	c := events.Contribution{Node: "fra"}
	for _, name := range []string{"ann", "bob", "carol", "dave"} {
		p := events.Person{Name: name, Steps: []events.PersonStep{{To: name + "@example.com"}, {To: "slack/all"}}}
		if strings.Contains(away, name) {
			p.Away = []events.Absence{{Person: name, From: tiedDay(5), Until: tiedDay(20)}}
		}
		c.Logins.People = append(c.Logins.People, p)
	}
	for _, text := range rotas {
		words := strings.Fields(text)
		line := events.Turn{Days: 7, First: "2027-01-04", At: "09:00"}
		for _, p := range words[1:] {
			if !strings.ContainsAny(p, "@/") {
				p = events.PersonRecipient(p)
			}
			line.People = append(line.People, p)
		}
		c.Rotas = append(c.Rotas, events.Rota{Name: words[0], Turns: []events.Turn{line}})
		c.Recipients = append(c.Recipients, events.Recipient{Address: "rota/" + words[0]})
	}
	return c
}

func wantOnCall(t *testing.T, c events.Contribution, day int, want string) {
	t.Helper()
	cat := events.Merge([]events.Contribution{c})
	var got []string
	for _, file := range c.Rotas {
		r := cat.Rotas[strings.ToLower(file.Name)]
		got = append(got, strings.ReplaceAll(strings.Join(r.On(tiedDay(day)).People, "+"), "person/", ""))
	}
	if strings.Join(got, " ") != want {
		t.Errorf("on call on day %d: %q, want %q", day, got, want)
	}
}

func TestStandInAvoidsPeers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		away  string
		rotas []string
		want  string
	}{
		"her backup is passed over":       {"ann", []string{"Primary ann bob carol", "backup bob carol ann"}, "carol bob"},
		"the primary is passed over":      {"bob", []string{"primary ann bob carol", "backup bob ann carol"}, "ann carol"},
		"nobody else is there":            {"ann", []string{"primary ann bob", "backup bob ann"}, "bob bob"},
		"two stand-ins differ":            {"ann bob", []string{"primary ann bob carol dave", "backup bob carol dave ann"}, "dave carol"},
		"one is left for both":            {"ann bob", []string{"primary ann bob carol", "backup bob carol ann"}, "carol carol"},
		"three levels":                    {"ann", []string{"a ann bob carol dave", "b bob", "c carol"}, "dave bob carol"},
		"a turn of her own stays":         {"carol", []string{"primary ann bob carol", "backup ann carol"}, "ann ann"},
		"he is known by his address":      {"ann", []string{"primary ann bob carol", "backup Bob@example.com"}, "carol Bob@example.com"},
		"she is away under her address":   {"ann", []string{"ops ANN@example.com bob@example.com"}, "bob@example.com"},
		"a shared step is never away":     {"ann bob carol dave", []string{"ops slack/all eve@example.com"}, "slack/all"},
		"an address of nobody is avoided": {"ann", []string{"primary ann eve@example.com bob", "backup eve@example.com"}, "bob eve@example.com"},
	} {
		t.Run(name, func(t *testing.T) { wantOnCall(t, tiedFolder(c.away, c.rotas...), 6, c.want) })
	}
}

// The stand-in of a line with fixed hours comes from the next line. Whoever shares a line with her is no stand-in.
func TestStandInForFixedHours(t *testing.T) {
	t.Parallel()
	for people, want := range map[string]string{"person/ann": "carol bob", "person/ann person/bob": "bob bob"} {
		c := tiedFolder("ann", "primary bob carol", "backup bob")
		fixed := events.Turn{Window: events.Window{From: tiedDay(5), Until: tiedDay(8)}, People: strings.Fields(people)}
		c.Rotas[0].Turns = []events.Turn{fixed, c.Rotas[0].Turns[0]}
		wantOnCall(t, c, 6, want)
	}
}

// bob is the backup for two days by a swap. The primary's shifts end when that changes who stands in.
func TestShiftsFollowThePeer(t *testing.T) {
	t.Parallel()
	c := tiedFolder("ann", "primary ann bob carol", "backup dave")
	c.Swaps = []events.Swap{{Rota: "backup", Person: "bob", From: tiedDay(7), Until: tiedDay(9)}}
	r := events.Merge([]events.Contribution{c}).Rotas["primary"]
	got := ""
	for _, s := range r.Shifts(tiedDay(6), 3) {
		got += fmt.Sprint(s.People, s.Until.Day())
	}
	if want := "[person/bob] 7[person/carol] 9[person/bob] 18"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// a and c share no check. c must still know that b has passed over a's bob, and has taken carol.
func TestStandInsInAChain(t *testing.T) {
	t.Parallel()
	c := tiedFolder("ann", "a bob", "b ann bob carol", "c ann carol dave")
	c.Recipients = nil
	c.Checks = []events.Definition{
		{Host: "db", Test: "ssh", Recipients: []string{"rota/a", "rota/b"}},
		{Host: "www", Test: "ssh", Recipients: []string{"rota/b", "rota/c"}},
	}
	wantOnCall(t, c, 6, "bob carol dave")
}

func TestPeers(t *testing.T) {
	t.Parallel()
	db := events.Definition{Host: "db1", Test: "ssh"}
	file := func(rota string, hosts ...string) events.Recipient {
		return events.Recipient{Address: "rota/" + rota, Hosts: hosts}
	}
	both := []string{"rota/A", "rota/b"}
	for name, c := range map[string]struct {
		events.Contribution
		want bool
	}{
		"other hosts":           {events.Contribution{Checks: []events.Definition{db}, Recipients: []events.Recipient{file("a", "db*"), file("b", "www*")}}, false},
		"one check in common":   {events.Contribution{Checks: []events.Definition{db}, Recipients: []events.Recipient{file("a", "db*"), file("b", "*1")}}, true},
		"all hosts, for alerts": {events.Contribution{Recipients: []events.Recipient{file("a", "db*"), file("b")}}, true},
		"the same hosts":        {events.Contribution{Recipients: []events.Recipient{file("a", "db*"), file("b", "db*")}}, true},
		"hosts: off":            {events.Contribution{Recipients: []events.Recipient{file("a"), file("b", "off")}}, false},
		"else":                  {events.Contribution{Recipients: []events.Recipient{{Address: "rota/a", Else: both[1:]}}}, true},
		"a sender":              {events.Contribution{Inbound: []events.Inbound{{Name: "prom", Recipients: both}}}, true},
		"a sender's rule":       {events.Contribution{Inbound: []events.Inbound{{Name: "prom", Rules: []events.AlertRule{{Recipients: both}}}}}, true},
	} {
		c.Rotas = []events.Rota{{Name: "A"}, {Name: "b"}}
		got := fmt.Sprint(events.Merge([]events.Contribution{c.Contribution}).Peers())
		if want := map[bool]string{true: "map[a:[b] b:[a]]", false: "map[]"}[c.want]; got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

// A rota without absences needn't look at others, and what Merge adds is no conflict between two copies of a file.
func TestTiesOnlyWhereNeeded(t *testing.T) {
	t.Parallel()
	c := tiedFolder("ann", "primary ann@example.com bob", "backup bob", "other carol")
	copied := c
	copied.Node = "nyc"
	cat := events.Merge([]events.Contribution{c, copied})
	if len(cat.Rotas["primary"].Ties.Others) != 1 || len(cat.Rotas["backup"].Ties.Others) != 0 || len(cat.FileConflicts) > 0 {
		t.Errorf("rotas %+v, conflicts %v", cat.Rotas, cat.FileConflicts)
	}
}
