package alert

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An older node stores a record without its group. The book must find the member all the same, and forget it in the end.
func TestABookKeepsNothingOfAnAlertThatItHasForgotten(t *testing.T) {
	t.Parallel()
	b := NewBook("a", DefaultLimits)
	r := Report{Sender: "prom", Key: "k", Member: "m", Action: Resolve, Node: "a", Received: origin}
	older := r.record()
	older.Group = ""
	older.Member = ""
	b.Stored(older, 1, origin)
	b.Stored(r.record(), 2, origin)
	b.Stored(older, 3, origin)
	if k := b.Answer(Question{Groups: []string{r.Group()}, Members: true}); len(k.Alerts) != 1 || k.Alerts[0].Member != "m" {
		t.Errorf("%+v", k)
	}
	b.Tick(true, origin.Add(Memory+time.Second))
	b.Tick(true, origin.Add(Memory+2*time.Second))
	if len(b.entries)+len(b.members)+len(b.sources) > 0 {
		t.Errorf("entries %v, members %v, sources %v", b.entries, b.members, b.sources)
	}
}

func TestABookForgetsTheTimesOfAClockThatWasSetBack(t *testing.T) {
	t.Parallel()
	b, ahead := NewBook("a", DefaultLimits), origin.Add(time.Hour)
	b.Configure(events.Catalog{})
	r := Report{Sender: "prom", Key: "k", Action: Fire, Host: "db", Node: "a", Received: ahead}
	b.Take([]Report{r}, false, ahead)
	b.Tick(true, ahead)
	b.Tick(false, origin)
	e := b.entries[r.ID()]
	for name, at := range map[string]time.Time{
		"awake": b.awake, "missing": e.owner.missing, "due": e.due, "since": e.since, "heard": e.heard.last, "began": e.begins[0],
	} {
		if !at.Equal(origin) {
			t.Errorf("%s is %v", name, at)
		}
	}
}
