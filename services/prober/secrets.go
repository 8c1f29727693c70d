package prober

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// Secrets returns the value of a secret, or an error that says why this node hasn't got it.
type Secrets func(name string) (events.SecretValue, error)

// RunWithSecrets runs a check as a job describes it. If one of its secrets is missing, nothing runs and the result is unknown.
func RunWithSecrets(ctx context.Context, r Runner, run events.Run, secrets Secrets) plugin.Answer {
	run, names := run.Unwrap()
	var given []plugin.Secret
	for _, name := range names {
		value, err := secrets.forCheck(name)
		if err != nil {
			return plugin.Answer{Started: time.Now(), Verdict: plugin.Judge(plugin.Seen{NotRun: fmt.Errorf("not run: %w", err)})}
		}
		given = append(given, plugin.Secret{Name: name, Value: value})
	}
	return r.Run(ctx, run, given...)
}

func (s Secrets) forCheck(name string) (events.SecretValue, error) {
	switch {
	case name == events.BeatSecret, name == events.ProviderSecret, name == events.ClusterSecret, name == events.HeartbeatSecret:
		return events.SecretValue{}, fmt.Errorf("no check may use the secret %s", name)
	case s == nil:
		return events.SecretValue{}, fmt.Errorf("the secret %s is missing", name)
	}
	return s(name)
}

// run runs a check. This is the place for a reserved plugin that is built into the prober; withBuiltIn announces it.
func (p *Prober) run(ctx context.Context, run events.Run) plugin.Answer {
	if run.Plugin == events.BeatPlugin && p.o.Beats != nil {
		started := time.Now()
		r := p.o.Beats(ctx, run)
		v := plugin.Verdict{Status: r.Status, Output: r.Output, Perf: r.Perf, AwaitsBeat: r.AwaitsBeat}
		return plugin.Answer{Verdict: v, Started: started, Elapsed: time.Since(started), Stopped: ctx.Err() != nil}
	}
	if inner, _ := run.Unwrap(); inner.Plugin == events.RestrictedPlugin {
		return p.runRestricted(ctx, run)
	}
	if run.Plugin != events.SecretsPlugin {
		return p.runner.Run(ctx, run)
	}
	return RunWithSecrets(ctx, p.runner, run, p.o.Secrets)
}

// withBuiltIn adds the reserved plugins that the prober itself provides to those of its runner.
func (p *Prober) withBuiltIn(plugins []string) []string {
	if len(plugins) > 0 {
		plugins = append(plugins, events.SecretsPlugin)
	}
	if p.o.Beats != nil {
		plugins = append(plugins, events.BeatPlugin)
	}
	return plugins
}

// merged is what a prober knows of the merged configuration. A remote prober knows nothing.
type merged struct {
	process *proc.Process
	latest  atomic.Pointer[events.Catalog]
	parents atomic.Pointer[map[string][]events.Check] // by host
}

// follow keeps it up to date until ctx ends. Only a member of the bus and a process with the cluster key may read the configuration.
func (m *merged) follow(ctx context.Context) {
	p := m.process
	if p.Env.BusURL != "" && (p.Env.BusCreds != "" || p.Ring() == nil) {
		return
	}
	err := p.Bus.FollowCatalog(ctx, func(c events.Catalog) {
		m.latest.Store(&events.Catalog{Secrets: c.Secrets, Hosts: c.Hosts})
		m.parents.Store(new(cover.AllParents(&c)))
	})
	if ctx.Err() == nil {
		p.Log.Error().Err(err).Msg("can't follow the configuration; checks get only the secrets in this node's own folder")
	}
}

func (m *merged) catalog() events.Catalog {
	if c := m.latest.Load(); c != nil {
		return *c
	}
	return events.Catalog{}
}

func (m *merged) secret(name string) (events.SecretValue, error) {
	return m.process.Secret(m.catalog(), name)
}

func (m *merged) parentsOf(host string) []events.Check {
	if all := m.parents.Load(); all != nil {
		return (*all)[host]
	}
	return nil
}
