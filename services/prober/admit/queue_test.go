package admit

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func newQueue(slots, reserve, room int) *Queue {
	return New(Limits{Slots: slots, Reserve: reserve, Cores: 1, Memory: 1000, Room: room * leastSize})
}

// job returns a job for a web check of its own.
func job(id string) *Request {
	run := events.Run{Host: id, Test: "web", Plugin: events.WebPlugin, Timeout: events.Millis(10 * time.Second)}
	return &Request{Run: run, ID: id, Arrived: noon, Due: noon, MaxWait: time.Minute}
}

func confirmation(id string, after time.Duration) *Request {
	r := job(id)
	r.Confirms, r.MaxWait, r.Arrived = id, 12*time.Second, noon.Add(after)
	return r
}

// wantNext takes requests until there is none, and compares their ids.
func wantNext(t *testing.T, q *Queue, want ...string) {
	t.Helper()
	var got []string
	for r, _ := q.Next(noon); r != nil; r, _ = q.Next(noon) {
		got = append(got, r.ID)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("%q start, want %q", got, want)
	}
}

func dropped(q *Queue) string {
	var ids []string
	for _, d := range q.Dropped() {
		ids = append(ids, d.ID)
	}
	slices.Sort(ids)
	return strings.Join(ids, " ")
}

func TestConfirmationsGoFirstAndUseTheReserve(t *testing.T) {
	q := newQueue(1, 1, 10)
	for _, r := range []*Request{job("j"), confirmation("old", 0), confirmation("new", ms)} {
		q.Add(r)
	}
	wantNext(t, q, "new", "old")
	q.Done(q.running[0], Outcome{}, noon)
	wantNext(t, q)
	q.Done(q.running[0], Outcome{}, noon)
	wantNext(t, q, "j")
}

func TestConfirmationReplacesItsJobs(t *testing.T) {
	q := newQueue(4, 1, 10)
	a := job("a")
	a.Owner = "n1"
	q.Add(a)
	c := confirmation("c", 0) // It names no owner.
	c.Check = a.Check
	q.Add(c)
	if wantNext(t, q, "c"); q.Late() != 0 || c.line.owner != "n1" {
		t.Errorf("%d are late, and the owner is %q", q.Late(), c.line.owner)
	}
}

func TestWhatWaitedTooLongIsDropped(t *testing.T) {
	q := newQueue(0, 0, 10)
	q.Add(job("j"))
	q.Add(confirmation("c", 0))
	for _, c := range []struct {
		after time.Duration
		want  string
	}{{12 * time.Second, ""}, {12*time.Second + 1, "c"}, {time.Minute, ""}} {
		if q.Expire(noon.Add(c.after)); dropped(q) != c.want {
			t.Errorf("after %v: want %q to be dropped", c.after, c.want)
		}
	}
	q.limits.Slots = 1
	if r, _ := q.Next(noon.Add(time.Minute + 1)); r != nil || dropped(q) != "j" || q.Late() != 2 {
		t.Errorf("%v starts, %d are late", r, q.Late())
	}
}

func TestWhoeverHasTheMostWaitingLosesOne(t *testing.T) {
	q := newQueue(0, 0, 5)
	long := job("long")
	long.Owner, long.Args = "editor:ann", []string{strings.Repeat("x", 3*leastSize)}
	q.Add(long)
	q.Add(job("a"))
	q.Add(confirmation("b", 0))
	if got := dropped(q); got != "long" || q.Waiting() != 2 {
		t.Errorf("dropped %q, %d wait", got, q.Waiting())
	}
}

func TestOwnerWithoutAName(t *testing.T) {
	q, r := newQueue(1, 1, 5), job("a")
	r.Run = r.Restricted().WithSecrets([]string{"s"})
	if q.Add(r); r.line.groupKey != (groupKey{events.EditorOwner, events.WebPlugin}) {
		t.Errorf("%+v", r.line.groupKey)
	}
}

// fill gives a queue as many histories as it keeps.
func fill(q *Queue) *Queue {
	for i := range maxChecks {
		q.checks[events.Check{Host: strconv.Itoa(i)}] = &history{until: noon.Add(time.Hour)}
	}
	return q
}

func TestChecksWithoutAHistory(t *testing.T) {
	q, c := fill(newQueue(4, 1, 10)), confirmation("c", 0)
	c.Check, c.Owner = job("a").Check, "n1"
	q.Add(job("a"))
	q.Add(c)
	wantNext(t, q, "c")
	if len(q.checks) != maxChecks {
		t.Errorf("%d histories", len(q.checks))
	}
	q.Done(c, Outcome{Status: events.Timeout, Elapsed: 10 * time.Second, CPU: time.Second, Waited: 9 * time.Second}, noon)
	next := job("a")
	q.Add(next)
	if wantNext(t, q, "a"); next.Limit <= next.Timeout.Duration() {
		t.Errorf("after a starved run, the job gets %v", next.Limit)
	}
}

func TestManyChecksAreAddedUpRarely(t *testing.T) {
	q := fill(newQueue(0, 0, 10))
	q.overload.note(Slots, noon)
	for _, after := range []time.Duration{0, 10 * time.Second} {
		if o, _ := q.Overload(noon.Add(after)); o.Checks != maxChecks {
			t.Errorf("%d checks after %v", o.Checks, after)
		}
		delete(q.checks, events.Check{Host: "0"})
	}
	if o, _ := q.Overload(noon.Add(20 * time.Second)); o.Checks != maxChecks-1 {
		t.Errorf("%d checks in the end", o.Checks)
	}
}

func TestOverloadText(t *testing.T) {
	n := newNode(1, &kind{owner: "n1", plugin: "script", checks: 150, cpu: 200 * ms}).simulate(time.Minute)
	o, _ := n.Overload(n.now)
	want := "short of CPU because of check_script of the source n1: 150 checks would need 1.50 cores, and the node shares 1 with all " +
		"other processes; one run takes 200ms"
	if o.Text() != want {
		t.Error(o.Text())
	}
}

func TestOverloadNamesItsTrueCause(t *testing.T) {
	n := newNode(1, &kind{plugin: "py", checks: 6, interval: 5 * time.Second, timeout: 2 * time.Second, cpu: 150 * ms})
	n.others = 12
	o, _ := n.simulate(time.Minute).Overload(n.now)
	if !strings.Contains(o.Text(), "other processes: its checks would need only 0.18 cores") || !strings.Contains(o.Remedy(), "top") {
		t.Errorf("%s; %s", o.Text(), o.Remedy())
	}
	n = newNode(1, &kind{plugin: "a", checks: 100, cpu: 200 * ms}, &kind{plugin: "b", checks: 200, cpu: 200 * ms})
	if o, _ = n.simulate(time.Minute).Overload(n.now); !strings.HasSuffix(o.Text(), "all checks together need 1.5 times as much") {
		t.Error(o.Text())
	}
}

func TestOverloadSaysThatItIsOver(t *testing.T) {
	q := newQueue(0, 0, 10)
	q.Add(job("removed"))
	lost := noon.Add(time.Minute + 1)
	q.Expire(lost)
	for after, over := range map[time.Duration]bool{0: false, overAfter: true} {
		if o, ok := q.Overload(lost.Add(after)); !ok || strings.HasPrefix(o.Text(), "no longer") != over || strings.Contains(o.Remedy(), "raise") == over {
			t.Errorf("after %v: %s; %s", after, o.Text(), o.Remedy())
		}
	}
}

// FuzzQueue: whatever happens, the limits hold, each request ends once, none starts late, and nothing is left in the end.
func FuzzQueue(f *testing.F) {
	f.Add([]byte("\x01\x02\x03\x01\x02\x83\x84\x85\xff\xff\xff\xff"))
	for seed := range 20 {
		script := make([]byte, 500)
		for i := range script {
			script[i] = byte((i + seed) * (i + 7*seed + 1) * 2654435761 >> 13)
		}
		f.Add(script)
	}
	f.Fuzz(func(t *testing.T, script []byte) {
		q, now, open := newQueue(4, 2, 8), noon, 0
		for i, b := range script {
			now = now.Add(time.Duration(b>>5) * 50 * ms)
			switch {
			case b%8 == 0:
				q.Expire(now)
			case b%8 == 1 && q.Running() > 0:
				o := Outcome{Status: events.Statuses[i%len(events.Statuses)], Elapsed: time.Duration(b) * 40 * ms, CPU: time.Duration(b/8) * ms, Memory: uint64(b)}
				q.Done(q.running[int(b)%q.Running()], o, now)
				open--
			case b%8 < 4 && q.Running() > 0:
				q.Computes(q.running[int(b)%q.Running()], b%8 == 2, now)
			default:
				r := job(fmt.Sprint(b % 16))
				if b%8 == 7 {
					r = confirmation(fmt.Sprint("c", b), 0)
				}
				r.Owner, r.Plugin, r.Arrived, r.MaxWait = fmt.Sprint(b%3), fmt.Sprint("p", b%5), now, 3*time.Second
				q.Add(r)
				open++
			}
			for start, stop := q.Next(now); start != nil || stop != nil; start, stop = q.Next(now) {
				if stop != nil {
					q.Stopped(stop, 0)
				} else if start.late(now) {
					t.Fatal("a request starts late")
				}
			}
			if open -= len(q.Dropped()); open != q.Running()+q.Waiting() || q.Running() > 6 || q.Waiting() > 8 {
				t.Fatalf("%d are open, %d run and %d wait", open, q.Running(), q.Waiting())
			}
		}
		for q.Running() > 0 {
			q.Done(q.running[0], Outcome{}, now)
		}
		for range 40 {
			now = now.Add(time.Minute)
			q.Expire(now)
		}
		q.all.cpu, q.all.turn, q.all.served = 0, 0, 0
		if q.all != (share{}) || q.computing != 0 || len(q.lines)+len(q.groups)+len(q.owners)+len(q.checks)+len(q.active) > 0 {
			t.Fatalf("something is left: %+v", q)
		}
	})
}
