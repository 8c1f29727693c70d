package alert_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func acknowledge(key string) alert.Report {
	return alert.Report{Sender: "prom", Key: key, Action: alert.Acknowledge}
}

func expiring(key string, after time.Duration) alert.Report {
	r := fire(key)
	r.Expire = after
	return r
}

// The record is stored before each event, and again when it has to remember an end or an acknowledgement.
func TestTheJobsOfAnAlert(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.want(a.commit(warn("a")), "record warning")
	a.want(a.commit(fire("a")), "record opened calmed record")
	a.want(a.commit(acknowledge("a")), "record remark record")
	a.want(a.commit(resolve("a")), "record closed record")
	if r := a.last("record").Record; !r.Over() || a.Summary(a.now).Waiting > 0 {
		t.Errorf("%+v, %+v", r, a.Summary(a.now))
	}
	a.want(a.commit(resolve("never fired")), "record")
}

func TestTheArbiterOfTheReceivingNodeGoesFirst(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.take(via("b", fire("a")))
	a.wantAfter(3*time.Second, "record opened")
	a.Peer("b", false, a.now)
	a.want(a.commit(via("b", fire("b"))), "record opened")
}

func TestARepetitionWaitsInTheJournal(t *testing.T) {
	t.Parallel()
	for expire, wait := range map[time.Duration]time.Duration{0: time.Minute, time.Hour: time.Minute, 40 * time.Second: 20*time.Second - alert.Tick} {
		a := newArbiter(t, small)
		a.commit(expiring("a", expire))
		a.take(expiring("a", expire))
		a.wantAfter(wait, "record") // at most half of the time after which it expires
	}
}

func TestAnIntakeCanHurryARepetition(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.commit(fire("a"))
	a.Take([]alert.Report{a.received(fire("a"))}, true, a.now)
	a.want(a.work(), "record")
}

func TestALateFiringIsStoredAtOnceAndFiresAfterItsWait(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	r := fire("a")
	r.Starts = start
	a.commit(r, resolve("a"))
	late := a.received(r)
	a.pass(time.Second) // The wait begins when the arbiter hears of it.
	a.Take([]alert.Report{late}, false, a.now)
	a.want(a.work(), "record")
	a.wantAfter(time.Minute, "record opened")
}

func TestRepetitionsDoNotKeepAnEventWaiting(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.take(fire("a"))
	job := a.next("record")
	a.take(fire("a"))
	a.next("nothing") // An alert has one job at a time.
	a.finish(job)
	a.next("opened")
}

func TestSourcesWithEquallyManyJobsGoByName(t *testing.T) {
	t.Parallel()
	for range 10 { // The sources are in a map.
		a := newArbiter(t, small)
		a.take(slices.Concat(flood("c", 0, 1, fire), flood("a", 0, 2, fire), flood("b", 1, 2, warn), flood("b", 0, 1, fire))...)
		var order []string
		for range 5 {
			r := a.next("record").Record
			if r.Marks[0].Warning {
				r.Sender += "?"
			}
			order = append(order, r.Sender)
		}
		a.want(strings.Join(order, " "), "b b? c a a")
	}
}

func TestAFailedWriteIsTriedAgainEverMoreSlowly(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.take(fire("a"))
	job := a.next("record")
	for _, pause := range []time.Duration{time.Second, 2 * time.Second, 4 * time.Second, 4 * time.Second} {
		a.Failed(job, a.now)
		a.pass(pause - 1)
		a.next("nothing")
		a.pass(1)
		job = a.next("record")
	}
	a.finish(job)
	a.Failed(a.next("opened"), a.now)
	a.wantAfter(time.Second, "opened")
}

func TestAfterFourLostWritesTheOthersGoFirst(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.take(fire("a"))
	for range 4 {
		job := a.next("record")
		job.Record = &alert.Record{ID: job.ID}
		a.Lost(job, a.now)
	}
	a.wantAfter(3*time.Second, "record opened")
}

// The bus may have less than an arbiter knows.
func TestAfterALostWriteTheLeaderIsRight(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.commit(fire("a"), resolve("a"))
	a.take(fire("a"))
	job := a.next("record")
	a.Lost(alert.Job{ID: job.ID, Record: &alert.Record{ID: job.ID}}, a.now)
	record := a.next("record")
	a.finish(record)
	a.Lost(alert.Job{ID: job.ID, Outage: &events.Outage{Check: a.next("opened").Outage.Check}}, a.now)
	if event := a.next("opened"); record.Last != 0 || event.Last != 0 {
		t.Errorf("it expects the sequences %d and %d", record.Last, event.Last)
	}
}

func TestTheReplyToAWriteUndoesNothingNewer(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	opened, closed := eventsOf(t, "a")
	a.take(fire("a"))
	job := a.next("record")
	a.Stored(*job.Record, 50, a.now)
	a.finish(job)
	job = a.next("opened")
	a.Logged(closed, 51, a.now)
	a.finish(job)
	a.Logged(opened, 51, a.now)
	a.Stored(alert.Record{ID: job.ID}, 50, a.now)
	if job = a.next("record"); job.Last != 50 || len(job.Record.Marks) != 1 || len(a.Outages()) > 0 {
		t.Errorf("it writes %+v after %d, and has the outages %v", job.Record, job.Last, a.Outages())
	}
}

func TestTheJournalKeepsWhatTheBusLacks(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	first := a.received(fire("a"))
	isStored := func(r alert.Report, want bool) {
		t.Helper()
		if a.IsStored(&r) != want {
			t.Errorf("the report of %s at %v: stored is %t", r.Node, r.Received, !want)
		}
	}
	isStored(first, true) // It has changed nothing.
	journal := a.Take([]alert.Report{first}, false, a.now)
	isStored(first, false)
	if len(journal) != 1 || len(a.Unsaved()) != 1 {
		t.Fatalf("journal %+v, unsaved %+v", journal, a.Unsaved())
	}
	a.finish(a.next("record"))
	if again := a.Take([]alert.Report{first}, false, a.now); len(again)+len(a.Unsaved()) > 0 {
		t.Errorf("journal %+v, unsaved %+v", again, a.Unsaved())
	}
	second := a.received(fire("a"))
	isStored(second, true)
	a.Take([]alert.Report{second}, false, a.now)
	isStored(first, true)
	isStored(via("b", first), false)
	isStored(second, false)

	restarted := newArbiter(t, small)
	restarted.Recall(journal[0], restarted.now)
	restarted.want(restarted.work(), "record opened")
}

func TestAnArbiterCarriesOutWhatAnotherHasOnlyStored(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.Stored(newArbiter(t, small).take(fire("a"))[0], 1, a.now)
	a.wantAfter(3*time.Second, "opened")
}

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
	}
}

func TestWhatWaitsForHalfAMinuteIsAnnouncedEveryFiveSeconds(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	closing := alert.Report{Action: alert.Close, Check: alert.CheckOf(fire("closed"))}
	a.take(fire("a"), warn("w"), fire("closed"), closing)
	since := a.now
	for i, step := range []time.Duration{events.UncommittedAfter - 1, 1, 5*time.Second - 1, 1} {
		if got := a.jump(step); len(got) != i%2 {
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

func TestOutagesAreSorted(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.commit(append(flood("prom", 0, 9, fire), resolve("0"), warn("w"))...)
	all := a.Outages()
	if len(all) != 8 || !slices.IsSortedFunc(all, func(x, y *events.Outage) int { return x.Check.Compare(y.Check) }) {
		t.Errorf("%+v", all)
	}
}

func TestWhichEventsABookLearns(t *testing.T) {
	t.Parallel()
	opened, closed := eventsOf(t, "a")
	configured, other := *opened, *opened
	configured.Alert = nil
	other.Check = events.Check{Host: "db1", Test: "ssh"}
	for name, c := range map[string]struct {
		event *events.Outage
		age   time.Duration
		known int
	}{
		"an old outage that is open":    {opened, year, 1},
		"an end within a day":           {closed, alert.Memory, 1},
		"an older end":                  {closed, alert.Memory + 1, 0},
		"a check with an alert's name":  {&configured, 0, 0},
		"a check with an ordinary name": {&other, 0, 0},
	} {
		a := newArbiter(t, small)
		a.Logged(c.event, 1, c.event.Time.Add(c.age))
		if got := a.Summary(a.now).Known; got != c.known {
			t.Errorf("%s: %d alerts are known", name, got)
		}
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
