package oncall

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var holiday = time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC)

// annAway has ann on holiday. She alone lists the team's channels as steps. The operator is boss.
func annAway(files ...events.Recipient) events.Catalog {
	folder := events.Contribution{Node: "fra", Recipients: append(files, events.Recipient{Address: "boss@x", Operator: true})}
	folder.Logins.People = []events.Person{{
		Name: "ann", Steps: []events.PersonStep{{To: "ann@x"}, {To: "slack/team"}, {To: "pagerduty/team"}, {To: "mqtt/team"}, {To: "ntfy/ann"}},
		Away: []events.Absence{{Person: "ann", From: holiday, Until: holiday.AddDate(0, 0, 1)}},
	}}
	folder.Rotas = []events.Rota{{Name: "ops", Turns: []events.Turn{{Days: 7, First: "2027-01-04", At: "09:00", People: []string{"slack/team", "bob@x"}}}}}
	return events.Merge([]events.Contribution{folder})
}

func TestWhoGetsTheOutagesOfSomebodyAway(t *testing.T) {
	t.Parallel()
	orElse := func(address string, others ...string) events.Recipient {
		return events.Recipient{Address: address, Else: others}
	}
	for name, c := range map[string]struct {
		named string
		files []events.Recipient
		want  string
	}{
		"a chat stays":                      {named: "slack/team", want: "boss@x slack/team"},
		"an incident manager stays":         {named: "pagerduty/team", want: "boss@x pagerduty/team"},
		"a machine stays":                   {named: "mqtt/team", want: "boss@x mqtt/team"},
		"her phone does not":                {named: "ntfy/ann", want: "boss@x"},
		"in a rota, the chat is her turn":   {named: "rota/ops", want: "bob@x"},
		"the chat stays as an else":         {"ann@x", []events.Recipient{orElse("person/ann", "slack/team")}, "boss@x slack/team"},
		"a machine is no stand-in":          {"ann@x", []events.Recipient{orElse("person/ann", "webhook/log")}, "boss@x webhook/log"},
		"her else before that of a channel": {"ann@x", []events.Recipient{orElse("person/ann", "bob@x"), orElse("ann@x", "private@x")}, "bob@x"},
		"the else of the channel":           {"ann@x", []events.Recipient{orElse("ann@x", "bob@x")}, "bob@x"},
	} {
		due, _ := DueNow(annAway(c.files...), []events.Recipient{{Address: c.named}}, holiday, holiday)
		var got []string
		for _, p := range due {
			got = append(got, p.Address)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q are due, want %s", name, got, c.want)
		}
	}
}

func TestASharedFallbackIsNeverAway(t *testing.T) {
	t.Parallel()
	bob := events.Recipient{Address: "bob@x", Else: []string{"pagerduty/team", "ntfy/ann"}}
	list := FallbackList(annAway(bob), []events.Recipient{bob, {Address: "rota/ops"}}, "bob@x", "bob@x", holiday)
	for address, away := range map[string]bool{"pagerduty/team": false, "ntfy/ann": true, "slack/team": true} {
		if !slices.ContainsFunc(list, func(c Candidate) bool { return c.Recipient == address && c.Away == away }) {
			t.Errorf("%s should be away: %t, in %+v", address, away, list)
		}
	}
}
