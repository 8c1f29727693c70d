package validate

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/source/apply"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/pkg/proc"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// Applied makes those checks of a folder for dmonitor apply that need the programs of a node, or the values of secrets.
func Applied(node apply.Node, s confdir.Snapshot, after events.Catalog, ring *key.Ring) (confdir.Problems, []string) {
	e, merged := &proc.Env{Node: node.Name, Config: node.Config, Plugins: node.Plugins}, &mergedFolder{next: after, ring: ring}
	finder, secrets := plugin.Finder{Dirs: machine.PluginOptions(e).Dirs}, namedSecrets(s, merged, e, e.Config)
	return slices.Concat(checkChannels(s, e, secrets), checkMailServer(secrets), checkHeartbeat(secrets)), slices.Concat(
		notesOnBeats(s, merged), notesOnPages(s), notesOnChannels(s, secrets), notesOnHosts(s, merged, time.Now()),
		unusablePlugins(withRealPlugins(s), e, finder.Plugins(), nil), notesOnSecrets(s, e, nil),
	)
}
