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

func TestAnAlertGoesOnAfterAnotherArbiterWasFaster(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	opened, _ := eventsOf(t, "a")
	a.seq = 2
	a.Stored(a.take(fire("a"))[0], 1, a.now)
	a.Logged(opened, 2, a.now)
	a.next("nothing")
	a.want(a.commit(resolve("a")), "record closed record")
}

func TestAnExpiryThatFailsIsDecidedAnew(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.commit(expiring("a", time.Minute))
	a.pass(time.Minute)
	a.Failed(a.next("record"), a.now)
	a.jump(time.Second)
	a.next("nothing")
	a.jump(time.Second)
	a.want(a.work(), "record removed record")
	a.want(a.last("removed").Outage.Reason, "expired: prom has not repeated it for 1 min")
}

func TestAStoredRecordDoesNotReplaceUnsavedReports(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.jump(time.Second)
	a.take(resolve("a"))
	a.seq++
	a.Stored(newArbiter(t, small).take(fire("a"))[0], a.seq, a.now)
	a.want(a.work(), "record opened closed record")
}

func TestTheLostRecordOfAnOpenAlertIsStoredAgain(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.commit(expiring("a", time.Minute))
	a.pass(time.Minute)
	id := a.next("record").ID
	a.Lost(alert.Job{ID: id, Record: &alert.Record{ID: id}}, a.now)
	if r := a.next("record").Record; len(r.Marks) != 1 {
		t.Errorf("%+v", r)
	}
}

// The record that an arbiter has read may lack the firing of which a warning is only a repetition.
func TestOnlyTheNewestRecordLowersAnOutage(t *testing.T) {
	t.Parallel()
	opened, _ := eventsOf(t, "a")
	for _, c := range []struct {
		format int
		report alert.Report
		want   string
	}{
		{6, warn("a"), "record removed warning record"},
		{5, warn("a"), "removed warning record"},
		{6, resolve("a"), "closed record"},
	} {
		a, other := newArbiter(t, small), newArbiter(t, small)
		other.jump(time.Second)
		a.seq = 2
		a.Logged(opened, 1, a.now)
		stored := other.take(c.report)[0]
		if c.format < 6 {
			stored.Marks[0].Format = 0
		}
		a.Stored(stored, 2, a.now)
		a.wantAfter(3*time.Second, c.want)
	}
}

func TestAWriteProvesNothingAboutAnEventThatComesMeanwhile(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, small)
	a.take(fire("a"))
	job := a.next("record")
	_, closed := eventsOf(t, "a")
	closed.Time = a.now.Add(1)
	a.seq++
	a.Logged(closed, a.seq, a.now)
	a.finish(job)
	a.want(a.work(), "record opened")
}

func TestAWriteProvesNothingAfterAPause(t *testing.T) {
	t.Parallel()
	a, other := newArbiter(t, small), newArbiter(t, small)
	a.commit(resolve("a"))
	other.jump(time.Second)
	a.seq++
	a.Stored(other.take(fire("a"))[0], a.seq, a.now)
	a.jump(2 * time.Second)
	a.want(a.commit(fire("a")), "record opened")
}
