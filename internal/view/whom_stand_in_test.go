package view

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// fay and ann are away. bob stands in for both, and has one step for that.
func TestWhomSaysWhyAStandInIsOnCall(t *testing.T) {
	check, at := events.Check{Host: "www", Test: "ssh"}, time.Date(2027, 1, 5, 12, 0, 0, 0, time.UTC)
	weekly := func(name string, people ...string) events.Rota {
		return events.Rota{Name: name, Turns: []events.Turn{{Days: 7, First: "2027-01-04", At: "09:00", People: people}}}
	}
	files := events.Contribution{
		Node: "a", Checks: []events.Definition{{Check: check}},
		Recipients: []events.Recipient{{Address: "fay@example.com", Else: []string{"person/bob"}}, {Address: "rota/ops"}, {Address: "rota/third"}},
		Rotas:      []events.Rota{weekly("ops", "person/ann", "person/bob"), weekly("third", "cy@example.com"), weekly("unused", "person/bob")},
	}
	for _, name := range []string{"ann", "bob", "fay"} {
		p := events.Person{Name: name, Steps: []events.PersonStep{{To: name + "@example.com"}}}
		if name != "bob" {
			p.Away = []events.Absence{{Person: name, From: at, Until: at.Add(time.Hour)}}
		}
		files.Logins.People = append(files.Logins.People, p)
	}
	steps := Whom(events.Merge([]events.Contribution{files}), nil, check, at).Steps
	if want := "fay@example.com is away; on call (ops), ann is away"; steps[0].Why != want {
		t.Errorf("got %+v, want %q", steps, want)
	}
}
