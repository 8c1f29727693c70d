package firstbeat

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// If somebody rewords the verdict, such a job would count as up again.
func TestAwaitedKnowsTodaysWords(t *testing.T) {
	expect, err := beat.ParseSchedule("every 1h", "")
	if err != nil {
		t.Fatal(err)
	}
	job, now, book := events.Check{Host: "db", Test: "backup"}, time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), beat.NewBook("a", false)
	book.Configure([]beat.Configured{{Check: job, Spec: beat.Spec{Expect: expect}.Filled()}}, now)
	book.Tick(true, now)
	if v := book.Judge(job, nil, now); !Awaited(v.Output) {
		t.Errorf("before its first run: %s", v.Output)
	}
	book.Receive(job, beat.Beat{Kind: beat.Succeeded}, now)
	if v := book.Judge(job, nil, now); Awaited(v.Output) {
		t.Errorf("after it: %s", v.Output)
	}
}

// The outputs are those of TestVerdicts in internal/rules/beat.
func TestAwaited(t *testing.T) {
	for output, want := range map[string]bool{
		"first due 03:00 UTC; no run since the check was added yesterday 12:00 UTC":     true,
		"running since 03:00 UTC; no run since the check was added yesterday 12:00 UTC": false,
		"first due to the job's own words; next due 03:00 UTC; last run 03:00 UTC":      false,
	} {
		if got := Awaited(output); got != want {
			t.Errorf("%q: %v", output, got)
		}
	}
}
