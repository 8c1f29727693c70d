package evidence_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/evidence"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A notification waits for its next attempt. An operator reads the reply to the last one, and none that is about another recipient or outage.
func TestReplyToWaitingNotification(t *testing.T) {
	member, operator := memberAndOperator(t)
	ctx, now := within(t), time.Now()
	must(t, member.PutContribution(ctx, events.Contribution{
		Node: "fra", Time: now, Recipients: []events.Recipient{{Address: "ann@example.com"}, {Address: "bob@example.com"}},
		Checks: []events.Definition{{
			Check: www, Plugin: "http", Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Minute), Agree: 2, Edited: now.Add(-time.Hour),
		}},
	}))
	_, err := member.Propose(ctx, outage(events.Opened, "o1", now, now), 0)
	must(t, err)
	for id, to := range map[string]string{"o1": "ann@example.com", "o2": "bob@example.com"} {
		must(t, member.PutWaiting(ctx, events.Waiting{
			For: events.ForTime, Due: now.Add(time.Hour), Tried: now, By: "fra",
			Notice: events.Notice{
				ID: events.NoticeID(id, events.Opened, to), Recipient: to, Created: now, Outage: outage(events.Opened, id, now, now),
				Waited: &events.Waited{Round: 1, Attempts: 1, Since: now, Failure: "451 try later"},
			},
		}))
	}
	later := now.Add(time.Minute)
	e, err := evidence.Gather(ctx, operator, www, later, later, nil)
	must(t, err)
	people := why.Explain(e).People
	if len(people) != 2 || !strings.HasSuffix(people[0].Story, "(451 try later)") || !strings.HasSuffix(people[1].Story, "no result yet") {
		t.Errorf("%+v", people)
	}
	e.Catalog.Recipients = e.Catalog.Recipients[:1]
	e.Recipients = e.Recipients[:1]
	if a := why.Explain(e); !strings.HasSuffix(a.Answer, "(451 try later)") {
		t.Errorf("with one recipient: %s", a.Answer)
	}
}
