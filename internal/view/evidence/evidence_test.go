package evidence_test

import (
	"context"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/view/evidence"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var www = events.Check{Host: "www.example.com", Test: "http"}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func within(t testing.TB) context.Context {
	ctx, stop := context.WithTimeout(t.Context(), testrun.Patience())
	t.Cleanup(stop)
	return ctx
}

// memberAndOperator starts a single member with a key, and connects as an operator, who may only ask.
func memberAndOperator(t *testing.T) (member, operator *bus.Bus) {
	t.Helper()
	ring := bustest.NewRing(t)
	source := func() *key.Ring { return ring }
	var refused atomic.Bool
	log := zerolog.New(io.Discard).Hook(zerolog.HookFunc(func(_ *zerolog.Event, _ zerolog.Level, msg string) {
		refused.Store(refused.Load() || strings.Contains(msg, "Violation"))
	}))
	t.Cleanup(func() {
		if refused.Load() {
			t.Error("the member has refused something that the operator wanted to know")
		}
	})
	open := func(o bus.Options) *bus.Bus {
		o.Key = source
		b, err := bus.Open(within(t), o)
		must(t, err)
		t.Cleanup(func() { _ = b.Close(context.Background()) })
		return b
	}
	member = open(bus.Options{Node: "fra", Log: log, Data: t.TempDir(), ClientListen: "127.0.0.1:0"})
	must(t, member.Ready(within(t)))
	return member, open(bus.Options{URL: member.ClientURL(), Node: "ann", Kind: events.CredentialOperator})
}

func votes(at time.Time) []events.NodeVote {
	var all []events.NodeVote
	for _, n := range []string{"fra", "nyc"} {
		all = append(all, events.NodeVote{Node: n, Site: n, Vote: events.Down, Status: events.Fail, Output: "FAIL refused", Time: at, Result: n})
	}
	return all
}

func outage(e events.Event, id string, opened, at time.Time) events.Outage {
	o := events.Outage{
		ID: events.EventID(id, e), Outage: id, Event: e, Check: www, Time: at, Opened: opened, Agree: 2, Able: 3, Votes: votes(at), Round: "r-" + id, By: "fra",
	}
	if e == events.Closed {
		o.Votes = []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Up, Status: events.OK, Time: at}}
	}
	return o
}

// An operator can read all evidence for an answer, and it contains nothing about other checks.
func TestGather(t *testing.T) {
	member, operator := memberAndOperator(t)
	ctx, now := within(t), time.Now()
	must(t, member.PutContribution(ctx, events.Contribution{
		Node: "fra", Time: now, Recipients: []events.Recipient{{Address: "ops@example.com"}},
		Checks: []events.Definition{{
			Check: www, Plugin: "http", Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Minute), Agree: 2, Edited: now.Add(-time.Hour),
		}},
		Hosts: []events.HostFile{{Host: www.Host, Windows: []events.Window{{From: now.Add(time.Hour), Until: now.Add(2 * time.Hour)}}}},
	}))
	other := events.Check{Host: "example.com", Test: "http"}
	for _, c := range []events.Check{other, www} {
		must(t, member.Publish(&events.Result{ID: "x", Node: "sgp", Site: "sgp", Check: c, Status: events.OK, Started: now}))
		must(t, member.PutRound(ctx, events.Round{
			ID: "r-o1", Check: c, Verdict: events.DeclaredDown, Started: now, Ended: now, Agree: 2, Able: 3, Votes: votes(now), Outage: "o1", By: "fra", Tape: "long",
		}))
		o := outage(events.Opened, "o1", now, now)
		o.Check = c
		_, err := member.Propose(ctx, o, 0)
		must(t, err)
	}
	must(t, member.PutRemark(ctx, events.Remark{
		ID: events.RemarkID("o1", events.Acknowledged, 1), Outage: "o1", Check: www, Kind: events.Acknowledged, Step: 1, Time: now, By: "ann",
	}))
	for id, pattern := range map[string]string{"s1": "www.*", "s2": "mail.*"} {
		must(t, member.PutSilence(ctx, events.Silence{ID: id, Pattern: pattern, From: now.Add(time.Minute), Until: now.Add(time.Hour), By: "ann"}))
	}
	for _, id := range []string{"o1", "o2"} {
		must(t, member.PutDelivery(ctx, events.Delivery{
			Notice: "n" + id, Outcome: events.Sent, Outage: id, Event: events.Opened, Check: www, Recipient: "ops@example.com", Time: now, Attempts: 1, By: "fra",
		}))
	}
	must(t, member.PutNotice(ctx, events.Notice{
		ID: events.NoticeID("o1", events.Opened, "b@example.com"), Recipient: "b@example.com", Created: now, Outage: outage(events.Opened, "o1", now, now),
	}))

	var e why.Evidence
	for end := now.Add(testrun.Patience()); len(e.Results) == 0 && time.Now().Before(end); { // results are stored a moment after they are published
		var err error
		at := time.Now()
		e, err = evidence.Gather(ctx, operator, www, at, at, nil)
		must(t, err)
	}
	if len(e.Unread) > 0 || len(e.Results) != 1 || e.OldestResult.IsZero() || len(e.Rounds) != 1 || len(e.Outages) != 1 || len(e.Remarks) != 1 ||
		len(e.Silences) != 1 || len(e.Deliveries) != 1 || e.Waiting != 1 || len(e.Windows) != 1 || !slices.Equal(e.Recipients, []string{"ops@example.com"}) {
		t.Errorf("gathered %+v", e)
	}
	if e.Rounds[0].Tape != "" {
		t.Error("the tape is for replays")
	}
	if a := why.Explain(e); !a.Notified || !strings.HasPrefix(a.Answer, "notified ops@example.com at ") {
		t.Errorf("%+v", a)
	}
	at := time.Now()
	e, err := evidence.Gather(ctx, operator, events.Check{Host: "www.example.com", Test: "htp"}, at, at, nil)
	must(t, err)
	if a := why.Explain(e); a.Answer != "not checked: no such check is configured; did you mean www.example.com/http?" {
		t.Error(a.Answer)
	}
}

// An operator may not ask what Bus.Majority asks. She can still learn that there is a majority, and so whether an outage waits.
func TestOperatorFindsTheMajority(t *testing.T) {
	_, operator := memberAndOperator(t)
	must(t, store.LeaderAnswers(within(t), operator))
}

// An outage that was open at the time in question is found however long ago it began, with its end.
func TestGatherLongOutage(t *testing.T) {
	member, operator := memberAndOperator(t)
	ctx, began := within(t), time.Now()
	seq, err := member.Propose(ctx, outage(events.Opened, "o1", began, began), 0)
	must(t, err)
	must(t, member.PutNotice(ctx, events.Notice{ // so that time passes by the log's clock as well
		ID: events.NoticeID("o1", events.Opened, "b@example.com"), Recipient: "b@example.com", Created: began, Outage: outage(events.Opened, "o1", began, began),
	}))
	between := time.Now()

	find := func(at time.Time, want ...events.Event) {
		t.Helper()
		e, err := evidence.Gather(ctx, operator, www, at, at, nil)
		must(t, err)
		var got []events.Event
		for _, o := range e.Outages {
			got = append(got, o.Event)
		}
		if !slices.Equal(got, want) || len(e.Unread) > 0 {
			t.Errorf("found %v, want %v; unread: %v", got, want, e.Unread)
		}
	}
	find(began.Add(30*24*time.Hour), events.Opened) // still open
	_, err = member.Propose(ctx, outage(events.Closed, "o1", began, time.Now()), seq)
	must(t, err)
	find(between.Add(why.Around), events.Opened, events.Closed) // it began too long ago to be read with the rest
	find(began.Add(30 * 24 * time.Hour))                        // ended long ago
}

// If there is no other data about an hour, the history shows whether any node ran the check.
func TestGatherIdle(t *testing.T) {
	member, operator := memberAndOperator(t)
	ctx, hour := within(t), time.Now().UTC().Truncate(time.Hour).Add(-3*time.Hour)
	must(t, member.PutSummaries(ctx, events.Summaries{
		Period: events.Hour, Part: events.SummaryPart(www), From: hour, Checks: []events.Summary{{Check: www, Period: events.Hour, From: hour, Up: events.Millis(time.Minute)}},
	}))
	for at, want := range map[time.Time]bool{hour.Add(-time.Minute): true, hour: false, hour.Add(59 * time.Minute): false, hour.Add(time.Hour): true} {
		e, err := evidence.Gather(ctx, operator, www, at, time.Now(), nil)
		must(t, err)
		if e.Idle != want || len(e.Unread) > 0 {
			t.Errorf("at %v: no node ran the check: %t, want %t; unread: %v", at, e.Idle, want, e.Unread)
		}
	}
}

// Without a bus there is an error. If only some sources can't be read, the evidence names them.
func TestGatherWithoutBus(t *testing.T) {
	member, operator := memberAndOperator(t)
	must(t, member.Close(within(t)))
	ctx, stop := context.WithTimeout(t.Context(), time.Second)
	defer stop()
	if _, err := evidence.Gather(ctx, operator, www, time.Now(), time.Now(), nil); err == nil {
		t.Error("no error")
	}
}

// A clock was a month ahead. The outage from then is explained while it is open, and hides no later one.
func TestGatherAfterAFastClock(t *testing.T) {
	member, operator := memberAndOperator(t)
	ctx, now := within(t), time.Now()
	must(t, member.PutContribution(ctx, events.Contribution{
		Node: "fra", Time: now, Recipients: []events.Recipient{{Address: "ops@example.com"}},
		Checks: []events.Definition{{
			Check: www, Plugin: "http", Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Minute), Agree: 2, Edited: now.Add(-time.Hour),
		}},
	}))
	var last uint64
	commit := func(e events.Event, id string, at time.Time) {
		var err error
		last, err = member.Propose(ctx, outage(e, id, at, at), last)
		must(t, err)
	}
	notify := func(id, to string, at time.Time) {
		must(t, member.PutDelivery(ctx, events.Delivery{
			Notice: "n" + id, Outcome: events.Sent, Outage: id, Event: events.Opened, Check: www, Recipient: to, Time: at, Attempts: 1, By: "fra",
		}))
	}
	wantNotified := func(who string) {
		t.Helper()
		at := time.Now()
		e, err := evidence.Gather(ctx, operator, www, at, at, nil)
		must(t, err)
		if a := why.Explain(e); !strings.HasPrefix(a.Answer, "notified "+who+" at ") {
			t.Errorf("%s; want that %s was notified", a.Answer, who)
		}
	}
	fast := now.AddDate(0, 1, 0)
	commit(events.Opened, "o1", fast)
	notify("o1", "ann@example.com", fast)
	wantNotified("ann@example.com")
	commit(events.Closed, "o1", fast)
	commit(events.Opened, "o2", now)
	notify("o2", "ops@example.com", now)
	wantNotified("ops@example.com")
}
