package prober

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// listEvery is how often the plugin folders are read, which takes two system calls for each plugin. A run doesn't depend on the
// list: it finds its plugin by itself.
const listEvery = 3 * time.Second

// compareEvery is how often the prober looks for people's own plugins with the name of an included one. That follows each link.
const compareEvery = time.Minute

// arbiterPatience is how long the arbiter beside this prober may judge nothing until the other nodes learn that it doesn't work, and one of
// them takes its place. A new configuration with very many checks keeps it busy for seconds.
const arbiterPatience = 15 * time.Second

// publishPresence publishes this node's presence at once and then each second, until ctx ends. Before each time it drops the
// requests that waited too long, so that the numbers in the presence are current.
func (p *Prober) publishPresence(ctx context.Context) {
	tick := proc.NewTicker(events.PresenceInterval)
	defer tick.Stop()
	for {
		p.expire(ctx)
		p.reportWorker(time.Now())
		p.uplink.Tick(ctx)
		pr := p.presence()
		p.outbox.flush()
		if err := p.o.Bus.Publish(&pr); err != nil {
			p.sampled.silent.WithLevel(busErrorLevel(err)).Err(err).Msg("can't publish that this node is up")
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// publishLeaving publishes the last presence. Without it the others would wait for five seconds before they count this node
// as down. A process that yields its name to another one doesn't send it: the node is still up.
func (p *Prober) publishLeaving() {
	ctx, cancel := context.WithTimeout(context.Background(), leavingTimeout)
	defer cancel()
	pr := p.presence()
	pr.Leaving = true
	err := p.o.Bus.Publish(&pr)
	if err == nil {
		err = p.o.Bus.Flush(ctx)
	}
	if err != nil {
		p.log.WithLevel(busErrorLevel(err)).Err(err).Msg("can't publish that this node leaves")
	}
}

// busErrorLevel returns the log level for an error of the bus, which itself logs a lost connection.
func busErrorLevel(err error) zerolog.Level {
	if errors.Is(err, bus.ErrNotConnected) {
		return zerolog.DebugLevel
	}
	return zerolog.WarnLevel
}

// presence returns this node's presence. Only one goroutine may call it.
func (p *Prober) presence() events.Presence {
	now := time.Now()
	if p.o.Socket != "" || len(p.plugins) == 0 || now.Sub(p.listed) >= listEvery {
		p.plugins, p.listed = p.runner.Plugins(), now // reads folders: not under the lock
	}
	if now.Sub(p.compared) >= compareEvery {
		p.own = plugin.Finder{Dirs: p.o.PluginDirs}.Replaced()
		p.compared = now
	}
	if p.o.SiteProof != nil && now.Sub(p.proved) >= listEvery {
		p.proof, p.proved = p.o.SiteProof(), now // may read a file
	}
	isOffline := p.uplink.IsOffline()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastPresence = time.Now()
	return events.Presence{
		Node: p.o.Node, Site: p.o.Site, Version: p.o.Version, Instance: p.conflict.instance,
		Plugins: p.withBuiltIn(workingPlugins(slices.Clone(p.plugins), p.withheld)), Withheld: p.withheld, Running: p.queue.Running(), Late: p.queue.Late(),
		Own: p.own, SiteProof: p.proof, Format: events.Format, Arbiter: p.o.Arbiter != nil && p.o.Arbiter.Beats(arbiterPatience),
		Offline: isOffline,
	}
}

// handlePresence handles a presence with this node's name.
func (p *Prober) handlePresence(pr events.Presence, giveUp context.CancelCauseFunc) {
	yield, err := p.conflict.observe(pr, time.Now())
	if err != nil {
		p.sampled.rival.Error().Err(err).Str("site", pr.Site).
			Msg("two processes use one node's name, so only one of their votes counts; give one of them another DMONITOR_NODE or, if it uses credentials, credentials for another name")
	}
	if yield {
		giveUp(err)
	}
}
