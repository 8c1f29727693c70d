package admit

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestARequestTakesRoomForAllItsText(t *testing.T) {
	long := strings.Repeat("x", leastSize)
	r := jobWith(long, long)
	r.Test, r.Confirms, r.Owner, r.Args = long, long, long, []string{long, long}
	for room, want := range map[int]int{8: 1, 7: 0} {
		q := newQueue(0, 0, room)
		q.Add(r)
		if q.Waiting() != want {
			t.Errorf("with room for %d KiB, %d wait", room, q.Waiting())
		}
	}
}

func TestAFullLineLosesTheRequestThatWouldGoLast(t *testing.T) {
	q := newQueue(0, 0, 2)
	for i, id := range []string{"old", "newer", "newest"} {
		q.Add(confirmation(id, time.Duration(i)*ms))
	}
	if got := q.Dropped(); len(got) != 1 || got[0].ID != "old" || !got[0].Full {
		t.Errorf("dropped %+v", got)
	}
}

func TestRequestsOfOneRankKeepTheirOrder(t *testing.T) {
	q := newQueue(4, 0, 10)
	q.Add(confirmation("first", 0))
	q.Add(confirmation("second", 0))
	wantNext(t, q, "first", "second")
}

// Of five checks, an overloaded node can run one in each interval.
func TestChecksTakeTurnsAtTheHeadOfTheirLine(t *testing.T) {
	for rule, name := range map[string]func(*Request, int){
		"of several hosts": func(r *Request, i int) { r.Host = fmt.Sprint("host", i) },
		"of one host":      func(r *Request, i int) { r.Test = fmt.Sprint("test", i) },
	} {
		var firsts []string
		for interval := range 200 {
			q := newQueue(1, 0, 10)
			for i := range 5 {
				r := job("a")
				r.ID, r.Due = fmt.Sprint(i), noon.Add(time.Duration(interval)*r.MaxWait)
				name(r, i)
				q.Add(r)
			}
			firsts = append(firsts, next(q, 0))
		}
		slices.Sort(firsts)
		if got := slices.Compact(firsts); len(got) != 5 {
			t.Errorf("checks %s: only %q went first", rule, got)
		}
	}
}
