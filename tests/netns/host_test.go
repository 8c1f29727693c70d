//go:build netns

package netns

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// One node can't reach the host, and everything else works. Its result is dismissed, and nobody is notified. The others work
// as usual: people are notified of a real outage once, and the outage is closed although that node still can't reach the
// host.
func TestOneNodeLosesTheHost(t *testing.T) {
	s := newStage(t, settings{})
	s.faults(cut(one, web)...)
	rig.Until(t, "node-2 dismisses what node-1 sees", func() bool { return strings.Contains(s.nodes[two].logged(), "no agreement: ") })
	s.awaitResults(5, nodes...)
	s.wantExactly(0, 0, nodes...)

	s.host.Down()
	s.awaitEvents(1, 0, nodes...)
	s.up()
	s.awaitEvents(1, 1, nodes...)
	s.awaitResults(2, nodes...)
	s.wantExactly(1, 1, nodes...)

	s.heal()
	s.awaitWhole()
	s.wantExactly(1, 1, nodes...)
}
