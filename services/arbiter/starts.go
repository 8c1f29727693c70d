package arbiter

import (
	"context"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// starts notices that a node has started.
type starts struct {
	instances map[string]string // by node; owned by the goroutine that receives presences
	noticed   chan struct{}
}

func newStarts() starts {
	return starts{instances: map[string]string{}, noticed: make(chan struct{}, 1)}
}

func (s starts) hear(p *events.Presence) {
	if s.instances[p.Node] == p.Instance {
		return
	}
	s.instances[p.Node] = p.Instance
	select {
	case s.noticed <- struct{}{}:
	default: // One question is enough for all of them.
	}
}

// watchStarts asks whether a node keeps dying, as soon as one has started. That node, or this one, may not live until watchRecipients asks.
func (a *Arbiter) watchStarts(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-a.starts.noticed:
		}
		if all, err := a.bus.AskHealth(ctx); err == nil {
			a.putTrouble(ctx, trouble.Answered{All: all})
		}
	}
}
