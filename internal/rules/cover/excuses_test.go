package cover

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func hour(h int) time.Time { return time.Date(2026, 1, 5, h, 0, 0, 0, time.UTC) }

func TestFind(t *testing.T) {
	job, a, b := events.Check{Host: "db", Test: "backup"}, events.Check{Host: "a", Test: "ping"}, events.Check{Host: "b", Test: "ping"}
	catalog := func(h events.HostFile, recipients ...string) events.Catalog {
		return events.Catalog{
			Hosts: map[string]events.HostFile{"db": h}, Recipients: []events.Recipient{{Address: "ops@example.com"}, {Address: "dba@example.com"}},
			Checks: map[events.Check]events.Definition{
				job: {Run: events.Run{Check: job, Plugin: events.BeatPlugin}},
				a:   {Run: events.Run{Check: a}, Recipients: recipients}, b: {Run: events.Run{Check: b}, Recipients: recipients},
			},
		}
	}
	silence := func(e *Excuses, id, pattern string, from, until int) {
		e.Silence(events.Silence{ID: id, Pattern: pattern, From: hour(from), Until: hour(until)})
	}
	down := func(e *Excuses, c events.Check, from, until int) {
		if e.Outage(&events.Outage{Check: c, Event: events.Opened, Opened: hour(from)}); until > 0 {
			e.Outage(&events.Outage{Check: c, Event: events.Closed, Opened: hour(from), Time: hour(until)})
		}
	}
	behind, once := events.HostFile{Parents: []string{"a", "b"}}, events.HostFile{Windows: []events.Window{{From: hour(2), Until: hour(9)}}}
	nightly := events.HostFile{Windows: []events.Window{{Days: []string{"mon", "tue"}, At: "02:00", For: events.Millis(3 * time.Hour), Zone: "UTC"}}}
	for _, c := range []struct {
		rule string
		host events.HostFile
		do   func(*Excuses)
		ends int // the hour; 0: no excuse for a run between 3 and 4. It is 40 o'clock.
	}{
		{"a silence", behind, func(e *Excuses) { silence(e, "1", "db", 2, 5) }, 5},
		{"of another host, earlier, or later", behind, func(e *Excuses) {
			silence(e, "1", "www", 2, 5)
			silence(e, "2", "db", 1, 3)
			silence(e, "3", "db", 4, 5)
		}, 0},
		{"that goes on", behind, func(e *Excuses) { silence(e, "1", "db", 2, 99) }, 40},
		{"that was removed", behind, func(e *Excuses) { silence(e, "1", "db", 2, 5); silence(e, "1", "db", 2, 99) }, 5},
		{"that was called off", behind, func(e *Excuses) { silence(e, "1", "db", 3, 3) }, 0},
		{"the first of nightly windows", nightly, func(*Excuses) {}, 5},
		{"a silence that prolongs it", nightly, func(e *Excuses) { silence(e, "1", "db", 5, 7); silence(e, "2", "db", 8, 9) }, 7},
		{"maintenance whose file was removed", once, func(e *Excuses) { e.Catalog(catalog(behind), hour(6)) }, 6},
		{"a job that is a parent itself", once, func(e *Excuses) {
			c := catalog(once)
			c.Hosts["a"] = events.HostFile{Parents: []string{"db"}}
			e.Catalog(c, hour(0))
		}, 0},
		{"one of two parents", behind, func(e *Excuses) { down(e, a, 1, 0) }, 0},
		{"both, until the first is back", behind, func(e *Excuses) { down(e, a, 1, 0); down(e, b, 2, 5); down(e, b, 7, 8) }, 5},
		{"a beginning that comes again after its end", behind, func(e *Excuses) { down(e, a, 1, 0); down(e, b, 2, 5); down(e, b, 2, 0) }, 5},
		{"an old outage that comes late", behind, func(e *Excuses) { down(e, a, 1, 0); down(e, b, 2, 0); down(e, b, 0, 1) }, 40},
		{"an outage whose end was missed", behind, func(e *Excuses) { down(e, a, 1, 0); down(e, b, 2, 0); down(e, b, 7, 8) }, 0},
		{"both, and still", behind, func(e *Excuses) { down(e, a, 1, 0); down(e, b, 2, 0) }, 40},
		{"parents of which a recipient doesn't hear", behind, func(e *Excuses) {
			e.Catalog(catalog(behind, "ops@example.com"), hour(0))
			down(e, a, 1, 0)
			down(e, b, 1, 0)
		}, 0},
	} {
		e := NewExcuses()
		e.Catalog(catalog(c.host), hour(0))
		c.do(e)
		if got, ok := e.Find(job, beat.Span{From: hour(3), To: hour(4)}, hour(0), hour(40)); ok != (c.ends > 0) || ok && !got.To.Equal(hour(c.ends)) {
			t.Errorf("%s: %v, %v; want until %d", c.rule, got, ok, c.ends)
		}
	}
}

// A notification waits for the job's next run and its grace, but for an hour at most.
func TestNextTurn(t *testing.T) {
	for _, c := range []struct {
		plugin, expect, grace string
		want                  time.Duration
	}{
		{events.BeatPlugin, "every 10m", "5m", 15 * time.Minute},
		{events.BeatPlugin, "every 50m", "10m", time.Hour},
		{events.BeatPlugin, "every 50m", "11m", 0},
		{events.BeatPlugin, "now and then", "5m", 0},
		{"ssh", "every 10m", "5m", 0},
	} {
		run := events.Run{Plugin: c.plugin, Args: []string{"--expect=" + c.expect, "--grace=" + c.grace}}
		if got := NextTurn(run, hour(0)); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

// excusedUntil returns the end of the job's excuse for a run between 3 and 4; the zero time if it has none.
func excusedUntil(e *Excuses) time.Time {
	found, _ := e.Find(job, beat.Span{From: hour(3), To: hour(4)}, hour(0), hour(40))
	return found.To
}

func maintained(w events.Window) events.Catalog {
	return events.Catalog{Hosts: map[string]events.HostFile{job.Host: {Windows: []events.Window{w}}}}
}

// Each window excuses the job until 5. At 6 its file is edited, and then other files are, again and again.
func TestMaintenanceThatIsOverStaysAnExcuseAfterAnEdit(t *testing.T) {
	once := events.Window{From: hour(2), Until: hour(5)}
	nightly := events.Window{Days: []string{"mon"}, At: "02:00", For: events.Millis(3 * time.Hour), Zone: "UTC"}
	for part, c := range map[string]struct {
		window events.Window
		edit   func(*events.Window)
	}{
		"beginning":   {once, func(w *events.Window) { w.From = hour(4) }},
		"end":         {once, func(w *events.Window) { w.Until = hour(3) }},
		"days":        {nightly, func(w *events.Window) { w.Days = []string{"tue"} }},
		"time of day": {nightly, func(w *events.Window) { w.At = "12:00" }},
		"length":      {nightly, func(w *events.Window) { w.For = events.Millis(time.Hour) }},
		"time zone":   {nightly, func(w *events.Window) { w.Zone = "Asia/Tokyo" }},
	} {
		e := NewExcuses()
		e.Catalog(maintained(c.window), hour(0))
		c.edit(&c.window)
		for range 2 * keptOutages {
			e.Catalog(maintained(c.window), hour(6))
		}
		if got := excusedUntil(e); !got.Equal(hour(5)) {
			t.Errorf("with another %s, the job is excused until %v", part, got)
		}
	}
}

func TestASilenceIsKeptForTheLongestPeriodOfAJob(t *testing.T) {
	e := NewExcuses()
	e.Silence(events.Silence{ID: "1", Pattern: job.Host, From: hour(2), Until: hour(5)})
	e.Catalog(events.Catalog{}, hour(5).Add(beat.MaxPeriod))
	if excusedUntil(e).IsZero() {
		t.Error("it is forgotten too soon")
	}
	e.Catalog(events.Catalog{}, hour(6).Add(beat.MaxPeriod))
	if !excusedUntil(e).IsZero() {
		t.Error("it is kept for ever")
	}
}

// The parent's check ssh is down from 2 to 5.
func TestExcusesFollowTheConfiguration(t *testing.T) {
	e := NewExcuses()
	e.Outage(&events.Outage{Host: "gw", Test: "ssh", Event: events.Closed, Opened: hour(2), Time: hour(5)})
	for _, step := range []struct {
		rule, checks, wwwBehind string
		excused                 bool
	}{
		{"another check of the parent works", "db/sync gw/ssh gw/https", "", false},
		{"that check is removed", "db/sync gw/ssh", "", true},
		{"the job becomes a parent", "db/sync gw/ssh", "db", false},
	} {
		c := network(step.checks, map[string]string{"db": "gw", "www": step.wwwBehind})
		c.Checks[job] = events.Definition{Plugin: events.BeatPlugin}
		e.Catalog(c, hour(0))
		if until := excusedUntil(e); until.IsZero() == step.excused {
			t.Errorf("%s: the job is excused until %v", step.rule, until)
		}
	}
}
