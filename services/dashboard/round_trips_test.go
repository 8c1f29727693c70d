package dashboard

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/desk/desktest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// awaitBoard waits until all logs are read. Over a slow line, the page shows the outages before it accepts orders about them.
func (s *stage) awaitBoard() {
	s.t.Helper()
	testkit.Eventually(s.t, "the board is ready", func() bool { return s.d.watch.withBoard(s.t.Context(), func(*board.Board) {}) })
}

func TestAcknowledgementsShareTheirRoundTrips(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const outages = 30
		ring := bustest.NewRing(t)
		member := faketime.Member(t).Bus(0)
		line := desktest.NewLine(t, member)
		s := newStage(t, Options{Bus: line.Client(t), Key: func() *key.Ring { return ring }})
		s.bus = member
		var checks []events.Check
		for i := range outages {
			checks = append(checks, events.Check{Host: "storm", Test: fmt.Sprint("t", i)})
		}
		s.configure(checks...)
		for _, c := range checks {
			s.open(c, "refused")
		}
		s.until("/", "30 DOWN")
		s.awaitBoard()
		ann := s.logIn(token(t, ring, "ann", time.Now()))
		for _, path := range []string{"/do/acknowledge", "/do/unacknowledge"} {
			line.Within(t, 2*outages, path, func() { s.post(path, url.Values{"host": {"storm"}}, ann) })
			if body := s.with("/", ann).body; !strings.Contains(body, "30 outages of storm") {
				t.Errorf("after %s, the page doesn't say what was done:\n%s", path, body)
			}
		}
	})
}
