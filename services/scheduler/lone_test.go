package scheduler

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestCheckIsLoneUnlessItsFileAsksForOneNode(t *testing.T) {
	t.Parallel()
	check := func(host, plugin string) events.Run {
		return events.Run{Host: host, Test: "t", Plugin: plugin}
	}
	s := newState()
	s.setChecks([]events.Definition{
		{Run: check("forgotten", "ssh"), Interval: events.Millis(time.Minute), Agree: 1},
		{Run: check("job", events.BeatPlugin), Interval: events.Millis(time.Minute), Agree: 1},
		{Run: check("wanted", "ssh"), Interval: events.Millis(time.Minute), Agree: 1, OwnAgree: true},
	})
	s.handlePresence(events.Presence{Node: "a", Site: "a", Plugins: []string{events.BeatPlugin, "ssh"}}, time.Now())
	if lone := s.lone(); len(lone) > 0 {
		t.Errorf("with one site: %v", lone)
	}
	s.handlePresence(events.Presence{Node: "b", Site: "b", Plugins: []string{"ssh"}}, time.Now())
	if lone := fmt.Sprint(s.lone()); lone != "[forgotten/t]" {
		t.Errorf("with a prober: %s", lone)
	}
}
