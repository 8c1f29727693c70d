//go:build cluster

package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// One, two or all nodes end during an outage, politely or not, and start again. A restarted node knows that the check is
// down and that people were notified: there is no second event and no second mail. If no node could see the recovery, people
// are notified of it once when the nodes are back.
func TestRestartDuringAnOutage(t *testing.T) {
	t.Parallel()
	s := newStage(t, 3, 1)
	for _, c := range []struct {
		kind      kind
		nodes     []int
		upBetween bool
		away      time.Duration
	}{
		{kill, []int{2}, false, 0},
		{stop, []int{0}, false, 0},
		{kill, []int{0, 1}, false, 0},
		{stop, []int{1, 2}, false, 0},
		{kill, []int{0, 1, 2}, false, 0},
		{stop, []int{0, 1, 2}, false, 0},
		{stop, []int{0, 1, 2}, true, 0},
		{kill, []int{1, 2}, true, 0},
		{kill, []int{0, 1, 2}, true, 35 * time.Second}, // After more than half a minute, results from before don't count.
	} {
		t.Logf("%+v", c)
		gaps := s.countGaps()
		s.down(0)
		s.awaitNotified("opened", 0)
		var gone []*actor
		for _, i := range c.nodes {
			gone = append(gone, s.nodes[i])
		}
		s.takeAway(c.kind, gone...)
		if c.upBetween {
			s.up(0)
		}
		started := time.Now().Add(c.away)
		s.until("the time is over for which they are away", func() bool { return !time.Now().Before(started) })
		s.bringBack(gone...)
		if !c.upBetween {
			if n, want := s.countMails(checkName(0), "closed"), (s.outages[checkName(0)]-1)*len(recipients); n != want {
				t.Errorf("%+v: %d closing mails while it is down, want the %d of before", c, n, want)
			}
			s.up(0)
		}
		s.awaitNotified("closed", 0)
		if c.away > 0 {
			s.until("each node has noticed that dmonitor did not run there", func() bool { return s.countGaps()-gaps == len(s.nodes) })
		}
		if late := s.closingContains("dmonitor did not run"); late != (c.away > 0) {
			t.Errorf("%+v: the mail says that dmonitor did not run: %v, want %v", c, late, c.away > 0)
		}
	}
	s.finish()
	stopAll(t, s)
}

// countGaps counts how often nodes have found at their start that dmonitor had not run there for more than half a minute.
func (s *stage) countGaps() (n int) {
	for _, a := range s.nodes {
		n += strings.Count(a.Log(), "dmonitor did not run here for")
	}
	return n
}

// closingContains reports whether a mail about the last recovery contains a text.
func (s *stage) closingContains(text string) bool {
	last := ""
	for _, l := range slices.Backward(s.post.Letters()) {
		all, _ := deliveriesIn(l)
		for _, x := range all {
			if x.event != "closed" || last != "" && x.thread != last {
				continue
			}
			last = x.thread
			if strings.Contains(strings.Join(strings.Fields(l.Text), " "), text) {
				return true
			}
		}
	}
	return false
}

// A node was frozen for longer than the others wait for it. When it wakes up, its decisions are out of date. It writes no
// event, and sends no mail that another node has sent meanwhile.
func TestFrozenNodeSaysNothingOld(t *testing.T) {
	t.Parallel()
	s := newStage(t, 3, 2)
	t.Run("while it is down", func(t *testing.T) {
		s.down(0)
		s.awaitNotified("opened", 0)
		s.sleep(s.nodes[2], func() {
			s.up(0)
			s.awaitNotified("closed", 0)
			s.down(1)
			s.awaitNotified("opened", 1)
		})
		s.up(1)
		s.awaitNotified("closed", 1)
	})
	t.Run("while a round is open", func(t *testing.T) {
		start := map[*subscriptions]int{}
		for _, e := range s.subscriptions() {
			start[e] = e.confirms.Count()
		}
		s.down(0)
		s.until("a round", func() bool {
			return slices.ContainsFunc(s.subscriptions(), func(e *subscriptions) bool { return e.confirms.Count() > start[e] })
		})
		s.sleep(s.nodes[0], func() {
			s.awaitNotified("opened", 0)
			s.up(0)
			s.awaitNotified("closed", 0)
		})
	})
	t.Run("while the mail is under way", func(t *testing.T) {
		t.Run("the mail server has the recipient", func(t *testing.T) { s.freezeSender(t, rig.Envelope) })
		t.Run("the mail server has the whole mail", func(t *testing.T) { s.freezeSender(t, rig.Content) })
	})
	// The mail to the other recipient may have been accepted at that very moment, and sent again: that is excused.
	s.finish()
	stopAll(t, s)
}

// sleep freezes a node for longer than the others wait for it, and meanwhile runs a function.
func (s *stage) sleep(a *actor, meanwhile func()) {
	s.t.Helper()
	s.takeAway(freeze, a)
	awake := time.Now().Add(25 * time.Second)
	meanwhile()
	s.until(fmt.Sprintf("%v have passed", time.Until(awake)), func() bool { return time.Now().After(awake) })
	s.bringBack(a)
}

// freezeSender freezes a mailer while the mail server has not accepted its mail yet. Another mailer sends the notice then,
// and the first one must notice that when it continues.
func (s *stage) freezeSender(t *testing.T, at rig.Step) {
	t.Helper()
	caught := make(chan int, 1)
	release := make(chan struct{})
	s.post.Watch(func(step rig.Step, l *rig.Letter) error {
		if step != at {
			return nil
		}
		select {
		case caught <- l.By:
			<-release
			if at == rig.Content {
				return rig.ErrNotNow
			}
		default:
		}
		return nil
	})
	defer s.post.Watch(nil)
	s.down(0)
	var sender *actor
	s.until("a mail under way", func() bool {
		select {
		case i := <-caught:
			sender = s.nodes[i]
			return true
		default:
			return false
		}
	})
	s.sleep(sender, func() {
		close(release)
		s.awaitNotified("opened", 0)
	})
	s.up(0)
	s.awaitNotified("closed", 0)
}
