//go:build storm

package storm

import (
	"fmt"
	"strconv"
	"testing"
	"time"
)

// cost is the processor time of one outage on one node. It includes the checks that run meanwhile.
type cost struct{ down, up time.Duration }

// All checks fail at once, and then recover. People hear of all that and of nothing else, and a large storm costs about as much for each
// outage as a small one.
func TestStorm(t *testing.T) {
	small, large := sizes(t)
	var costs []cost
	for _, checks := range []int{small, large} {
		t.Run(strconv.Itoa(checks), func(t *testing.T) { costs = append(costs, storm(t, checks)) })
	}
	if len(costs) < 2 {
		return // A storm has failed, or -run has left it out.
	}
	compare := func(what string, ofSmall, ofLarge time.Duration) {
		ratio := float64(ofLarge) / float64(ofSmall)
		t.Logf("%s among %d takes %.2f times the processor time of one among %d", what, large, ratio, small)
		if ratio > 2 {
			t.Error("that is more than twice as much")
		}
	}
	compare("an outage", costs[0].down, costs[1].down)
	compare("an outage with its recovery", costs[0].down+costs[0].up, costs[1].down+costs[1].up)
}

func storm(t *testing.T, checks int) (each cost) {
	c := startCluster(t, checks)
	c.look()
	calm := c.peak

	each.down = c.measure(down, calm, func() {
		c.site.stop()
		c.awaitCommitted(checks / 2)
		c.other.broken.Store(true)
	})
	c.awaitOtherTeam(down)
	if checks >= 2000 && !c.inboxes.vast {
		t.Error("no mail has said how many outages are open")
	}
	waited := c.inboxes.otherTeamHeard(down).Sub(*c.other.firstFail.Load())
	t.Logf("the other team got its mail %v after its check first failed", waited.Round(10*time.Millisecond))

	each.up = c.measure(up, calm, func() {
		c.inboxes.recovered = true
		c.site.start()
		c.other.broken.Store(false)
	})
	c.awaitOtherTeam(up)

	for _, n := range c.nodes {
		if sent := c.metric(n, "dmonitor_notices_uncommitted_total"); sent > 0 {
			t.Errorf("%s has sent %d notifications without a majority", n.Name, sent)
		}
		if open := c.metric(n, "dmonitor_troubles_open"); open > 0 { // Their mails may still be on the way.
			t.Errorf("%s knows %d problems of dmonitor itself", n.Name, open)
		}
	}
	c.look()
	return each
}

// measure calls begin, and waits until everybody has heard a state of all checks. It prints what that has cost, and returns the processor
// time for each check and node. calm is a node's memory before the storm.
func (c *cluster) measure(state string, calm int64, begin func()) time.Duration {
	c.t.Helper()
	began, used, mails := time.Now(), c.cpu(), c.inboxes.mails
	c.peak = 0
	begin()
	c.awaitMailed(state, c.checks)
	each := (c.cpu() - used) / time.Duration(c.checks*len(c.nodes))
	c.t.Logf("%d times %s: %v, %d mails; %.1f ms and %d kB for each on each node; a node's own memory was %d MB before the storm, and now %d MB at most",
		c.checks, state, time.Since(began).Round(time.Second), c.inboxes.mails-mails,
		each.Seconds()*1000, (c.peak-calm)/int64(c.checks)>>10, calm>>20, c.peak>>20)
	return each
}

func (c *cluster) awaitCommitted(outages int) {
	c.t.Helper()
	c.await(fmt.Sprintf("%d outages are committed", outages), func() bool { return c.opened.Load() >= int64(outages) })
}

func (c *cluster) awaitMailed(state string, checks int) {
	c.t.Helper()
	c.await(fmt.Sprintf("everybody gets %s for %d checks", state, checks), func() bool { return c.inboxes.least(state) >= checks })
}

func (c *cluster) awaitOtherTeam(state string) {
	c.t.Helper()
	c.await("the other team gets its "+state, func() bool { return !c.inboxes.otherTeamHeard(state).IsZero() })
}

// Two nodes die in the middle of the backlog. The third one notifies people of every outage that was decided, committed or not.
func TestMajorityIsLost(t *testing.T) {
	checks := backlogSize(t)
	c := startCluster(t, checks)
	c.site.stop()
	c.awaitCommitted(checks / 2)
	c.inboxes.nodesDied = true
	c.kill(c.nodes[1:]...)
	before := c.inboxes.least(down)

	// The node may still be working through the votes of the dead ones, so the number is read again when it is reached.
	decided := int(c.opened.Load())
	for mailed := 0; mailed < decided; {
		c.awaitMailed(down, decided)
		mailed = c.inboxes.least(down)
		decided = c.metric(c.nodes[0], "dmonitor_outages_open", "dmonitor_decisions_uncommitted")
	}
	t.Logf("%d outages were decided; people had heard of %d when the nodes died", decided, before)
	if before >= decided {
		t.Error("there was no backlog, so this shows nothing: take a larger BACKLOG, and SIZES to match")
	}
}

// One node is killed and started in the middle of the backlog, and later all three are. People hear of every outage, and of every recovery.
func TestRestarts(t *testing.T) {
	checks := backlogSize(t)
	c := startCluster(t, checks)
	c.site.stop()
	c.awaitCommitted(checks / 4)
	c.inboxes.nodesDied = true
	c.restart(c.nodes[2])
	c.awaitCommitted(checks * 3 / 4)
	if c.inboxes.least(down) == checks {
		t.Error("there was no backlog, so this shows nothing: take a larger BACKLOG, and SIZES to match")
	}
	c.restart(c.nodes...)
	c.awaitMailed(down, checks)

	c.inboxes.recovered = true
	c.site.start()
	c.awaitMailed(up, checks)
	c.awaitReady()
}
