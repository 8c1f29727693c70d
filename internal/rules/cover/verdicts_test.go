package cover

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var job, gateway = events.Check{Host: "db", Test: "sync"}, events.Check{Host: "gw", Test: "ping"}

// story runs a job with "every 10m" and a runtime of 1 h for 20 hours. It reports to the first of two nodes. story calls do in each minute,
// and returns each change of the second node's verdict.
func story(t *testing.T, host events.HostFile, do func(e *Excuses, now time.Time, send func(beat.Kind, string))) (changes []string) {
	t.Helper()
	spec, err := beat.SpecOf(events.Run{Args: []string{"--expect=every 10m", "--runtime=1h"}})
	if err != nil {
		t.Fatal(err)
	}
	e, a, b := NewExcuses(), beat.NewBook("a", false), beat.NewBook("b", false)
	checks := map[events.Check]events.Definition{job: {Run: events.Run{Plugin: events.BeatPlugin}}, gateway: {}}
	e.Catalog(events.Catalog{Hosts: map[string]events.HostFile{"db": host}, Checks: checks}, hour(0))
	for _, book := range []*beat.Book{a, b} {
		book.SetExcuses(e.Find)
		book.Configure([]beat.Configured{{Check: job, Spec: spec}}, hour(0))
	}
	status := events.OK
	for now := hour(0); now.Before(hour(20)); now = now.Add(beat.TickEvery) {
		a.Tick(true, now)
		if b.Tick(true, now); !now.Truncate(time.Minute).Equal(now) {
			continue
		}
		do(e, now, func(kind beat.Kind, rid string) { b.Merge(a.Receive(job, beat.Beat{Kind: kind, RID: rid}, now), now) })
		a.Judge(job, []beat.Answer{b.Answer(job, now)}, now)
		b.Merge(a.Answer(job, now).Note, now)
		if v := b.Judge(job, []beat.Answer{a.Answer(job, now)}, now); v.Status != status {
			status, changes = v.Status, append(changes, now.Format("15:04 ")+string(v.Status))
		}
	}
	return changes
}

func TestParentExcusesOnlyAJobThatIsCutOff(t *testing.T) {
	for _, c := range []struct {
		rule string
		last time.Time // success
		want []string
	}{
		{"the job is cut off", hour(1), []string{"01:21 warning"}},
		{"it has reported without the parent", hour(12), []string{"12:21 fail"}},
	} {
		got := story(t, events.HostFile{Parents: []string{"gw"}}, func(e *Excuses, now time.Time, send func(beat.Kind, string)) {
			if now.Equal(hour(1).Add(time.Minute)) {
				e.Outage(&events.Outage{Check: gateway, Event: events.Opened, Opened: now})
			}
			if now.Minute()%10 == 0 && !now.After(c.last) {
				send(beat.Succeeded, "")
			}
			if now.Equal(hour(15)) { // The parent may be back, and nobody has noticed that yet.
				send(beat.Log, "")
			}
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", c.rule, got, c.want)
		}
	}
}

// A run starts at 03:00, and the others go on. The excuse is from 03:30 to 03:35.
func TestExcusedRunIsStillWatched(t *testing.T) {
	from, to := hour(3).Add(30*time.Minute), hour(3).Add(35*time.Minute)
	window := events.HostFile{Windows: []events.Window{{From: from, Until: to}}}
	for _, c := range []struct {
		rule string
		host events.HostFile
		ends string
		want []string
	}{
		{"maintenance delays the outage", window, "", []string{"04:01 warning", "04:36 fail", "04:40 ok"}},
		{"the run may end meanwhile", window, "04:15", []string{"04:01 warning", "04:15 ok"}},
		{"the parent's outage may have swallowed the end", events.HostFile{Parents: []string{"gw"}}, "", nil},
	} {
		got := story(t, c.host, func(e *Excuses, now time.Time, send func(beat.Kind, string)) {
			switch {
			case now.Equal(hour(3)):
				send(beat.Start, "hung")
			case now.Equal(to):
				e.Outage(&events.Outage{Check: gateway, Event: events.Closed, Opened: from, Time: to})
			case now.Format("15:04") == c.ends:
				send(beat.Succeeded, "hung")
			case now.Minute()%10 == 0:
				send(beat.Succeeded, now.Format("1504"))
			}
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", c.rule, got, c.want)
		}
	}
}
