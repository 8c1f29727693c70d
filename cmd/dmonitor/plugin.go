package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
	"github.com/dmonitor/dmonitor/services/prober"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/runner"
)

// withPlugins adds the included plugins to those that a part finds. A separate process for plugins does that itself.
func withPlugins(build proc.Builder) proc.Builder {
	return func(p *proc.Process) (proc.Part, error) {
		if p.Env.PluginSocket != "" {
			return build(p)
		}
		further, err := shippedPlugins(filepath.Join(p.Env.Data, "plugins"))
		if err != nil {
			p.Log.Warn().Err(err).Msg("the shipped plugins are missing")
		}
		p.Env.Plugins = append(p.Env.Plugins, further...)
		return build(p)
	}
}

// shippedPlugins returns an additional folder for the included plugins. If they are installed, it returns none. Otherwise it returns dir,
// filled with links to this binary, which contains all of them.
func shippedPlugins(dir string) ([]string, error) {
	if _, err := os.Stat(child.ShippedPlugins); err == nil {
		return nil, nil
	}
	return []string{dir}, linkPlugins(dir)
}

// linkPlugins fills dir with links named check_* to this binary.
func linkPlugins(dir string) error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find my own binary: %w", err)
	}
	if err := plugins.Link(self, dir); err != nil {
		return fmt.Errorf("link the shipped plugins: %w", err)
	}
	return nil
}

type pluginCmd struct {
	Test string   `arg:"" help:"The test, such as ssh for the plugin check_ssh."`
	Host string   `arg:"" help:"The host, such as www.example.com."`
	Args []string `arg:"" optional:"" passthrough:"" help:"Arguments for the plugin, after the host. The default is those in the check's file."`
	User string   `placeholder:"NAME" help:"User to run it as (default: the one who runs the service's plugins, if you are root and it has one for them)."`
	JSON bool     `name:"json" help:"Print as JSON."`
}

// Help is shown under the command's flags.
func (pluginCmd) Help() string {
	return "Options for the plugin follow after --. To list them:\n\n" +
		"    dmonitor plugin https www.example.com -- --help"
}

// Run runs a plugin as the prober would.
func (c pluginCmd) Run(a *app) error {
	e, err := a.env()
	if err != nil {
		return err
	}
	check := events.Check{Host: c.Host, Test: c.Test}
	if err := check.Validate(); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	who, err := c.user()
	if err != nil {
		return err
	}
	answer, err := c.run(a, e, check, who)
	if err != nil {
		return err
	}
	down := exitIf(answer.Status.Vote() != events.Up)
	if c.JSON {
		return printJSON(a.stdout, c.result(e, check, answer), down)
	}
	fmt.Fprintf(a.stdout, "%s  %s  (%s, counts as %s)\n", check, answer.Output, answer.Status, voteNames[answer.Status.Vote()])
	if answer.Detail != "" {
		fmt.Fprintln(a.stdout, answer.Detail)
	}
	fmt.Fprintf(a.stdout, "took %s", answer.Elapsed.Round(time.Microsecond))
	if answer.Path != "" {
		fmt.Fprintf(a.stdout, ", by %s", answer.Path)
	}
	if who != nil {
		fmt.Fprintf(a.stdout, ", as user %s", who.Username)
	}
	fmt.Fprintln(a.stdout)
	return down
}

// user returns the user to run the plugin as; nil: the user who runs this command.
func (c pluginCmd) user() (*user.User, error) {
	if c.User != "" {
		u, err := user.Lookup(c.User)
		if err != nil {
			return nil, fmt.Errorf("%w: --user %s: %w", proc.ErrUsage, c.User, err)
		}
		if u.Uid == strconv.Itoa(os.Geteuid()) {
			return nil, nil
		}
		return u, nil
	}
	if os.Geteuid() != 0 {
		return nil, nil
	}
	return machine.PluginUser(machine.UnitDirs), nil
}

// run runs the plugin. It removes its temporary folder before anything is printed, because writing to a closed pipe (as with "| head -1")
// ends the process at once.
func (c pluginCmd) run(a *app, e proc.Env, check events.Check, who *user.User) (answer plugin.Answer, err error) {
	run, err := c.definition(e, check)
	if err != nil {
		return answer, err
	}
	secrets := a.secrets(&e)
	if who != nil {
		err = machine.AsUser(a.ctx, who, machine.PluginOptions(&e), a.stderr, func(r *runner.Client) error {
			answer = prober.RunWithSecrets(a.ctx, r, run, secrets)
			return nil
		})
		return answer, err
	}
	dir, err := os.MkdirTemp("", "dmonitor-plugins-")
	if err != nil {
		return plugin.Answer{}, fmt.Errorf("create a folder for the shipped plugins: %w", err)
	}
	defer os.RemoveAll(dir)
	further, err := shippedPlugins(dir)
	if err != nil {
		return plugin.Answer{}, err
	}
	r, err := plugin.NewRunner(machine.PluginOptions(&e, further...))
	if err != nil {
		return plugin.Answer{}, err
	}
	defer r.Close()
	return prober.RunWithSecrets(a.ctx, r, run, secrets), nil
}

// secrets reads secrets from this host's folder, and asks the cluster for those that aren't there.
func (a *app) secrets(e *proc.Env) prober.Secrets {
	return func(name string) (events.SecretValue, error) {
		if value, err := confdir.Secret(os.DirFS(e.Config), name); !errors.Is(err, fs.ErrNotExist) {
			return value, err
		}
		ring, err := e.LoadKey()
		var contributions []events.Contribution
		if ring != nil {
			contributions, err = a.contributions()
		}
		if err != nil {
			return events.SecretValue{}, fmt.Errorf("this host has no file %s/%s, and can't ask the cluster for it: %w", confdir.SecretsDir, name, err)
		}
		return proc.OpenSecret(events.Merge(contributions), name, ring, e.Config)
	}
}

// contributions returns the configuration of each node.
func (a *app) contributions() ([]events.Contribution, error) {
	return a.readSources(func(ctx context.Context, b *bus.Bus) ([]events.Contribution, error) { return b.Contributions(ctx) })
}

// readSources connects as an operator, and calls read.
func (a *app) readSources(read func(context.Context, *bus.Bus) ([]events.Contribution, error)) ([]events.Contribution, error) {
	b, _, err := a.connect()
	if err != nil {
		return nil, err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	return read(ctx, b)
}

// result returns the result that the prober would publish.
func (c pluginCmd) result(e proc.Env, check events.Check, a plugin.Answer) *events.Result {
	return &events.Result{
		V: events.Version, ID: "by-hand", Node: e.Node, Site: e.Site, Check: check, Status: a.Status, Output: a.Output, Detail: a.Detail,
		Perf: a.Perf, Started: a.Started, Elapsed: events.Millis(a.Elapsed), Response: a.Response(), Probe: a.Probe, Reply: a.Reply,
	}
}

var voteNames = map[events.Vote]string{events.Up: "up", events.Down: "down", events.None: "no vote"}

// definition reads the plugin, arguments and timeout from the check's file, if there is one. Arguments on the command line replace those of
// the file.
func (c pluginCmd) definition(e proc.Env, check events.Check) (events.Run, error) {
	run := events.Run{Check: check, Plugin: check.Test, Timeout: events.Millis(e.Timeout)}
	snapshot, problems := confdir.Read(os.DirFS(e.Config), e.Defaults())
	merged := events.Merge([]events.Contribution{{Checks: snapshot.Checks, Hosts: snapshot.Hosts}})
	if d, ok := merged.Checks[check]; ok {
		run = d.Run
	} else if err := mistakesOf(check, snapshot, problems); err != nil && len(c.Args) == 0 {
		return run, err // The defaults would test something else, and may be OK.
	}
	run = run.At(merged.Hosts[check.Host].Address)
	address := cmp.Or(run.Address, check.Host)
	further := c.Args
	if len(further) > 0 && further[0] == "--" { // kong doesn't remove it
		further = further[1:]
	}
	run, secrets := run.Unwrap()
	if len(further) > 0 {
		run.Args = append([]string{address}, further...)
		secrets = slices.Compact(slices.Sorted(slices.Values(append(secrets, confdir.Logins(run)...))))
	}
	if len(run.Args) == 0 {
		run.Args = []string{address}
	}
	return run.WithSecrets(secrets), nil
}

// mistakesOf returns the mistakes in the files that would define a check: its own, and those of its host's groups.
func mistakesOf(check events.Check, s confdir.Snapshot, problems confdir.Problems) error {
	files := []string{path.Join(confdir.HostsDir, check.Host, check.Test)}
	for _, h := range s.Hosts {
		for _, group := range h.Groups {
			if h.Host == check.Host {
				files = append(files, path.Join(confdir.GroupsDir, group, check.Test))
			}
		}
	}
	return slices.DeleteFunc(problems, func(p confdir.Problem) bool { return p.Line == 0 || !slices.Contains(files, p.File) }).Err()
}
