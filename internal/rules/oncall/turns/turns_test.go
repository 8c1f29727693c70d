package turns

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const ann, bob = "person/ann", "person/bob"

func utc(text string) time.Time {
	t, err := time.Parse("2006-01-02 15:04", text)
	if err != nil {
		panic(err)
	}
	return t
}

func rotating(days int, people ...string) events.Rota {
	return events.Rota{Name: "ops", Turns: []events.Turn{{Days: days, First: "2026-11-02", At: "09:00", Zone: "Europe/Berlin", People: people}}}
}

func swapped() events.Rota {
	r := rotating(7, ann, bob)
	r.Swaps = []events.Swap{
		{Person: "bob", From: utc("2027-03-24 17:00"), Until: utc("2027-03-25 08:00")},
		{Person: "ann", From: utc("2027-03-29 07:00"), Until: utc("2027-03-30 07:00")},
	}
	r.Away = []events.Absence{{Person: "ann", From: utc("2027-04-05 00:00"), Until: utc("2027-04-08 00:00")}}
	return r
}

// A swap splits a turn or makes it longer, and an absence shortens it.
func TestSwapsAndAbsences(t *testing.T) {
	got := Of("ann", map[string]events.Rota{"ops": swapped()}, utc("2027-03-23 12:00"), utc("2027-04-09 00:00"))
	want := []Turn{
		{"ops", utc("2027-03-22 08:00"), utc("2027-03-24 17:00")},
		{"ops", utc("2027-03-25 08:00"), utc("2027-03-30 07:00")},
		{"ops", utc("2027-04-08 00:00"), utc("2027-04-12 07:00")},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Whenever an app refreshes, a turn has the same id, start and end, and the turns say what the rota says.
func TestRefreshesAgree(t *testing.T) {
	event := regexp.MustCompile(`UID:(\S+)\r\nDTSTAMP:\S+\r\nDTSTART:(\S+)\r\nDTEND:(\S+)`)
	for name, r := range map[string]events.Rota{
		"weekly": swapped(), "alone for ever": rotating(7, ann), "for most of a year": rotating(300, ann, bob), "twice in a row": rotating(40, ann, ann, bob),
	} {
		byID, byEnd := map[string]string{}, map[string]string{}
		for at := utc("2026-10-20 03:00"); at.Year() < 2029; at = at.Add(173 * time.Hour) {
			running := 0
			for _, m := range event.FindAllStringSubmatch(string(Calendar("ann", map[string]events.Rota{"ops": r}, "", at)), -1) {
				id, span := m[1], m[2]+" "+m[3]
				if old := byID[id]; old != "" && old != span {
					t.Fatalf("%s, at %v: the turn %s has become %s", name, at, old, span)
				}
				if old := byEnd[m[3]]; old != "" && old != id {
					t.Fatalf("%s, at %v: the turn %s has a second id", name, at, span)
				}
				if byID[id], byEnd[m[3]] = span, id; m[2] <= moment(at) && moment(at) < m[3] {
					running++
				}
			}
			if on := slices.Contains(r.On(at).People, ann); running > 1 || on != (running == 1) {
				t.Fatalf("%s, at %v: %d turns run, and on call is %t", name, at, running, on)
			}
		}
	}
}

// No text can add a line, and no line is too long or ends inside a character.
func TestLines(t *testing.T) {
	page := "https://example.com/" + strings.Repeat("ü€", 60) + ";,\\\r\nEND:VEVENT"
	out := string(Calendar("ann", map[string]events.Rota{"ops": rotating(300, ann, bob)}, page, utc("2026-11-03 00:00")))
	for line := range strings.SplitSeq(strings.TrimSuffix(out, "\r\n"), "\r\n") {
		if len(line) > 75 || !utf8.ValidString(line) || strings.ContainsAny(line, "\r\n") {
			t.Errorf("the line %q", line)
		}
	}
	if want := strings.Repeat("ü€", 60) + `\;\,\\ \nEND:VEVENT/me` + "\r\n"; !strings.Contains(strings.ReplaceAll(out, "\r\n ", ""), want) {
		t.Errorf("no %q in\n%s", want, out)
	}
}

// A turn is cut at the start of each month once it has lasted for 62 days, and not before. The end of somebody else's absence cuts nothing.
func TestALongTurnGoesOnByMonths(t *testing.T) {
	from, until := utc("2027-07-01 00:00"), utc("2027-10-20 00:00")
	r := events.Rota{
		Name:  "ops",
		Turns: []events.Turn{{Window: events.Window{From: from, Until: until}, People: []string{ann, bob}}},
		Away:  []events.Absence{{Person: "bob", From: utc("2027-07-10 00:00"), Until: utc("2027-09-10 00:00")}},
	}
	september, october := utc("2027-09-01 00:00"), utc("2027-10-01 00:00")
	all := []Turn{{"ops", from, september}, {"ops", september, october}, {"ops", october, until}}
	for end, want := range map[time.Time][]Turn{until: all, october: all[:2], from.Add(time.Hour): all[:1], from: nil} {
		if got := Of("ann", map[string]events.Rota{"ops": r}, from, end); !slices.Equal(got, want) {
			t.Errorf("until %v: got %v, want %v", end, got, want)
		}
	}
}

func TestTheTurnsOfTwoRotasAreInOrder(t *testing.T) {
	db := rotating(7, bob, ann)
	db.Name = "db"
	var got []string
	for _, turn := range Of("ann", map[string]events.Rota{"ops": rotating(7, ann, bob), "db": db}, utc("2026-11-03 00:00"), utc("2026-11-20 00:00")) {
		got = append(got, turn.Rota)
	}
	if strings.Join(got, " ") != "ops db ops" {
		t.Errorf("got %q", got)
	}
}

// A calendar must have a component, so one without turns has a time zone. A turn has a link only if there is a page.
func TestTheComponentsOfACalendar(t *testing.T) {
	rotas, now := map[string]events.Rota{"ops": rotating(300, ann, bob)}, utc("2026-11-03 00:00")
	for person, want := range map[string]string{"ann": "TRANSP:TRANSPARENT\r\nEND:VEVENT\r\n", "cy": "END:VTIMEZONE\r\n"} {
		if got := string(Calendar(person, rotas, "", now)); !strings.HasSuffix(got, want+"END:VCALENDAR\r\n") {
			t.Errorf("the calendar of %s is\n%s", person, got)
		}
	}
}

func TestAFoldedLineIsFull(t *testing.T) {
	a := func(n int) string { return strings.Repeat("a", n) }
	if got, want := string(fold(nil, a(150))), a(75)+"\r\n "+a(74)+"\r\n a\r\n"; got != want {
		t.Errorf("got %q", got)
	}
}
