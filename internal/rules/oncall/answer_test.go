package oncall

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Customers and named viewers may acknowledge only what reaches them through a rota.
func TestAnswerable(t *testing.T) {
	t.Parallel()
	steps := func(to ...string) (all []events.PersonStep) {
		for _, address := range to {
			all = append(all, events.PersonStep{To: address})
		}
		return all
	}
	c := events.Catalog{
		Logins: events.Logins{People: []events.Person{
			{Name: "ann", Role: events.Viewer, Steps: steps("ann@example.com", "ntfy/both")},
			{Name: "carla", Role: events.Viewer, Hosts: []string{"shop"}, Steps: steps("carla@example.com"), Login: "c@example.com"},
			{Name: "olga", Role: events.Operator, Hosts: []string{"shop"}, Steps: steps("olga@example.com")},
			{Name: "vera", Role: events.Viewer, NamedViewer: true, Steps: steps("call/vera", "ntfy/both", "slack/ops", "slack/db")},
		}},
		Rotas: map[string]events.Rota{"db": {Name: "db", Turns: []events.Turn{{People: []string{"person/vera"}}}}},
		Recipients: []events.Recipient{
			{Address: "person/vera", Hosts: []string{"shop", "db"}},
			{Address: "rota/db", Hosts: []string{"db"}},
			{Address: "slack/ops", Operator: true},
			{Address: "slack/db", Hosts: []string{"db", "shop"}},
		},
	}
	of := func(host string) *events.Outage { return &events.Outage{Host: host, Test: "ssh"} }
	alert := of("shop")
	alert.Alert = &events.Alert{Manual: true, Recipients: []string{"rota/db"}}
	for name, test := range map[string]struct {
		address string
		outage  *events.Outage
		want    bool
	}{
		"nobody's address":           {"boss@example.com", of("shop"), true},
		"a person without a role":    {"ann@example.com", of("shop"), true},
		"an operator with hosts":     {"olga@example.com", of("shop"), true},
		"a customer":                 {"Carla@example.com", of("shop"), false},
		"a customer's login":         {"c@example.com", of("shop"), false},
		"a viewer":                   {"call/vera", of("shop"), false},
		"a viewer through her rota":  {"call/vera", of("db"), true},
		"her rota as a fallback":     {"call/vera", of("www"), true},
		"an alert for her rota":      {"call/vera", alert, true},
		"a step that she shares":     {"ntfy/both", of("shop"), true},
		"the team's chat, as a step": {"slack/ops", of("shop"), true},
		"her own chat, with hosts":   {"slack/db", of("shop"), false},
	} {
		if got := Answerable(c, test.address)(test.outage); got != test.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
