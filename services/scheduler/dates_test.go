package scheduler

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A file with a date in the future takes precedence once, but not for ever: a later edit on another node is newer.
func TestFilesOfTheFuture(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t)
		c := contribution("tokyo", "a", "@a")
		c.Checks[0].Edited = time.Now().AddDate(10, 0, 0)
		c.Hosts[0].Edited, c.Hosts[0].Planned = time.Now().AddDate(10, 0, 0), time.Now().AddDate(20, 0, 0)
		off := events.OffCheck{Host: "b", Test: "ssh", Edited: time.Now().AddDate(10, 0, 0)}
		read := func(note string) (check, host time.Time) {
			t.Helper()
			c.Checks[0].Note = note
			b.read(confdir.Snapshot{Checks: slices.Clone(c.Checks), Hosts: slices.Clone(c.Hosts), Off: []events.OffCheck{off}}, nil)
			synctest.Wait()
			return b.has["tokyo"].Checks[0].Edited, b.has["tokyo"].Hosts[0].Planned
		}
		first := time.Now()
		if check, host := read("x"); !check.Equal(first) || !host.Equal(first) {
			t.Errorf("edited %v and %v, want %v", check, host, first)
		}
		time.Sleep(time.Hour)
		b.puts = nil
		if check, _ := read("x"); !check.Equal(first) || len(b.puts) > 0 {
			t.Errorf("read again: edited %v, want %v; written %d times", check, first, len(b.puts))
		}
		if check, host := read("y"); !check.Equal(first.Add(time.Hour)) || !host.Equal(first) {
			t.Errorf("after an edit: %v and %v", check, host)
		}
		if got := b.has["tokyo"].Off[0].Edited; !got.Equal(first) {
			t.Errorf("a test was switched off at %v, want %v", got, first)
		}
	})
}

// A node of an older release publishes such dates. They count as the time at which the node read the file.
func TestMergeFilesOfTheFuture(t *testing.T) {
	old, newer := contribution("paris", "a"), contribution("tokyo", "a")
	old.Time, old.Checks[0].Edited, old.Checks[0].Note = dayOne, dayOne.AddDate(50, 0, 0), "of the future"
	newer.Time, newer.Checks[0].Edited = dayOne.Add(time.Hour), dayOne.Add(time.Minute)
	if got := events.Merge([]events.Contribution{old, newer}).Checks[old.Checks[0].Check]; got.From != "tokyo" {
		t.Errorf("that of %s counts: %+v", got.From, got)
	}
}
