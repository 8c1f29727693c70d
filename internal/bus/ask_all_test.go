package bus_test

import (
	"context"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// lostPacket is how long an answer takes at a round trip of 300 ms, if TCP sends a packet again.
const lostPacket = 800 * time.Millisecond

func questionsWait(t *testing.T, c *bustest.Cluster) {
	asker := c.Bus(0)
	for i := range c.Len() {
		sub, err := c.Bus(i).AnswerHealth(func() events.Health { return events.Health{Node: c.Name(i)} })
		must(t, err)
		defer sub.Stop()
	}
	eventually(t, "the questions end with the last answer", func() bool {
		ctx, stop := context.WithTimeout(t.Context(), lostPacket)
		defer stop()
		members, _ := asker.AskMembers(ctx)
		health, _ := asker.AskHealth(ctx)
		return len(members) == 3 && len(health) == 3 && ctx.Err() == nil
	})

	sub, err := c.Client(t).AnswerHealth(func() events.Health {
		<-time.After(lostPacket)
		return events.Health{Node: c.Name(1)}
	})
	must(t, err)
	defer sub.Stop()
	eventually(t, "the late answer of a node's second process counts", func() bool {
		health, _ := asker.AskHealth(t.Context())
		return len(health) == 4
	})

	eventually(t, "the late answer of a member counts", func() bool {
		c.CutPair(0, 1)
		time.AfterFunc(lostPacket, func() { c.HealPair(0, 1) })
		members, _ := asker.AskMembers(t.Context())
		return len(members) == 3
	})
}
