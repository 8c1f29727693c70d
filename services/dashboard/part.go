package dashboard

import (
	"os"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/machine"
	"github.com/dmonitor/dmonitor/internal/base/moment/wallclock"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/desk/filedesk"
	"github.com/dmonitor/dmonitor/internal/desk/listdesk"
	"github.com/dmonitor/dmonitor/internal/proc"
	secrets "github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Part returns the dashboard as a part of a process, configured by its environment. It is served on the same port as the metrics.
func Part(p *proc.Process) (proc.Part, error) { return part(p, nil, nil) }

// PartWith is Part for the page of a whole node. Operators can add these tests there, and admins can edit the files, which vet checks.
func PartWith(tests []Test, vet apply.Vet) proc.Builder {
	return func(p *proc.Process) (proc.Part, error) {
		return part(p, tests, &filedesk.Desk{Bus: p.Bus, Node: apply.NodeOf(&p.Env), Key: p.Ring, Vet: vet, Page: p.Env.HTTPURL, Now: p.Clock.Now})
	}
}

func part(p *proc.Process, tests []Test, files *filedesk.Desk) (proc.Part, error) {
	env := p.FollowEnv()
	d, err := New(Options{
		Bus: p.Bus, Node: p.Env.Node, Version: proc.Version(), Log: p.Log,
		Names: p.Env.HTTPNames, Public: p.Env.HTTPPublic, Key: p.Ring, Problems: p.Problems, Access: access.Of(p), Lists: listdesk.Of(p),
		Config: p.Env.Config, Tests: tests, Editor: editor.Of(p), BeatAddress: beatAddress(p), Settings: channelSettings(p),
		LocalOnly: !p.Env.Insecure || p.Env.ForLAN(), Page: func() string { return env().HTTPURL },
		Now:         func() time.Time { return wallclock.Moved(time.Now(), -p.Clock.Ahead()) },
		Files:       files,
		LinkCommand: linkCommand(&p.Env),
		Manual:      installedManual(),
		ForLAN:      p.Env.ForLAN(),
	})
	if err != nil {
		return proc.Part{}, err
	}
	p.HTTP.Handle("/", d)
	p.SetLogin(d.behindLogin)
	return proc.Part{Name: "dashboard", Run: d.Run}, nil
}

// linkCommand returns Options.LinkCommand. A container doesn't know its name, but its id works as well.
func linkCommand(e *proc.Env) string {
	tool := machine.ContainerTool("/")
	if tool == "" || !e.ForLAN() {
		return ""
	}
	container, _ := os.Hostname()
	if !machine.IsContainerID(container) {
		container = "dmonitor" // as in the manual
	}
	return tool + " exec " + container + " dmonitor login"
}

func channelSettings(p *proc.Process) func(*events.Catalog, string) (events.ChannelSettings, error) {
	return func(c *events.Catalog, recipient string) (events.ChannelSettings, error) {
		i := slices.IndexFunc(c.Recipients, func(r events.Recipient) bool { return events.SameRecipient(r.Address, recipient) })
		if i < 0 {
			return events.ChannelSettings{}, events.ErrNoSettings
		}
		written, err := p.ChannelSettings(c.Recipients[i])
		if err != nil {
			return written, err
		}
		return secrets.Secrets{Catalog: c, Ring: p.Ring(), Config: p.Env.Config}.Channel(written)
	}
}
