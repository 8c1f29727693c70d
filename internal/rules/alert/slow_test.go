package alert_test

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// slowly lets seconds pass, in each of which the bus answers one job. A job that fails takes no time. It returns what is announced.
func (a *arbiter) slowly(seconds int, fails func(alert.Job) bool) (announced []events.Uncommitted) {
	for range seconds {
		job, ok := a.Next(a.now)
		for ; ok && fails(job); job, ok = a.Next(a.now) {
			a.Failed(job, a.now)
		}
		if ok {
			a.finish(job)
		}
		announced = append(announced, a.jump(time.Second)...)
	}
	return announced
}

func never(alert.Job) bool { return false }

func backlog(t *testing.T) *arbiter {
	t.Helper()
	a := newArbiter(t, alert.DefaultLimits)
	a.take(flood("prom", 0, 200, fire)...)
	return a
}

func TestABacklogIsOnlySlow(t *testing.T) {
	t.Parallel()
	a := backlog(t)
	began := a.now
	if announced, s := a.slowly(300, never), a.Summary(a.now); len(announced) > 0 || s.Late > 0 || s.Waiting == 0 {
		t.Errorf("%d were announced; %+v", len(announced), s)
	}
	if since := a.WaitingSince(); !since.Equal(began) {
		t.Errorf("waiting since %v, want %v", since, began)
	}
	a.slowly(100, never)
	if since := a.WaitingSince(); !since.IsZero() || len(a.done) != 400 {
		t.Errorf("after %d writes, waiting since %v", len(a.done), since)
	}
}

func TestAnAnswerToAnyWriteShowsThatTheBusStores(t *testing.T) {
	t.Parallel()
	a := backlog(t)
	var records []alert.Job
	for range 3 {
		records = append(records, a.next("record"))
	}
	for _, job := range records {
		if announced := a.jump(events.UncommittedAfter - time.Second); len(announced) > 0 {
			t.Fatalf("%d were announced", len(announced))
		}
		a.finish(job)
	}
}

func TestTheFirstEventOfABacklogWaitsForNoOtherRecord(t *testing.T) {
	t.Parallel()
	a := backlog(t)
	a.finish(a.next("record"))
	a.next("opened")
}

func TestAllAreLateWhenNothingIsStored(t *testing.T) {
	t.Parallel()
	a := backlog(t)
	a.slowly(100, never)
	if announced := a.jump(events.UncommittedAfter - 2*time.Second); len(announced) > 0 {
		t.Fatalf("%d were announced during what may be an election", len(announced))
	}
	if announced, s := a.jump(time.Second), a.Summary(a.now); len(announced) != 150 || s.Late != 150 {
		t.Errorf("%d were announced; %+v", len(announced), s)
	}
}

func TestAllAreLateWhenOnlyRecordsAreStored(t *testing.T) {
	t.Parallel()
	a := backlog(t)
	isEvent := func(job alert.Job) bool { return job.Outage != nil }
	if announced := a.slowly(30, isEvent); len(announced) > 0 {
		t.Fatal("announced during what may be an election")
	}
	if announced := a.slowly(3, isEvent); len(announced) != 200 {
		t.Errorf("%d were announced", len(announced))
	}
	if a.slowly(2, never); a.Summary(a.now).Late > 0 {
		t.Errorf("the log stores again: %+v", a.Summary(a.now))
	}
}

func TestAnAlertWhoseWriteKeepsFailingIsLate(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, alert.DefaultLimits)
	bad := fire("bad")
	pass := func(from, to int) (announced []events.Uncommitted) {
		for i := from; i < to; i++ {
			a.take(bad, fire(strconv.Itoa(i))) // Its record is stored again and again, and so are the events of others.
			for job, ok := a.Next(a.now); ok; job, ok = a.Next(a.now) {
				if job.Outage != nil && job.ID == bad.ID() {
					a.Failed(job, a.now)
				} else {
					a.finish(job)
				}
			}
			announced = append(announced, a.jump(time.Second)...)
		}
		return announced
	}
	if announced := pass(0, 30); len(announced) > 0 {
		t.Fatal("announced during what may be an election")
	}
	if announced, s := pass(30, 40), a.Summary(a.now); len(announced) == 0 || s.Late != 1 {
		t.Errorf("%d were announced; %+v", len(announced), s)
	}
}

func TestOnlyTheAlertThatKeepsFailingIsLate(t *testing.T) {
	t.Parallel()
	a := backlog(t)
	first, once := a.next("record"), a.next("record")
	a.Failed(first, a.now)
	a.Failed(once, a.now)
	a.slowly(200, never)
	a.take(flood("prom", 200, 400, fire)...) // So the bus goes on storing.
	announced := a.slowly(400, func(job alert.Job) bool { return job.ID == first.ID })
	isOther := func(u events.Uncommitted) bool { return u.Outage.AlertID() != first.ID }
	if len(announced) == 0 || slices.ContainsFunc(announced, isOther) {
		t.Errorf("announced: %+v", announced)
	}
}

// follower returns an arbiter whose peer has received 100 alerts, and the events that the peer will commit.
func follower(t *testing.T) (*arbiter, []*events.Outage) {
	t.Helper()
	a, peer := newArbiter(t, alert.DefaultLimits), newArbiter(t, alert.DefaultLimits)
	for _, r := range flood("prom", 0, 100, fire) {
		a.take(via("b", r))
		peer.take(r)
	}
	peer.slowly(200, never)
	return a, peer.Outages()
}

func TestOthersLeaveABacklogToTheArbiterThatWorksThroughIt(t *testing.T) {
	t.Parallel()
	a, opened := follower(t)
	for _, o := range opened[:50] {
		announced := a.jump(2 * time.Second)
		a.seq++
		a.Logged(o, a.seq, a.now)
		a.Stored(a.recordOf(o), a.seq, a.now)
		if jobs := a.work(); jobs != "" || len(announced) > 0 {
			t.Fatalf("after %v: wrote %q, and announced %d", a.now.Sub(start), jobs, len(announced))
		}
	}
	a.jump(10 * time.Second) // The peer has stopped.
	a.wantPassing("opened", alert.PerSecond)
}

// recordOf returns the record of an outage's alert, which isn't stored yet.
func (a *arbiter) recordOf(o *events.Outage) alert.Record {
	all := a.Unsaved()
	return all[slices.IndexFunc(all, func(r alert.Record) bool { return r.ID == o.AlertID() })]
}

// The peer may have missed one report, while it commits others at once.
func TestOthersStepInIfThereIsNoBacklog(t *testing.T) {
	t.Parallel()
	a, peer := newArbiter(t, alert.DefaultLimits), newArbiter(t, alert.DefaultLimits)
	a.take(via("b", fire("missed")))
	peer.take(fire("missed"))
	peer.work()
	a.jump(2 * time.Second)
	peer.jump(2 * time.Second)
	a.take(via("b", fire("quick")))
	peer.commit(fire("quick"))
	a.Logged(peer.last("opened").Outage, 1, a.now)
	a.jump(time.Second)
	a.want(a.work(), "record opened")
}
