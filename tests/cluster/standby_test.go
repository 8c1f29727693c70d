//go:build cluster

package cluster

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Of five nodes three judge the results. If two of them die, and the host goes down at that moment, people are notified, and the other two
// nodes judge again.
func TestStandbyTakesOver(t *testing.T) {
	t.Parallel()
	s := rig.NewStage(t, 5, interval)
	rig.WaitClients(t, s.Nodes)
	const idle, back = "enough other nodes judge the results", "this node judges the results again"
	var waiting, judging []*rig.Node
	rig.Until(t, "two nodes stand by", func() bool {
		waiting, judging = nil, nil
		for _, n := range s.Nodes {
			if strings.Count(n.Log(), idle) > strings.Count(n.Log(), back) {
				waiting = append(waiting, n)
			} else {
				judging = append(judging, n)
			}
		}
		return len(waiting) == 2
	})
	for _, n := range judging[:2] {
		n.Kill()
	}
	s.Host.Down() // Not earlier: two dead nodes that have reported DOWN would keep the outage open.
	rig.Until(t, "a mail", func() bool { return len(s.Inbox.Mails()) >= 1 })
	for _, n := range waiting {
		rig.Until(t, "it judges again", func() bool { return strings.Contains(n.Log(), back) })
	}
	judging[2].Kill() // The log has no majority any more: two of five are left.
	s.Up(t)
	rig.Until(t, "people are notified of the end, by those who stood by", func() bool {
		for _, m := range s.Inbox.Mails() {
			if strings.HasPrefix(m.Subject, "UP ") {
				return true
			}
		}
		return false
	})
}
