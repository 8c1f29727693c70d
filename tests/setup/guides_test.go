//go:build setup

package setup

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// TestGuidesInARow follows "Getting started", and then "A team's setup" on the same cluster.
func TestGuidesInARow(t *testing.T) {
	t.Parallel()
	s := newTeam(t)
	s.getStarted()
	s.ahead = rig.Session(t, teamPage)
	s.followTeamPage()
	contains(t, s.machines[1].run("dmonitor whom shop.example.com/health"), "you@example.com") // Only the first page has these two.
}

func (s *team) getStarted() {
	// The world has its own ntfy, and no terminal at which setup could ask for the heartbeat.
	here := strings.NewReplacer("ntfy.sh", "ntfy.example.com", "dmonitor setup", "dmonitor setup --heartbeat-url-file ~/vault/heartbeat")
	for _, c := range rig.Session(s.t, startPage) {
		if strings.HasPrefix(c.Command, "sudo ") { // The admin has the program already.
			continue
		}
		c.Command = here.Replace(c.Command)
		for i, line := range c.Shown {
			c.Shown[i] = withoutQuestions.Replace(line)
		}
		s.ahead = append(s.ahead, c)
	}
	s.typeUpTo("dmonitor ack")
	s.awaitMails("DOWN backup on db.example.com", 1)
	s.drills++
	s.typeTheRest()
	s.awaitMails("UP backup on db.example.com", 1)
}
