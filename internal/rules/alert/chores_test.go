package alert_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnAlertExpiresOnTime(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		meanwhile func(a *arbiter)
		after     time.Duration
	}{
		"nothing happens":                {func(*arbiter) {}, 30 * time.Second},
		"its node is still there":        {func(a *arbiter) { a.Peer("b", true, a.now) }, 30 * time.Second},
		"its node goes":                  {func(a *arbiter) { a.Peer("b", false, a.now) }, time.Minute},
		"the arbiter pauses":             {func(a *arbiter) { a.jump(10 * time.Second) }, 20 * time.Second},
		"the arbiter stands still":       {func(a *arbiter) { a.jump(10*time.Second + 1) }, time.Minute},
		"the arbiter's clock falls back": {func(a *arbiter) { a.Peer("b", false, a.now); a.jump(-time.Hour) }, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArbiter(t, small)
			a.take(via("b", expiring("a", time.Minute)))
			a.pass(30 * time.Second)
			a.work()
			c.meanwhile(a)
			a.wantAfter(c.after, "record removed record")
		})
	}
}

// One arbiter lets an alert expire, while another one stores a repetition.
func TestAStoredRepetitionPreventsTheExpiry(t *testing.T) {
	t.Parallel()
	r := expiring("a", time.Minute)
	a, other := newArbiter(t, small), newArbiter(t, small)
	a.commit(r)
	other.commit(r)
	other.pass(59 * time.Second)
	repeated := other.take(r)[0]
	a.pass(time.Minute)
	job := a.next("record")
	a.Lost(alert.Job{ID: job.ID, Record: &repeated, Last: 50}, a.now)
	a.pass(30 * time.Second)
	a.want(a.work(), "")
}

func TestNothingExpiresWithoutAMajority(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.commit(expiring("a", time.Minute))
	a.Tick(false, a.now.Add(time.Hour))
	a.next("nothing")
}

func TestOnlyTheAlertsOfARemovedFileEnd(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	manual := fire("m")
	manual.Alert.Manual = true
	a.commit(fire("a"), manual)
	a.pass(2 * alert.RemovedAfter) // The configuration isn't known yet.
	a.Configure(events.Catalog{})
	a.jump(0)
	a.wantAfter(alert.RemovedAfter, "record removed record")
	if job := a.done[len(a.done)-3]; job.Lacks != "prom" {
		t.Errorf("the end doesn't depend on the stored configuration: %+v", job)
	}
}

func TestAnAlertBeginsAgainAnHourAfterAnOlderNodeEndedIt(t *testing.T) {
	t.Parallel()
	for _, report := range []func(string) alert.Report{fire, warn} {
		a := newArbiter(t, small)
		jobs := a.commit(report("a"))
		a.pass(time.Minute)
		a.seq++
		check := alert.CheckOf(report("a"))
		if report("a").Warning {
			a.Found(&events.Finding{Check: check, Ended: a.now}, a.seq, a.now)
		} else {
			a.Logged(&events.Outage{Check: check, Event: events.Removed, Time: a.now}, a.seq, a.now)
		}
		a.wantAfter(time.Hour, jobs)
		if m := a.last("record").Record.Marks[1]; m.Action != alert.Fire || !m.At.Equal(a.now) {
			t.Errorf("it has begun with %+v", m)
		}
	}
}

func TestWhatWaitsForHalfAMinuteIsAnnouncedEveryFiveSeconds(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	closing := alert.Report{Action: alert.Close, Check: alert.CheckOf(fire("closed"))}
	a.take(fire("a"), warn("w"), fire("closed"), closing)
	since := a.now
	for i, step := range []time.Duration{events.UncommittedAfter - 1, 1, 5*time.Second - 1, 1} {
		if got := a.jump(step); len(got) != i%2 || len(got) > 0 && got[0].Outage.Event != events.Opened {
			t.Errorf("step %d: %+v", i, got)
		}
	}
	a.take(fire("a"), fire("new"))
	if got, want := a.Summary(a.now), (alert.Summary{Known: 4, Open: 3, Waiting: 4, Late: 3, Since: since}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	a.work()
	a.take(resolve("a"))
	if s := a.Summary(a.now); s.Late > 0 {
		t.Errorf("a new event is late: %+v", s)
	}
}

func TestAnOutageWithoutItsRecordStillEndsWithItsFile(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	opened, _ := eventsOf(t, "a")
	a.seq++
	a.Logged(opened, a.seq, a.now)
	a.Configure(events.Catalog{})
	a.jump(0)
	a.wantAfter(alert.RemovedAfter, "record removed record")
}

func TestAnAlertIsRememberedForADay(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.commit(member("open", fire), member("over", fire), member("over", resolve))
	q := alert.Question{Groups: []string{groupG}, Members: true}
	a.jump(alert.Memory)
	a.want(membersIn(a.Answer(q)), "open over")
	a.jump(1)
	a.want(membersIn(a.Answer(q)), "open")
}

func TestAnOverflowDoesNotExpireWithTheAlertsOfItsFile(t *testing.T) {
	t.Parallel()
	a := overflowing(t)
	a.Configure(events.Catalog{Inbound: map[string]events.Inbound{"prom": {Expire: events.Millis(time.Minute)}}})
	a.pass(2 * time.Minute)
	a.wantPassing("removed", 1)
}

func TestAFileThatComesBackIsMissingAnewNextTime(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.commit(fire("a"))
	for _, files := range []map[string]events.Inbound{nil, {"prom": {}}, nil} {
		a.Configure(events.Catalog{Inbound: files})
		a.jump(10 * time.Second)
	}
	a.wantAfter(alert.RemovedAfter, "record removed record")
}

func TestASendersTestEndsWhateverItsFileSays(t *testing.T) {
	t.Parallel()
	for _, file := range []events.Inbound{{}, {Forever: true}, {Expire: events.Millis(time.Hour)}} {
		a := newArbiter(t, small)
		a.Configure(events.Catalog{Inbound: map[string]events.Inbound{"prom": file}})
		r := expiring("a", time.Minute)
		r.Test = true
		a.commit(r)
		a.wantAfter(time.Minute, "record removed record")
		a.want(a.last("removed").Outage.Reason, "it was only a test")
		if !alert.IsTest(a.last("removed").Outage.Alert) {
			t.Error("the end is not marked as that of a test")
		}
	}
}
