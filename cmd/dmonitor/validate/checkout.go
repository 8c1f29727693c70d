package validate

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/source/apply"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/pkg/proc"
	"github.com/dmonitor/dmonitor/plugins"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/program"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// Checkout judges a folder by the rules of dmonitor apply, with the defaults in an environment. It asks no cluster and runs no program.
func Checkout(dir string, e *proc.Env) (Report, error) {
	folder, err := apply.ReadDir(dir)
	if err != nil {
		return Report{}, err
	}
	verdict, err := apply.Checkout(folder, apply.NodeOf(e), vetCheckout, time.Now())
	if err != nil {
		return Report{}, err
	}
	v := summarise(verdict.Snapshot, verdict.Problems)
	v.Notes = append(v.Notes, verdict.Notes...)
	v.Ignored = append([]string{}, folder.Ignored...)
	v.Rotas = rotasOf(verdict.Snapshot, nil)
	v.Uncompared = "--checkout asks no cluster"
	return v, nil
}

// vetCheckout is Applied on a machine that is no node. The nodes may have programs that it lacks, so an unknown plugin or channel counts
// only if its name is almost that of an included one.
func vetCheckout(node apply.Node, s confdir.Snapshot, after events.Catalog, ring *key.Ring) (confdir.Problems, []string) {
	var notes []string
	s.Recipients = slices.DeleteFunc(slices.Clone(s.Recipients), func(r events.Recipient) bool {
		channel, _ := events.ChannelOf(r.Address)
		if !isProgram(channel) {
			return false
		}
		notes = append(notes, confdir.AlertDir+"/"+channel+": this channel is not included, so the nodes need the program "+program.Prefix+channel)
		return true
	})
	problems, more := vet(envOf(node), s, &mergedFolder{next: after, ring: ring}, presumedPlugins(s))
	return problems, append(more, slices.Compact(notes)...)
}

// isProgram reports whether a channel is neither included, nor a misspelling of one that is.
func isProgram(channel string) bool {
	included := append(slices.Clone(channels.Names()), events.RotaChannel, events.PersonChannel)
	return channel != "" && !slices.Contains(included, channel) && confdir.Nearest(channel, included) == ""
}

// presumedPlugins returns the plugins of a folder's checks that are no misspelling of an included one.
func presumedPlugins(s confdir.Snapshot) (names []string) {
	var included []string
	for _, name := range plugins.Names() {
		included = append(included, strings.TrimPrefix(name, plugin.Prefix))
	}
	seen := map[string]bool{}
	for _, d := range withRealPlugins(s).Checks {
		if !seen[d.Plugin] && confdir.Nearest(d.Plugin, included) == "" {
			names = append(names, d.Plugin)
		}
		seen[d.Plugin] = true
	}
	return names
}
