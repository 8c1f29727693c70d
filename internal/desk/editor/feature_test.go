package editor

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// announce lets another node say that it is up, until the test ends.
func (s *stage) announce(p events.Presence) {
	var node sync.WaitGroup
	s.t.Cleanup(node.Wait)
	node.Go(func() {
		for tick := time.Tick(100 * time.Millisecond); s.t.Context().Err() == nil; <-tick {
			if err := s.o.Bus.Publish(&p); err != nil {
				s.t.Error(err)
				return
			}
		}
	})
}

// A check from the page waits for the last prober, as a file does.
func TestNewFeatureWaits(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const text = "url: https://shop.test/\nassert: number header Age < 5\n"
		s := newStage(t, nil)
		s.announce(events.Presence{Node: "office", Site: "office", Instance: "a1", Version: "0.3"})
		_, err := s.Put(t.Context(), request(ann, "shop.test/a"), text)
		if status(err) != http.StatusUnprocessableEntity || !strings.Contains(err.Error(), "needs a newer dmonitor on office") {
			t.Fatalf("beside an older prober: %v", err)
		}
		s.files(map[string]string{"hosts.d/shop.test/b": text})
		s.put("shop.test/a", text) // The feature is in use already.
	})
}

// An older node would notify at once, so a check from the page can't have `for` while there is one.
func TestForWaitsForTheLastNode(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, nil)
		s.announce(events.Presence{Node: "tokyo", Site: "tokyo", Instance: "a1", Version: "0.4", Format: 5, Arbiter: true})
		_, err := s.Put(t.Context(), request(ann, "shop.test/ping"), "for: 2m\n")
		if status(err) != http.StatusUnprocessableEntity || !strings.Contains(err.Error(), "the setting for needs a newer dmonitor on tokyo") {
			t.Fatalf("beside an older node: %v", err)
		}
		s.put("shop.test/ping", "for: 0\n")
	})
}
