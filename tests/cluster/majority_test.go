//go:build cluster

package cluster

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// grace is short in these tests, so that notifications about dmonitor itself come soon. Twice the grace is longer than the
// five seconds after which all arbiters consider a node down.
const grace = "DMONITOR_GRACE=4s"

// Of three nodes one is left. Its status names the nodes that are up, instead of claiming that the node can't be reached.
func TestStatusWithoutMajority(t *testing.T) {
	t.Parallel()
	s := rig.NewStage(t, 3, interval)
	rig.WaitClients(t, s.Nodes)
	s.WaitResults(t, rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.>"), 3)
	s.Nodes[1].Kill()
	s.Nodes[2].Kill()
	rig.Until(t, "the last node says that there is no majority", func() bool {
		out, code := s.Nodes[0].Run("status")
		return code == 1 && strings.Contains(out, "TROUBLE  there is no majority") && strings.Contains(out, "node-1 ") &&
			!strings.Contains(out, "\nnode-2 ") && strings.Contains(out, "BLIND")
	})
	if out, code := s.Nodes[0].Run("outages"); code != 0 || !strings.Contains(out, "no outages") {
		t.Errorf("outages: exit code %d\n%s", code, out)
	}
}

// Two of four nodes are left, and both have a copy of the log of acknowledgements. So an outage can be acknowledged, and
// what status reports about the majority doesn't deny that. When a copy is gone, too, ack reports that it wasn't stored.
func TestAckWithoutMajority(t *testing.T) {
	t.Parallel()
	s := newStage(t, 4, 1, grace)
	s.down(0)
	s.awaitNotified("opened", 0)
	copies := s.copies(events.StreamRemarks)
	without := slices.IndexFunc(s.nodes, func(a *actor) bool { return !slices.Contains(copies, a) })
	s.takeAway(kill, copies[2], s.nodes[without])
	s.until("status says that there is no majority, and what follows", func() bool {
		out, _ := copies[0].Run("status")
		return strings.Contains(out, "TROUBLE  there is no majority") && strings.Contains(out, "storing an outage or an acknowledgement can fail")
	})
	s.until("the outage is acknowledged", func() bool {
		out, code := copies[0].Run("ack", checkName(0))
		return code == 0 && strings.Contains(out, "Acknowledged "+checkName(0))
	})
	s.takeAway(kill, copies[1])
	if out, code := copies[0].Run("ack", checkName(0)); code != 1 || out != "" {
		t.Errorf("ack without a majority of the log's copies: exit code %d\n%s", code, out)
	}
}

// Two of four nodes are left, and the log can't be written. People are notified of what the two agree on, and the mail
// mentions the missing majority. When the others are back, the event is committed, and nobody is notified again.
func TestTwoOfFourTellAnOutage(t *testing.T) {
	t.Parallel()
	s := newStage(t, 4, 1, grace)
	gone := s.copies(events.StreamOutages)[:2]
	s.takeAway(kill, gone...)
	s.down(0)
	s.awaitNotified("opened", 0)
	s.wantUncommitted(t, "opened", true)
	s.awaitTrouble("majority", "began", 1)
	s.bringBack(gone...)
	s.awaitLog("opened")
	s.awaitTrouble("majority", "ended", 1)
	s.up(0)
	s.awaitNotified("closed", 0)
	s.wantUncommitted(t, "closed", false)
	s.notifiedOnce(t, 0)
	stopAll(t, s)
}

// journalHas reports whether a node has written down that somebody was notified of an outage.
func journalHas(a *actor, to string) bool {
	text, _ := os.ReadFile(filepath.Join(a.Data(), "told.log")) // There is none before the first entry.
	return slices.ContainsFunc(strings.Split(string(text), "\n"), func(line string) bool {
		return strings.Contains(line, ".outages.opened.") && strings.Contains(line, to)
	})
}

// The two nodes that notified people end too, and then all four start again. The journals on their disks say who was
// notified. So nobody is notified again, although no arbiter remembers its decisions.
func TestToldIsRememberedOnDisk(t *testing.T) {
	t.Parallel()
	s := newStage(t, 4, 1, grace)
	gone := s.copies(events.StreamOutages)[:2]
	s.takeAway(kill, gone...)
	s.down(0)
	s.awaitNotified("opened", 0)
	s.awaitTrouble("majority", "began", 1)
	for _, to := range recipients { // A sender that dies between the server's reply and its journal may send twice.
		s.until("a journal has the mail to "+to, func() bool {
			return slices.ContainsFunc(s.nodes, func(a *actor) bool { return journalHas(a, to) })
		})
	}
	s.takeAway(kill, s.healthyNodes()...)
	s.bringBack(s.nodes...)
	s.awaitLog("opened")
	s.up(0)
	s.awaitNotified("closed", 0)
	s.awaitQuiet()
	for _, event := range []string{"opened", "closed"} {
		if got := s.countMails(checkName(0), event); got != len(recipients) {
			t.Errorf("notified %d times that it %s, want %d", got, event, len(recipients))
		}
	}
	stopAll(t, s)
}

// The same when an outage ends. Three sites have to agree, so that the two missing ones can't keep it open.
func TestTwoOfFourTellARecovery(t *testing.T) {
	t.Parallel()
	s := newStage(t, 4, 1, grace, "DMONITOR_AGREE=3")
	s.down(0)
	s.awaitNotified("opened", 0)
	s.wantUncommitted(t, "opened", false)
	awaitRecorded(t, s.nodes[0].Node, recipients...)
	gone := s.copies(events.StreamOutages)[1:]
	s.takeAway(kill, gone...)
	s.up(0)
	s.awaitNotified("closed", 0)
	s.wantUncommitted(t, "closed", true)
	s.awaitTrouble("majority", "began", 1)
	s.bringBack(gone...)
	s.awaitLog("closed")
	s.awaitTrouble("majority", "ended", 1)
	s.notifiedOnce(t, 0)
	stopAll(t, s)
}

// Two of three witnesses are gone, as many as an outage needs: they may still see the check down. So the outage stays open
// until they are back and report the check up.
func TestVanishingClosesNothing(t *testing.T) {
	t.Parallel()
	s := newStage(t, 4, 1, grace)
	s.down(0)
	s.awaitNotified("opened", 0)
	s.settle()
	s.takeAway(kill, s.nodes[0], s.nodes[1])
	s.up(0)
	for range 3 {
		s.settle()
	}
	if n := s.countMails(checkName(0), "closed"); n > 0 {
		t.Errorf("%d mails that it is up, while two that saw it down are gone", n)
	}
	s.bringBack(s.nodes[0], s.nodes[1])
	s.awaitNotified("closed", 0)
	s.end()
	stopAll(t, s)
}

// One of three nodes is left while a host goes down. It can't agree with any other, so nobody is notified of the host. The
// operators are notified once that there is no majority. When the others are back, everybody is notified of the outage,
// once.
func TestOneOfThreeTellsOperators(t *testing.T) {
	t.Parallel()
	s := newStage(t, 3, 1, grace)
	s.takeAway(kill, s.nodes[0], s.nodes[2])
	s.down(0)
	s.awaitTrouble("majority", "began", 1)
	s.settle()
	if n := s.countMails(checkName(0), "opened"); n > 0 {
		t.Errorf("%d mails of an outage that one node saw", n)
	}
	s.bringBack(s.nodes[0], s.nodes[2])
	s.awaitNotified("opened", 0)
	s.awaitTrouble("majority", "ended", 1)
	s.up(0)
	s.awaitNotified("closed", 0)
	s.end()
	for _, event := range []string{"began", "ended"} {
		if got := len(s.troubles("majority", event)); got != 1 {
			t.Errorf("notified %d times that the trouble %s, want once", got, event)
		}
	}
	stopAll(t, s)
}

// All three sites have to agree, and one is gone. The operators get one mail that lists the blind checks, and one mail when
// the checks aren't blind any more.
func TestBlindIsToldOnce(t *testing.T) {
	t.Parallel()
	s := newStage(t, 3, 3, grace, "DMONITOR_AGREE=3")
	for i, k := range []kind{kill, freeze} {
		s.takeAway(k, s.nodes[2])
		s.awaitTrouble("blind", "began", i+1)
		s.awaitTrouble("node node-3", "began", i+1)
		s.down(0)
		s.settle()
		s.bringBack(s.nodes[2])
		s.awaitNotified("opened", 0)
		s.up(0)
		s.awaitNotified("closed", 0)
		s.awaitTrouble("blind", "ended", i+1)
		s.awaitTrouble("node node-3", "ended", i+1)
		s.settle() // If the next fault hit the node that has just sent a mail, another one would send it again.
	}
	for _, l := range s.troubles("blind", "began") {
		for h := range s.hosts {
			if !strings.Contains(l.Text, checkName(h)) {
				t.Errorf("a blind check is missing: %s\n%s", checkName(h), l.Text)
			}
		}
	}
	s.end()
	for _, what := range []string{"blind", "node node-3"} {
		for _, event := range []string{"began", "ended"} {
			if got := len(s.troubles(what, event)); got != 2 {
				t.Errorf("notified %d times that %s %s, want twice", got, what, event)
			}
		}
	}
	stopAll(t, s)
}

// notifiedOnce waits until no more mails arrive, and counts them by check: an outage that was announced without a majority
// may have been decided anew, with another id.
func (s *stage) notifiedOnce(t *testing.T, h int) {
	t.Helper()
	s.awaitQuiet()
	for _, event := range []string{"opened", "closed"} {
		if got, want := s.countMails(checkName(h), event), len(recipients)*s.outages[checkName(h)]; got != want {
			t.Errorf("notified %d times that it %s, want %d", got, event, want)
		}
		if got := len(s.troubles("majority", map[string]string{"opened": "began", "closed": "ended"}[event])); got != 1 {
			t.Errorf("notified %d times that there is no majority, or is one again (%s), want once", got, event)
		}
	}
	if log, ok := s.readLog(); ok {
		if _, wrong := checkLog(log, s.outages); len(wrong) > 0 {
			t.Errorf("the log is wrong: %q", wrong)
		}
	}
}

// copies lists the nodes that have a copy of a stream, its leader first.
func (s *stage) copies(stream string) (all []*actor) {
	s.t.Helper()
	nc, err := nats.Connect("nats://"+s.healthyNodes()[0].Addr+":4222", rig.Login(s.t)...)
	if err != nil {
		s.t.Fatal(err)
	}
	defer nc.Close()
	var info struct {
		Cluster struct {
			Leader   string
			Replicas []struct{ Name string }
		}
	}
	s.until("the stream has three copies", func() bool {
		m, err := nc.Request("$JS.API.STREAM.INFO."+stream, nil, time.Second)
		return err == nil && json.Unmarshal(m.Data, &info) == nil && info.Cluster.Leader != "" && len(info.Cluster.Replicas) == 2
	})
	names := []string{info.Cluster.Leader, info.Cluster.Replicas[0].Name, info.Cluster.Replicas[1].Name}
	for _, name := range names {
		for _, a := range s.nodes {
			if fmt.Sprintf("node-%d", a.i+1) == name {
				all = append(all, a)
			}
		}
	}
	return all
}

// wantUncommitted checks whether the mails about the last event mention that there was no majority.
func (s *stage) wantUncommitted(t *testing.T, event string, want bool) {
	t.Helper()
	left := len(recipients)
	for _, l := range slices.Backward(s.post.Letters()) {
		all, _ := deliveriesIn(l)
		if left == 0 || len(all) == 0 || all[0].event != event {
			continue
		}
		left--
		if got := strings.Contains(strings.ToLower(l.Text), "sent without a majority"); got != want {
			t.Errorf("sent without a majority: %v, want %v:\n%s\n%s", got, want, l.Subject, l.Text)
		}
	}
}

// troubles lists the mails about dmonitor itself, of one kind.
func (s *stage) troubles(what, event string) (all []rig.Letter) {
	for _, l := range s.post.Letters() {
		if l.Header.Get("X-Dmonitor-Trouble") == what && l.Header.Get("X-Dmonitor-Event") == event {
			all = append(all, l)
		}
	}
	return all
}

func (s *stage) awaitTrouble(what, event string, n int) {
	s.t.Helper()
	s.until(fmt.Sprintf("mail %d that %s %s", n, what, event), func() bool { return len(s.troubles(what, event)) >= n })
}

// awaitLog waits until the log has one such event for each outage.
func (s *stage) awaitLog(event string) {
	s.t.Helper()
	s.until("the log has all outages", func() bool {
		log, ok := s.readLog()
		got := map[string]int{}
		for _, l := range log {
			if l.Event == event {
				got[l.check()]++
			}
		}
		for check, n := range s.outages {
			ok = ok && got[check] == n
		}
		return ok
	})
}
