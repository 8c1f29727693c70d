package beat

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAJobAwaitsItsFirstBeatUntilItReports(t *testing.T) {
	expect, err := ParseSchedule("every 1h", "")
	if err != nil {
		t.Fatal(err)
	}
	job, now := events.Check{Host: "db", Test: "backup"}, time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, first := range []Kind{Start, Succeeded, Failed} {
		book := NewBook("a", false)
		book.Configure([]Configured{{Check: job, Spec: Spec{Expect: expect}.Filled()}}, now)
		book.Tick(true, now)
		if v := book.Judge(job, nil, now); !v.AwaitsBeat {
			t.Errorf("before its first run: %+v", v)
		}
		book.Receive(job, Beat{Kind: first}, now)
		if v := book.Judge(job, nil, now); v.AwaitsBeat {
			t.Errorf("after %s: %+v", first, v)
		}
	}
}
