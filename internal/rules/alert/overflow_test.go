package alert_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// single lets a source have one open alert.
var single = alert.Limits{Each: alert.Count{Open: 1, Daily: 99}, Sure: alert.Count{Open: 1, Daily: 99}, Flaps: 2}

// overflowing returns an arbiter at which the alert "shown" is open, and an overflow stands for the alert "refused".
func overflowing(t *testing.T) *arbiter {
	t.Helper()
	a := newArbiter(t, single)
	a.commit(fire("shown"))
	a.want(a.commit(fire("refused")), "record opened")
	return a
}

func TestAnOverflowNamesTheLimitsAndTheLastAlert(t *testing.T) {
	t.Parallel()
	o := overflowing(t).last("opened").Outage
	for _, part := range []string{"too many alerts from prom", "1 open ones and 99 new ones", "begin 2 times", "on db1: The disk is full"} {
		if !strings.Contains(o.Alert.Description, part) {
			t.Errorf("%q lacks %q", o.Alert.Description, part)
		}
	}
	a := newArbiter(t, single)
	a.commit(flood("no host", 0, 2, fire)...)
	a.want(a.last("opened").Outage.Host, "alerts")
}

func TestWhenAnOverflowEnds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		reports []alert.Report
		after   time.Duration
		reason  string
	}{
		"all are resolved":    {[]alert.Report{resolve("shown"), resolve("refused")}, 10 * time.Second, "each of them is resolved"},
		"one was never shown": {[]alert.Report{resolve("shown"), acknowledge("refused")}, time.Hour, "1 alert never got through"},
	} {
		t.Run(name, func(t *testing.T) {
			a := overflowing(t)
			a.commit(c.reports...)
			a.wantAfter(c.after-2*alert.Tick, "record removed record")
			if reason := a.last("removed").Outage.Reason; !strings.Contains(reason, c.reason) {
				t.Error(reason)
			}
			a.jump(time.Second) // The next overflow counts from the beginning.
			a.commit(fire("shown"), fire("other"))
			a.want(a.last("opened").Outage.Alert.Title, "At least 1 more alert from prom")
		})
	}
}

func TestAnOverflowLastsWhileThereIsNoRoom(t *testing.T) {
	t.Parallel()
	a := overflowing(t)
	a.commit(resolve("refused"))
	a.jump(2 * time.Hour)
	a.want(a.work(), "")
}

// It hasn't seen what was refused before, so it lets an arbiter that knows go first.
func TestARestartedArbiterEndsAnOverflowAMinuteLater(t *testing.T) {
	t.Parallel()
	before := overflowing(t)
	a := newArbiter(t, single)
	a.now = before.now
	a.seq = before.seq
	a.Stored(*before.last("record").Record, a.seq, a.now)
	a.Logged(before.last("opened").Outage, a.seq, a.now)
	a.wantAfter(time.Hour+time.Minute, "record removed record")
}

func TestAnAlertThatFlapsKeepsItsOverflowOpen(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, single)
	for range 3 {
		a.commit(fire("a"), resolve("a"))
	}
	a.pass(time.Minute)
	a.wantPassing("removed", 0)
	a.jump(time.Hour)
	a.want(a.work(), "record removed record")
}

func TestWhatNotifiesAgainOfAnOverflow(t *testing.T) {
	t.Parallel()
	const again = "record removed opened"
	tenfold := flood("prom", 0, 9, fire)
	for rule, c := range map[string]struct {
		remark  func(*events.Remark)
		reports []alert.Report
		want    string
	}{
		"ten times as many":                  {nil, tenfold, again},
		"not nine times":                     {nil, tenfold[1:], ""},
		"a new one after an acknowledgement": {func(*events.Remark) {}, []alert.Report{fire("new"), fire("refused")}, again},
		"no repetition":                      {func(*events.Remark) {}, []alert.Report{fire("refused")}, ""},
		"not after a reminder":               {func(r *events.Remark) { r.Kind = events.Reminded }, tenfold[:1], ""},
		"not after that of a past outage":    {func(r *events.Remark) { r.Outage = "past" }, tenfold[:1], ""},
		"not after that of a check":          {func(r *events.Remark) { r.Test = "ssh" }, tenfold[:1], ""},
	} {
		a := overflowing(t)
		a.jump(time.Second)
		if c.remark != nil {
			o := a.last("opened").Outage
			r := events.Remark{Outage: o.Outage, Check: o.Check, Kind: events.Acknowledged, Time: a.now}
			c.remark(&r)
			a.Remarked(&r, a.now)
			a.work()
		}
		if got := a.commit(c.reports...); got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}

func TestOnlyTheAcknowledgementOfAnOverflowIsStored(t *testing.T) {
	t.Parallel()
	a := overflowing(t)
	for _, o := range a.Outages() {
		a.Remarked(&events.Remark{Outage: o.Outage, Check: o.Check, Kind: events.Acknowledged, Time: a.now}, a.now)
		a.want(a.work(), map[string]string{"db1": "", "prom": "record"}[o.Host])
	}
}

func forTeam(key string) alert.Report {
	r := fire(key)
	r.Alert.Recipients = []string{"rota/" + key}
	return r
}

func TestAnOverflowBeginsAnewForFurtherRecipientsAfterAMinute(t *testing.T) {
	t.Parallel()
	a := overflowing(t)
	a.take(via("b", forTeam("db")))
	a.jump(time.Minute - alert.Tick - 1)
	a.want(a.work(), "")
	a.jump(1)
	a.want(a.work(), "record removed opened")
}

func TestAnOverflowNamesEachRecipientOnce(t *testing.T) {
	t.Parallel()
	for n, want := range map[int]int{2: 2, events.MaxList + 1: events.MaxList} {
		a, all := newArbiter(t, alert.Limits{}), flood("prom", 0, n, forTeam)
		twin := forTeam("0")
		twin.Key = "twin"
		if got := a.take(append(all, twin)...)[0].Alert.Recipients; len(got) != want {
			t.Errorf("of %d teams, it names %d", n, len(got))
		}
	}
}

func TestWhomAnOverflowNames(t *testing.T) {
	t.Parallel()
	people := []events.Recipient{{Address: "ops", Hosts: []string{"mon"}, Operator: true}, {Address: "dba", Hosts: []string{"db*"}}}
	other := []events.AlertRule{rule("team", "web", "", "rota/web")}
	for name, c := range map[string]struct {
		file events.Inbound
		want string
	}{
		"the operators and the host's people": {events.Inbound{}, "[ops dba]"},
		"nobody if the file has recipients":   {events.Inbound{Recipients: []string{"team"}}, "[]"},
		"nobody if the file wants none":       {events.Inbound{NoRecipients: true}, "[]"},
		"with rules, the file's recipients":   {events.Inbound{Recipients: []string{"team"}, Rules: other}, "[team]"},
		"also if it wants none":               {events.Inbound{NoRecipients: true, Rules: other}, "[]"},
	} {
		a := newArbiter(t, alert.Limits{})
		a.Configure(events.Catalog{Inbound: map[string]events.Inbound{"prom": c.file}, Recipients: people})
		if got := fmt.Sprint(a.take(fire("a"))[0].Alert.Recipients); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAnOverflowOfAFastClockBeginsAgain(t *testing.T) {
	t.Parallel()
	a := overflowing(t)
	a.commit(resolve("shown"), resolve("refused"))
	a.jump(time.Minute)
	a.want(a.work(), "record removed record")
	a.jump(-time.Hour)
	a.commit(fire("other"))
	a.want(a.commit(fire("refused")), "record opened")
}

func TestARestartedArbiterKeepsTheRecipientsOfAnOverflow(t *testing.T) {
	t.Parallel()
	before, a := newArbiter(t, alert.Limits{}), newArbiter(t, alert.Limits{})
	a.Stored(before.take(forTeam("db"))[0], 1, a.now)
	a.jump(time.Second)
	r := a.take(via("b", forTeam("web")))[0]
	a.want(fmt.Sprint(r.Alert.Recipients, " at ", r.Marks[1].Node), "[rota/web rota/db] at b")
}
