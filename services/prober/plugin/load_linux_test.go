package plugin

import (
	"fmt"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

func TestLoadIsComputed(t *testing.T) {
	const ms = time.Millisecond
	var m meter
	tasks, now := fstest.MapFS{}, time.Unix(0, 0)
	m.follow(tasks, now)
	for i, want := range []Load{{Busy: 0.5, Each: 20 * ms}, {Busy: 0.25, Each: 20 * ms}} {
		for id, waited := range map[string]time.Duration{"7": 180 * ms, "8": 100 * ms} {
			n := int64(i + 1)
			tasks[id+"/schedstat"] = &fstest.MapFile{Data: fmt.Appendf(nil, "%d %d 1\n", n*int64(160*ms), n*int64(waited))}
		}
		now = now.Add(time.Duration(i+1) * time.Second)
		for range loadRuns - 1 {
			if got := m.ended(now, false); got != (Load{}) {
				t.Fatalf("too early: %+v", got)
			}
		}
		if got := m.ended(now, false); got != want {
			t.Errorf("%+v, want %+v", got, want)
		}
	}
}

func TestIdleTimeHidesNoLoad(t *testing.T) {
	var m meter
	tasks, now := fstest.MapFS{}, time.Unix(0, 0)
	m.follow(tasks, now)
	for range loadRuns {
		m.began(now.Add(time.Minute))
	}
	tasks["7/schedstat"] = &fstest.MapFile{Data: []byte("1000000000 0 1")}
	if got := m.ended(now.Add(time.Minute+time.Second), true); got.Busy != 1 {
		t.Errorf("%+v", got)
	}
}

func TestLoadOfTheWorkerIsReported(t *testing.T) {
	t.Parallel()
	r, _, port := newResident(t)
	testkit.Eventually(t, "a run reports the load", func() bool {
		u := r.Run(t.Context(), order("tcp", long, "127.0.0.1", "-p", port)).Usage
		return u.CPU == 0 && u.Worker.Busy > 0 && u.Worker.Each > 0
	})
}
