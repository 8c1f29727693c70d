package api

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestJobsOfBeatsNameTheirOwner(t *testing.T) {
	file, stored := events.Definition{From: "fra"}, events.Definition{From: events.StoreName, Editor: "ann"}
	for _, c := range []struct {
		own, other events.Definition
		want       string
	}{{file, file, ""}, {file, stored, "fra"}, {file, events.Definition{From: "git"}, "fra"}, {stored, stored, "editor:ann"}} {
		all := map[events.Check]events.Definition{{Host: "a"}: c.own, {Host: "b"}: c.other}
		if got := jobOwner(all, &c.own); got != c.want {
			t.Errorf("the owner is %q, want %q", got, c.want)
		}
	}
}

// Another node has received a beat while all clocks were a month ahead, and the next one after they were set right.
func TestARestartBringsNoBeatFromTheFutureBack(t *testing.T) {
	backup, other := events.Check{Host: "db.example.com", Test: "backup"}, beat.NewBook("nyc", false)
	right := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	now := right
	o := Options{Node: "fra", Now: func() time.Time { return now }}
	before, journal := New(o), store.NewJournal(t.TempDir())
	before.batch = newBatch()
	for _, now = range []time.Time{right.AddDate(0, 1, 0), right} {
		before.keep(other.Receive(backup, beat.Beat{Kind: beat.Succeeded}, now), false)
	}
	if err := journal.Rewrite(before.batch.lines); err != nil {
		t.Fatal(err)
	}
	defer journal.Close()
	after := New(o)
	after.recall(journal)
	if notes := after.book.Notes(); len(notes) != 1 || len(notes[0].Beats) != 1 || !notes[0].Beats[0].Time.Equal(right) {
		t.Errorf("after the restart it knows %+v", notes)
	}
}
