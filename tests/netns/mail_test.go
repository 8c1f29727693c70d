//go:build netns

package netns

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// No node can reach the mail server, and one of them has the notice. Then the others can reach the server again: one of them
// sends the notice, once, although the retry belonged to the first. Both mails of an outage are sent in this way.
func TestAnotherNodeSendsTheMail(t *testing.T) {
	s := newStage(t, settings{})
	for i, event := range []string{"opened", "closed"} {
		s.faults(slices.Concat(cut(one, mail), cut(two, mail), cut(three, mail))...)
		if event == "opened" {
			s.host.Down()
		} else {
			s.up()
		}
		holder := ""
		rig.Until(t, "a node fails to send the mail", func() bool {
			for _, name := range nodes {
				if strings.Contains(s.nodes[name].logged(), event+": ops@example.com not notified yet") {
					holder = name
				}
			}
			return holder != ""
		})
		t.Logf("%s has the notice", holder)
		s.heal(cut(holder, mail)...)
		s.awaitEvents(1, i, nodes...)
		s.awaitResults(3, nodes...)
		s.wantExactly(1, i, nodes...)
		if strings.Contains(s.nodes[holder].logged(), event+": notified ops@example.com") {
			t.Errorf("%s sent the mail, and could not have reached the mail server", holder)
		}
	}
	s.faults()
	s.awaitWhole()
	s.wantExactly(1, 1, nodes...)
}
