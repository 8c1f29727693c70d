package oncall

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A rota that doesn't exist stands for the operators, also for those that are rotas. Everybody is notified only if there is no operator.
func TestMissingRota(t *testing.T) {
	rotas := map[string]events.Rota{
		"platform": {Turns: []events.Turn{weekly("eve@example.com", "frank@example.com")}},
		"db":       {Turns: []events.Turn{weekly("ann@example.com", "bob@example.com")}},
	}
	operator := func(address string) events.Recipient { return events.Recipient{Address: address, Operator: true} }
	everybody := []string{"ann@example.com", "bob@example.com", "eve@example.com", "frank@example.com"}
	const toOperators, toAll = "so the operators are notified.", "so everybody is notified, because there is no operator."
	for name, tc := range map[string]struct {
		files []events.Recipient
		want  []string
		says  string
	}{
		"the operator is a rota": {[]events.Recipient{operator("rota/platform")}, []string{"eve@example.com"}, toOperators},
		"a rota and an address": {
			[]events.Recipient{operator("rota/platform"), operator("ops@example.com")}, []string{"eve@example.com", "ops@example.com"}, toOperators,
		},
		"no operator":                      {nil, everybody, toAll},
		"the operator is the missing rota": {[]events.Recipient{operator("rota/dbb")}, everybody, toAll},
	} {
		c, now := catalog(rotas, tc.files...), at(t, "2026-11-03 03:00")
		named := []events.Recipient{{Address: "rota/dbb"}}
		if got := Now(c, named, now, now); !slices.Equal(got, tc.want) {
			t.Errorf("%s: %v are notified", name, got)
		}
		if got := Because(c, named, "eve@example.com", true, now, now); !strings.HasSuffix(got, tc.says) {
			t.Errorf("%s: eve reads %q", name, got)
		}
	}
}

// Whoever comes on call as an operator gets what a missing rota has left to the operators.
func TestMissingRotaFollowsTheHandOver(t *testing.T) {
	rotas := map[string]events.Rota{"platform": {Turns: []events.Turn{weekly("eve@example.com", "frank@example.com")}}}
	c, now := catalog(rotas, events.Recipient{Address: "rota/platform", Operator: true}), at(t, "2026-11-03 03:00")
	if _, next := DueNow(c, []events.Recipient{{Address: "rota/dbb"}}, now, now); !next.Equal(at(t, "2026-11-09 09:00")) {
		t.Errorf("looks again at %v", next)
	}
}

// Two operators are steps of ann, who is away. Her phone is skipped, but the whole team may read the chat.
func TestMissingRotaReachesTheChatOfSomebodyWhoIsAway(t *testing.T) {
	t.Parallel()
	now := at(t, "2026-11-03 03:00")
	folder := events.Contribution{Node: "a", Absences: []events.Absence{{Person: "ann", From: now, Until: now.AddDate(0, 0, 1)}}}
	folder.Logins.People = []events.Person{{Name: "ann", Steps: []events.PersonStep{{To: "ntfy/ann"}, {To: "slack/ops"}}}}
	for _, address := range []string{"boss@example.com", "ntfy/ann", "slack/ops"} {
		folder.Recipients = append(folder.Recipients, events.Recipient{Address: address, Operator: true})
	}
	got, _ := People(events.Merge([]events.Contribution{folder}), "rota/dbb", now)
	if !slices.Equal(got, []string{"boss@example.com", "slack/ops"}) {
		t.Errorf("%v are notified", got)
	}
}
