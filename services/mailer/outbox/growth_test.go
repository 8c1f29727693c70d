package outbox

import (
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// filled lists the maps and slices of a struct that aren't empty, and those of the structs in it.
func filled(v reflect.Value) (names []string) {
	for i := range v.NumField() {
		switch f := v.Field(i); f.Kind() {
		case reflect.Map, reflect.Slice:
			if f.Len() > 0 {
				names = append(names, v.Type().Field(i).Name)
			}
		case reflect.Struct:
			if v.Type().Field(i).Anonymous {
				names = append(names, filled(f)...)
			}
		default:
		}
	}
	return names
}

// Two days after everything has ended, a mailer holds nothing but what it knows of nodes, channels and the configuration.
func TestNothingGrowsForEver(t *testing.T) {
	w := newWorld(t, 2, to(ann), to(bob), to(cat), to(pager), after(5*minute, boss))
	w.behindGateway()
	w.remind(hour)
	names := w.many(3, "h/%d")
	w.refuse(sendTo(bob), Failure{Fault: BadAddress})
	w.putOff(cat)
	w.tell(Bulletin{Key: "digest-1", Kind: events.BulletinDigest, Title: "warnings", Text: "none", Time: noon, To: ann})
	w.silence("h", 0, minute)
	w.failOneByOne(names)
	w.commit(w.trouble(events.Began, 1))
	w.flap(www, 5, minute)
	w.flap(db, 5, minute)
	w.flap(w.alert("www/disk-1"), 2, minute)
	w.down(db)
	w.acknowledge("h/1")
	w.wait(2 * hour)
	e := w.uncommitted(db, events.Closed)
	w.wait(minute)
	w.majorityIsBack(e, w.trouble(events.Ended, 2))
	w.up(names...)
	w.wait(50 * hour)
	w.wantSettled()
	for _, n := range w.nodes {
		left := slices.Concat(filled(reflect.ValueOf(n.State).Elem()), filled(reflect.ValueOf(n.book).Elem()))
		left = slices.DeleteFunc(left, func(name string) bool {
			return slices.Contains([]string{"nodes", "lanes", "alarms", "added", "configured", "parents", "audiences"}, name)
		})
		w.expect(len(left) == 0 && len(n.alarms) == 2, "%s has %d alarms, and %q", n.Node, len(n.alarms), left)
		w.expect(n.busy == 0 && n.waiting == 0 && n.inTurn == 0, "%s: busy %d, waiting %d, in turn %d", n.Node, n.busy, n.waiting, n.inTurn)
	}
}

// storm makes checks fail, 200 each second.
func (w *world) storm(names []string) {
	for some := range slices.Chunk(names, 200) {
		w.down(some...)
		w.wait(second)
	}
}

// waitFor lets time pass until something is so, for two hours at most.
func (w *world) waitFor(what string, is func() bool) {
	w.t.Helper()
	for end := w.now.Add(2 * hour); !is(); w.wait(10 * second) {
		if w.now.After(end) {
			w.t.Fatalf("not after two hours: %s", what)
		}
	}
}

// 100,000 notices wait for a server, and each is sent once when it is back.
func TestHundredThousand(t *testing.T) {
	w := newWorld(t, 1)
	names := w.many(testkit.Volume(100_000, 200), "h%d/ssh")
	away := w.serverAway()
	w.storm(names)
	w.waitFor("all wait", func() bool { return len(w.queue) == 0 })
	away.end()
	w.waitFor("all are sent", func() bool { return len(w.records) == 0 })
	w.wantEach(ann, names, "DOWN")
}

// A mailer remembers 100,000 mails that the logs couldn't take, also after a restart at which the queue hands them out again.
func TestHundredThousandAreRemembered(t *testing.T) {
	w := newWorld(t, 1)
	names := w.many(testkit.Volume(100_000, 200), "h%d/ssh")
	broken := w.fail(func(a Action) bool { return every[Record](a) || every[Ack](a) })
	w.storm(names)
	w.waitFor("all are sent", w.a.Idle)
	w.wait(minute)
	w.a.restart()
	broken.end()
	w.waitFor("all are settled", func() bool { return len(w.queue)+len(w.records) == 0 })
	w.wantEach(ann, names, "DOWN")
}

// People are notified once of 20,000 outages that were committed in the last moment, and not again when the majority is back.
func TestManyByTurn(t *testing.T) {
	w := newWorld(t, 1)
	names := w.many(testkit.Volume(20_000, 200), "h%d/ssh")
	w.noMajority = true
	w.down(names...)
	w.waitFor("all are sent", func() bool { return w.a.told.Len() >= len(names) })
	w.majorityIsBack()
	w.wantEach(ann, names, "DOWN")
	w.wantSettled()
}

func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func heapInUse() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}

// prefill puts outages into the logs, whose notices to bob were sent or wait.
func (w *world) prefill(names []string, waits bool) {
	w.down(names...)
	w.unhanded = nil
	for _, e := range w.log {
		o := e.Outage
		id := events.NoticeID(o.Outage, o.Event, bob)
		if !waits {
			w.record(events.Delivery{Notice: id, Recipient: bob, Outage: o.Outage, Event: o.Event, Check: o.Check, Outcome: events.Sent, Time: w.now})
			continue
		}
		n := events.Notice{ID: id, Recipient: bob, Outage: *o, Waited: &events.Waited{Round: 1, Attempts: 1, Since: w.now, Failure: "refused"}}
		w.store(Store{Waiting: events.Waiting{Notice: n, For: events.ForRecipient, Due: w.now, Tried: w.now, By: "a"}}, new(Result))
	}
	w.wait(hour)
}

// BenchmarkStep measures an outage's whole way (commit, queue, task, send, record) beside few and many rows, which are sent or wait. The
// time is CPU time, with that of the test's bus. B/row is what the mailer holds for each of these rows, with its outage and check.
func BenchmarkStep(b *testing.B) {
	const outages = 1000
	for _, state := range []string{"sent", "waiting"} {
		for _, rows := range []int{100, 100_000} {
			b.Run(fmt.Sprintf("%s=%d", state, rows), func(b *testing.B) {
				w := newWorld(b, 0, events.Recipient{Address: ann, Hosts: []string{"new*"}}, events.Recipient{Address: bob, Hosts: []string{"old*"}})
				old, names := w.many(rows, "old%d/ssh"), w.many(outages, "new%d/ssh")
				w.putOff(bob)
				w.prefill(old, state == "waiting")
				w.start("a", nil)
				w.wait(minute)
				w.expect(len(w.a.rows) == rows, "%d rows", len(w.a.rows))
				heapInUse()
				began := cpuTime(b)
				for _, name := range names {
					w.down(name)
					w.wait(5 * second)
				}
				w.wait(DefaultTiming.Storm.Longest) // These outages are a storm, so the last ones wait for the end of a pause.
				b.ReportMetric(float64(cpuTime(b)-began)/outages, "ns/op")
				w.wantEach(ann, names, "DOWN")
				with, all := heapInUse(), len(w.a.rows)
				w.a.State = nil
				b.ReportMetric((with-heapInUse())/float64(all), "B/row")
				runtime.KeepAlive(w)
			})
		}
	}
}

func TestBeginningIsKeptOnlyWhileItWaits(t *testing.T) {
	o, x := oneOutage(t)
	x.opening = &Event{}
	for _, wait := range []*news{{}, nil} {
		x.wait = wait
		o.forget(o.t)
		if kept := x.opening != nil; kept != (wait != nil) {
			t.Errorf("it waits: %t, and is kept: %t", wait != nil, kept)
		}
	}
}
