package mention

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const day = 24 * time.Hour

var (
	monday = time.Date(2026, 11, 2, 12, 0, 0, 0, time.UTC)
	ops    = []string{"rota/ops"}
)

// team has ann on call on Monday, bob on Tuesday, and cem by a swap on Wednesday.
func team() events.Catalog {
	return events.Catalog{
		Rotas: map[string]events.Rota{"ops": {
			Name:  "ops",
			Turns: []events.Turn{{Days: 1, First: "2026-11-02", At: "09:00", People: []string{"person/ann", "bob@example.com"}}},
			Swaps: []events.Swap{{Rota: "ops", Person: "cem", From: monday.Add(2 * day), Until: monday.Add(3 * day)}},
		}},
		Logins: events.Logins{People: []events.Person{
			{Name: "ann", Login: "Ann@example.com", Steps: []events.PersonStep{{To: "ann@home.example"}}},
			{Name: "cem", Login: "c@example.com", Steps: []events.PersonStep{{To: "ntfy/cem"}, {To: "cem@example.com"}}},
		}},
	}
}

// lookUp makes all lookups that are due, and returns how many these were.
func lookUp(d *Directory, people []string, now time.Time) (asked int) {
	members := map[string]string{"ann@example.com": "UANN", "bob@example.com": "UBOB", "cem@example.com": "UCEM"}
	for ; d.Due(team(), people, now) != ""; asked++ {
		address := d.Due(team(), people, now)
		d.Store(address, members[address], now)
	}
	return asked
}

// Hand-overs and swaps need no further lookup, so they work while lookups fail.
func TestEverybodyIsKnownAhead(t *testing.T) {
	var d Directory
	lookUp(&d, Everybody(team(), ops), monday)
	d.Fail("no reply", 0, monday)
	for i, want := range []string{"UANN", "UBOB", "UCEM"} {
		if got := d.IDs(team(), OnCall(team(), ops, monday.Add(time.Duration(i)*day))); !slices.Equal(got, []string{want}) {
			t.Errorf("day %d: got %v, want %s", i, got, want)
		}
	}
	if missing, why := d.Missing(team(), Everybody(team(), ops)); len(missing) > 0 {
		t.Errorf("%v: %s", missing, why)
	}
}

func TestLookupsAreRare(t *testing.T) {
	var d Directory
	d.Fail("too many requests", time.Hour, monday.Add(-time.Hour))
	for _, c := range []struct {
		after time.Duration
		want  int
	}{{-time.Second, 0}, {0, 4}, {time.Minute, 0}, {afterUnknown, 1}, {afterFound, 4}} {
		if got := lookUp(&d, Everybody(team(), ops), monday.Add(c.after)); got != c.want {
			t.Errorf("after %s: %d lookups, want %d", c.after, got, c.want)
		}
	}
}

func TestMissingSaysWhy(t *testing.T) {
	for target, want := range map[string]string{
		"rota/opps": "oncall.d/opps doesn't exist", "person/dora": "has no mail address", "eve@example.com": "no member with the address eve@example.com",
	} {
		var d Directory
		people := Everybody(team(), []string{target})
		lookUp(&d, people, monday)
		if _, why := d.Missing(team(), people); !strings.Contains(why, want) {
			t.Errorf("%s: got %q", target, why)
		}
		if got := OnCall(team(), []string{target}, monday); !slices.Equal(got, people) {
			t.Errorf("%s stands for %v", target, got)
		}
	}
	var d Directory
	if missing, _ := d.Missing(team(), Everybody(team(), ops)); len(missing) > 0 {
		t.Errorf("before the first lookup: %v", missing)
	}
}
