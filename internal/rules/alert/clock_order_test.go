package alert_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
)

// post delivers reports at random moments while the arbiters work. Only the reports from one node to another keep their order.
type post struct {
	*world
	underWay [3][3][]func() // from, to
}

func (p *post) step() {
	to := p.rand.IntN(len(p.nodes))
	queue := &p.underWay[p.rand.IntN(len(p.nodes))][to]
	switch {
	case len(*queue) > 0 && p.rand.IntN(3) == 0:
		(*queue)[0]()
		*queue = (*queue)[1:]
	case p.rand.IntN(20) == 0:
		p.read(p.nodes[to], false)
	default:
		p.work(p.nodes[to])
	}
}

// ask goes on as an intake does: after two receipts, or after one that says behind which time the report is.
func (p *post) ask(from int, r alert.Report, again bool) (behind time.Time) {
	r.Node = p.nodes[from].name
	reports := []alert.Report{r.Tidied()}
	receipts := 0
	for to, n := range p.nodes {
		p.underWay[from][to] = append(p.underWay[from][to], func() {
			receipts++
			if after, isBehind := n.book.Behind(reports, p.clock(n))[r.ID()]; isBehind && !again {
				behind = moment.Later(behind, after)
				return
			}
			n.book.Take(reports, false, p.clock(n))
		})
	}
	for receipts < 2 && behind.IsZero() {
		p.step()
	}
	return behind
}

// A busy arbiter may learn of an outage before it takes the firing, or take the resolve first. The resolve ends the alert all the same.
func TestAResolveEndsAFastClocksAlertInAnyOrder(t *testing.T) {
	t.Parallel()
	for seed := range uint64(400) {
		p := post{world: newWorld(t, seed, alert.DefaultLimits)}
		p.nodes[1].ahead = time.Duration(seed%2) * time.Minute // Otherwise only its intake is ahead.
		firing := fire("a")
		firing.Received = p.now.Add(time.Minute)
		p.ask(1, firing, false)

		end := resolve("a")
		end.Received = p.now
		end.Received = p.ask(0, end, false).Add(alert.Tick)
		p.ask(0, end, true)
		for range 500 {
			p.step()
		}
		p.pass(2*time.Minute, 5*time.Second)
		if got := p.story(firing); got != "[opened closed]" {
			t.Errorf("seed %d: %s", seed, got)
		}
	}
}
