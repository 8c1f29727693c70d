package editor

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A check from the page waits for the last prober, as a file does.
func TestNewFeatureWaits(t *testing.T) {
	t.Parallel()
	const text = "url: https://shop.test/\nassert: number header Age < 5\n"
	s := newStage(t, nil)
	var prober sync.WaitGroup
	t.Cleanup(prober.Wait)
	prober.Go(func() {
		for tick := time.Tick(100 * time.Millisecond); t.Context().Err() == nil; <-tick {
			if err := s.o.Bus.Publish(&events.Presence{Node: "office", Site: "office", Instance: "a1", Version: "0.3"}); err != nil {
				t.Error(err)
				return
			}
		}
	})
	_, err := s.Put(t.Context(), request(ann, "shop.test/a"), text)
	if status(err) != http.StatusUnprocessableEntity || !strings.Contains(err.Error(), "needs a newer dmonitor on office") {
		t.Fatalf("beside an older prober: %v", err)
	}
	s.files(map[string]string{"hosts.d/shop.test/b": text})
	s.put("shop.test/a", text) // The feature is in use already.
}
