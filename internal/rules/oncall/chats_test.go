package oncall

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhichFailingChannelsSpareTheHeartbeat(t *testing.T) {
	t.Parallel()
	const ann = "ann@example.com"
	for name, c := range map[string]struct {
		fails, operator string
		notified        bool
		atFirst, later  bool
	}{
		"an operator is notified":    {"slack/log", ann, true, true, true},
		"that notification is lost":  {"slack/log", ann, false, true, false},
		"there is no operator":       {fails: "slack/log"},
		"the chat is the operator":   {fails: "slack/log", operator: "slack/log"},
		"a program is the operator":  {fails: "slack/log", operator: "webhook/log"},
		"the chat is a step":         {"telegram/bob", ann, true, false, false},
		"the chat has a turn":        {"telegram/eve", ann, true, false, false},
		"a push service fails":       {"ntfy/ops", ann, true, false, false},
		"an incident manager fails":  {"pagerduty/ops", ann, true, false, false},
		"a webhook fails":            {"webhook/log", ann, true, false, false},
		"people's own channel fails": {"horn/hall", ann, true, false, false},
	} {
		files := events.Contribution{Node: "a", Recipients: []events.Recipient{{Address: "rota/db"}}}
		files.Logins.People = []events.Person{{Name: "bob", Steps: []events.PersonStep{{To: "telegram/bob"}}}}
		files.Rotas = []events.Rota{{Name: "db", Turns: []events.Turn{{People: []string{"telegram/eve"}}}}}
		if c.operator != "" {
			files.Recipients = append(files.Recipients, events.Recipient{Address: c.operator, Operator: true})
		}
		chats := FailingChats{}
		spared := func(at time.Time) bool {
			found := map[string]events.Problem{c.fails: {Recipient: c.fails, Urgent: true}}
			chats.SpareHeartbeat(found, events.Merge([]events.Contribution{files}), func(string) bool { return c.notified }, at)
			return problem.Code(found[c.fails].Code).Row().SparesHeartbeat
		}
		now := time.Now()
		if atFirst, later := spared(now), spared(now.Add(operatorsHearWithin)); atFirst != c.atFirst || later != c.later {
			t.Errorf("%s: the heartbeat goes on at first: %t, and later: %t", name, atFirst, later)
		}
		chats.SpareHeartbeat(nil, events.Catalog{}, nil, now)
		if len(chats) > 0 {
			t.Errorf("%s: a chat that works again is remembered", name)
		}
	}
}
