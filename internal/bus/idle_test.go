package bus

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func openLone(t *testing.T) (*member, context.Context) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), testrun.Patience())
	t.Cleanup(stop)
	b, err := Open(ctx, Options{Node: "n1", Data: t.TempDir(), ClientListen: "127.0.0.1:0", Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.Close(context.Background()) })
	return b.membership.(*member), ctx
}

// An inbox is used again, and a late answer isn't taken for one to the next question.
func TestInboxSkipsLateAnswers(t *testing.T) {
	t.Parallel()
	m, ctx := openLone(t)
	if _, err := m.nc.Subscribe("twice", func(msg *nats.Msg) { _, _ = msg.Respond(msg.Data), msg.Respond(msg.Data) }); err != nil {
		t.Fatal(err)
	}
	var all inboxes
	used := map[*replyInbox]bool{}
	for _, question := range []string{"a", "b", "c", "d"} {
		in, err := all.ask(m.nc, &nats.Msg{Subject: "twice", Data: []byte(question)})
		if err != nil {
			t.Fatal(err)
		}
		if msg, err := in.next(ctx); err != nil || string(msg.Data) != question {
			t.Fatalf("the answer to %s: %+v, %v", question, msg, err)
		}
		used[in] = true
		all.release(in, question != "c")
	}
	if len(used) != 2 {
		t.Errorf("%d inboxes, want one, and another after it has failed", len(used))
	}
}

// A member sends all of its report unless the question has its sum. The one who asks gets all of it anyway, with the present time.
func TestReportIsRepeatedUntilItChanges(t *testing.T) {
	t.Parallel()
	m, ctx := openLone(t)
	answers, err := m.nc.SubscribeSync(nats.InboxPrefix + ">")
	if err != nil {
		t.Fatal(err)
	}
	ask := func() (r memberReport, whole bool) {
		t.Helper()
		for ctx.Err() == nil {
			all := m.requestReports(ctx, "", 1)
			for {
				msg, err := answers.NextMsgWithContext(ctx)
				if err != nil {
					t.Fatal(err)
				}
				if whole = strings.Contains(string(msg.Data), `"sum"`); whole || strings.Contains(string(msg.Data), `"same"`) {
					break
				}
			}
			if len(all) == 1 {
				return all[0], whole
			}
		}
		t.Fatal("no report")
		return r, whole
	}
	first, _ := ask()
	second, whole := ask()
	for whole { // An answer was late.
		second, whole = ask()
	}
	if second.Name != "n1" || second.ID != first.ID || !second.Now.After(first.Now) {
		t.Errorf("first %+v, then %+v", first, second)
	}
	msg, err := m.nc.RequestWithContext(ctx, events.SubjectMembers, nil)
	if old := (memberReport{}); err != nil || json.Unmarshal(msg.Data, &old) != nil || old.Name != "n1" {
		t.Errorf("the answer to a question without sums: %+v, %v", msg, err)
	}
	m.mu.Lock()
	m.memberList.dropped = []string{"n2"}
	m.mu.Unlock()
	if r, _ := ask(); len(r.Dropped) != 1 {
		t.Errorf("after a change: %+v", r)
	}
	if _, _, ok := (heardReports{}).read([]byte(`{"same":"unknown"}`)); ok {
		t.Error("the repeat of an unknown report is a report")
	}
}

// The streams are checked less often while no member comes or goes, and soon again when one does.
func TestLookDue(t *testing.T) {
	t.Parallel()
	now, links := time.Now(), map[string]uint64{"b": 1}
	for calm, pause := range map[time.Duration]time.Duration{0: scaleAgain, time.Minute: time.Minute, time.Hour: scaleAgainMost} {
		k := maintenance{links: links, linked: now.Add(-calm), looked: now}
		if k.lookDue(links, now.Add(pause)) || !k.lookDue(links, now.Add(pause+1)) {
			t.Errorf("after %v of calm the pause isn't %v", calm, pause)
		}
		if !k.lookDue(map[string]uint64{"b": 2}, now.Add(scaleAgain+1)) {
			t.Errorf("after %v of calm a member has restarted, and no look is due", calm)
		}
	}
}
