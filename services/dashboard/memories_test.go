package dashboard

import (
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A check is added to a private host while the one node that reaches it is away. Only the arbiter knows that node from the host's other checks.
func TestPageTakesInsidersFromTheArbiter(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		nas := events.Check{Host: "nas", Test: "ssh"}
		s.configure(nas)
		var remembers, isOld atomic.Bool
		arbiter, err := s.bus.AnswerStates(func(r events.StatesRequest, send func(*events.States, bool) error) error {
			answer := events.States{Node: "fra"}
			if isOld.Load() {
				answer.Present = []events.Presence{{Node: "fra"}}
			} else if r.Memory && remembers.Load() {
				answer.Memories = []events.Memory{{Check: nas, Insiders: []string{"home"}}}
			}
			return send(&answer, false)
		})
		must(t, err)
		defer arbiter.Stop()
		silence := &events.Probe{Address: netip.MustParseAddr("192.168.7.20"), Failed: events.PhaseConnect, Fault: events.FaultTimeout}
		await := func(want board.State) {
			testkit.Eventually(t, "the check is "+string(want), func() (is bool) {
				s.d.watch.withBoard(t.Context(), func(b *board.Board) {
					now := s.d.now()
					for _, node := range []string{"fra", "nyc"} {
						b.Presence(board.LastPresence{Node: node, Site: node, Plugins: []string{"ssh"}, Time: now})
						b.Result(&events.Result{Node: node, Site: node, Check: nas, Status: events.Timeout, Probe: silence}, now)
					}
					is = b.Detail(nas, now).State == want
				})
				return is
			})
		}
		await(board.Suspected)
		remembers.Store(true)
		await(board.Blind)
		isOld.Store(true)
		time.Sleep(2 * askEvery)
		await(board.Blind)
		s.until("/check/nas/ssh", "fra and nyc have never reached this private host; home is down.")
		s.until("/why/nas/ssh", "State now: blind")
	})
}

func TestHeadlineIsNoOutsidersFailure(t *testing.T) {
	t.Parallel()
	var c checkData
	c.Nodes = []board.NodeResult{{Node: "fra", Status: events.Timeout, Output: "no answer"}, {Node: "home", Status: events.OK, Output: "200 OK"}}
	c.Outsiders = []string{"fra"}
	if got := c.Worst(); got != "200 OK" {
		t.Errorf("got %q", got)
	}
}
