//go:build netns

package netns

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Two jobs report to one node, which then loses its network but goes on running. One job dies meanwhile. The operators learn that the checks
// are blind. When the network is back, only the dead job has an outage.
func TestReceiverOfBeatsIsCutOff(t *testing.T) {
	s := newStage(t, settings{env: []string{"DMONITOR_GRACE=30s"}}) // Otherwise a check may be blind for five minutes.
	etc, jobs := filepath.Join(s.nodes[one].dir, "etc"), map[string]*rig.Job{}
	rig.WritePing(t, etc)
	for _, check := range []string{"alive/job", "dead/job"} {
		rig.Write(t, filepath.Join(etc, "hosts.d", check), "expect: every 5s\ngrace: 7s\ninterval: 2s\n")
		jobs[check] = rig.StartJob(t, func() bool {
			return s.machines[web].Command("curl", "-fsS", "-m", "2", "--noproxy", "*", "http://"+addrs[one]+":8081"+rig.BeatPath(check)).Run() == nil
		})
		jobs[check].Await(t)
	}
	mailed := func(words string) bool {
		return slices.ContainsFunc(s.inbox.Mails(), func(m inbox.Mail) bool {
			return strings.Contains(strings.Join(strings.Fields(m.Subject+" "+m.Parts[0].Text), " "), words)
		})
	}
	s.pull(one)
	jobs["dead/job"].Dead.Store(true)
	rig.Until(t, "the operators are notified", func() bool { return mailed("node-1, which usually receives it, doesn't answer") })
	s.plug(one)
	rig.Until(t, "a warning about the gap", func() bool {
		// The warning lasts only until the next run is overdue, and not every node has its turn in that time.
		all := slices.Concat(s.nodes[one].results.Events(), s.nodes[two].results.Events(), s.nodes[three].results.Events())
		return slices.ContainsFunc(all, func(e rig.TextEvent) bool {
			return strings.HasSuffix(e.Subject, ".dead") && strings.Contains(string(e.Data), "wasn't listening from")
		})
	})
	rig.Until(t, "the dead job has an outage", func() bool { return mailed("DOWN job on dead") })
	if out, _ := s.nodes[two].dmonitor("outages", "--json"); strings.Contains(out, "alive") {
		t.Errorf("a false alarm:\n%s", out)
	}
}
