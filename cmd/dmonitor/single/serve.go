package single

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
)

// lookEvery is how often a node that waits for others looks whether nodes.txt still names them.
const lookEvery = 10 * time.Second

// errOtherAgree ends the process's parts, which read the default for agree only when they are built. As an end
// because of settings, it counts as no crash.
var errOtherAgree = fmt.Errorf("%w: the default for agree has changed", proc.ErrUsage)

// Serve is proc.Serve. A node that has run with --init also notes its first other site, and starts again with the usual agree.
func Serve(ctx context.Context, e proc.Env, environ []string, log zerolog.Logger, parts []proc.Builder) error {
	s, err := readState(e.Data)
	if err != nil {
		return err
	}
	if s.exists() && e.BusURL == "" {
		g := &growth{state: s, fixed: isSet(environ, "AGREE")}
		parts = slices.Concat([]proc.Builder{g.part}, parts)
	}
	for {
		if err := proc.Serve(ctx, e, log, parts); !errors.Is(err, errOtherAgree) {
			return err
		}
	}
}

// growth follows whether the node is still alone.
type growth struct {
	state
	fixed bool // DMONITOR_AGREE is set
}

// part sets the default for the parts that are built after it. A process builds all parts again when nodes.txt gets other nodes.
func (g *growth) part(p *proc.Process) (proc.Part, error) {
	if !g.fixed {
		p.Env.Agree = g.agree(&p.Env)
	}
	return proc.Part{Name: "other sites", Run: func(ctx context.Context) error { return g.watch(ctx, p) }}, nil
}

func (g *growth) watch(ctx context.Context, p *proc.Process) error {
	others := make(chan struct{}, 1)
	sub, err := bus.Subscribe(p.Bus, events.AllPresence, func(n events.Presence) {
		if n.Site != p.Env.Site && len(others) == 0 {
			others <- struct{}{}
		}
	})
	if err != nil {
		return fmt.Errorf("listen for nodes: %w", err)
	}
	defer sub.Stop()
	look := proc.NewTicker(lookEvery)
	defer look.Stop()
	for !g.Grown {
		select {
		case <-ctx.Done():
			return nil
		case <-others:
			g.Grown = true
			if err := g.store(p.Env.Data); err != nil {
				p.Log.Warn().Err(err).Msg("can't note that there is another site; after a restart, this node decides alone until it hears that site")
			}
		case <-look.C:
			// The process itself starts again after a change of nodes.txt, unless a list is withdrawn that it couldn't use.
			if HasOtherNodes(&p.Env) || !p.Bus.Alone() {
				continue
			}
		}
		if agree := g.agree(&p.Env); !g.fixed && agree != p.Env.Agree {
			p.Log.Info().Msgf("an outage needs %s from now on; starting again", events.Count(agree, "site"))
			return errOtherAgree
		}
	}
	<-ctx.Done()
	return nil
}
