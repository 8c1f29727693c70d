package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Everybody who sees the page sees deadlines and runs, with the job's output as text. Only operators see the address.
func TestPageOfAHeartbeatCheck(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const address = "https://mon.example.com/ping/secret/backup"
		ring, c := bustest.NewRing(t), events.Check{Host: "db", Test: "backup"}
		s := newStage(t, Options{Key: func() *key.Ring { return ring }, BeatAddress: func(events.Catalog, events.Check) string { return address }})
		run := events.Run{Check: c, Plugin: events.BeatPlugin, Args: []string{"--expect=daily 03:00 UTC"}, Timeout: events.Millis(time.Second)}
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{
			Node: "files", Time: time.Now(), Checks: []events.Definition{{Run: run, Interval: events.Millis(time.Minute), Agree: 1, Edited: time.Now()}},
		}))
		failed := beat.Beat{Time: time.Now(), Node: "a", Kind: beat.Failed, Exit: 2, Elapsed: events.Millis(41 * time.Minute)}
		must(t, store.NewBeats(s.bus).Put(t.Context(), beat.Note{Check: c, Beats: []beat.Beat{failed}, Text: "copying\n<script>x</script>"}))
		s.until("/check/db/backup", "daily 03:00 UTC, grace 1 h", "deadline", "FAIL, exit code 2", "41 min", "copying\n&lt;script&gt;")
		ann, viewer := s.logIn(token(t, ring, "ann", time.Now())), s.logInViewer()
		for _, path := range []string{"/check/db/backup", "/api/check/db/backup"} {
			if strings.Contains(s.with(path, viewer).body, address) || !strings.Contains(s.with(path, ann).body, address) {
				t.Errorf("%s shows the address to a viewer, or not to an operator", path)
			}
		}
	})
}
