package validate

import (
	"os"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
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
	v.Notes = append(v.Notes, notesOnZones(os.DirFS(dir), confdir.UnknownZone)...) // The zone of this machine never applies.
	v.Ignored = append([]string{}, folder.Ignored...)
	v.Rotas = rotasOf(verdict.Snapshot, nil)
	v.Uncompared = "--checkout asks no cluster"
	return v, nil
}

// vetCheckout is Applied on a machine that is no node. The nodes may have programs that it lacks, so a plugin or a channel that is not
// included is never a problem.
func vetCheckout(node apply.Node, s confdir.Snapshot, after events.Catalog, ring *key.Ring) (confdir.Problems, []string) {
	var channelNotes []string
	s.Recipients = slices.DeleteFunc(slices.Clone(s.Recipients), func(r events.Recipient) bool {
		note := noteOnOwnChannel(r.Address)
		if note != "" {
			channelNotes = append(channelNotes, note)
		}
		return note != ""
	})
	presumed, pluginNotes := presumedPlugins(s)
	problems, notes := vet(envOf(node), s, &mergedFolder{next: after, ring: ring}, source.FolderAlone, presumed)
	return problems, slices.Concat(notes, pluginNotes, slices.Compact(channelNotes), notesOnDoubles(nil, &after, time.Now()))
}

// noteOnOwnChannel returns the note on a recipient whose channel is not included. It is empty for other recipients.
func noteOnOwnChannel(recipient string) string {
	channel, _ := events.ChannelOf(recipient)
	included := append(slices.Clone(channels.Names()), events.RotaChannel, events.PersonChannel)
	if channel == "" || slices.Contains(included, channel) {
		return ""
	}
	file, needed := confdir.AlertDir+"/"+channel, program.Prefix+channel
	if meant := confdir.Nearest(channel, included); meant != "" {
		return noteOnNearMiss(file, meant, needed)
	}
	return file + ": this channel is not included, so the nodes need the program " + needed
}

// presumedPlugins returns the plugins of a folder's checks that are not included, and notes on those that may be misspelt.
func presumedPlugins(s confdir.Snapshot) (names, notes []string) {
	var included []string
	for _, name := range plugins.Names() {
		included = append(included, strings.TrimPrefix(name, plugin.Prefix))
	}
	for _, d := range withRealPlugins(s).Checks {
		if slices.Contains(included, d.Plugin) || slices.Contains(names, d.Plugin) {
			continue
		}
		names = append(names, d.Plugin)
		if meant := confdir.Nearest(d.Plugin, included); meant != "" {
			notes = append(notes, noteOnNearMiss(confdir.FileOf(d), meant, plugin.Prefix+d.Plugin))
		}
	}
	return names, notes
}

// noteOnNearMiss asks about a name that is almost that of an included plugin or channel.
func noteOnNearMiss(file, meant, needed string) string {
	return file + ": did you mean " + meant + "? If not, the nodes need the program " + needed
}
