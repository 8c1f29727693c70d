package events_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Of several copies of a person's file, or of login.yaml, the newest one is in force, in any order and after a way over the bus.
func TestNewestLoginsWin(t *testing.T) {
	on := func(node string, age time.Duration, role events.PersonRole) events.Contribution {
		c := events.Contribution{Node: node, Time: noon, Logins: events.Logins{
			People:   []events.Person{{Name: "ann", Role: role, Edited: noon.Add(-age)}, {Name: node, Role: role}},
			Provider: &events.Provider{Issuer: "https://" + node, ClientID: "x", Edited: noon.Add(-age)},
		}}
		data, err := events.Encode(&c)
		if err == nil {
			c, err = events.Decode[events.Contribution](c.Subject(), data)
		}
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	a, b, c := on("a", time.Hour, events.Editor), on("b", time.Minute, events.Viewer), on("c", 2*time.Hour, "later")
	for _, all := range [][]events.Contribution{{a, b, c}, {c, b, a}} {
		got := events.Merge(all).Logins
		if ann, _ := got.Person("ann"); ann.Role != events.Viewer || ann.From != "b" || len(got.People) != 4 || got.Provider.Issuer != "https://b" {
			t.Errorf("merged %+v with %+v", got.People, got.Provider)
		}
	}
}
