package validate

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// Applied returns those checks of a folder for dmonitor apply that need the programs of a node, or the values of secrets. It takes
// DMONITOR_SMTP_URL and DMONITOR_SMTP_PASSWORD_FILE of this process.
func Applied(smtpURL, passwordFile string) apply.Vet {
	return func(node apply.Node, s confdir.Snapshot, after events.Catalog, ring *key.Ring) (confdir.Problems, []string) {
		e := envOf(node)
		e.SMTPURL = smtpURL
		e.SMTPPassword = passwordFile
		finder := plugin.Finder{Dirs: machine.PluginOptions(e).Dirs}
		return vet(e, s, &mergedFolder{next: after, ring: ring}, source.AllSources, finder.Plugins())
	}
}

func envOf(node apply.Node) *proc.Env {
	return &proc.Env{Node: node.Name, Config: node.Config, Plugins: node.Plugins}
}

// vet is Applied for a node with some plugins.
func vet(e *proc.Env, s confdir.Snapshot, merged *mergedFolder, scope source.Scope, installed []string) (confdir.Problems, []string) {
	secrets := namedSecrets(s, merged, e, e.Config)
	pages := pageMail{folder: s, merged: merged, scope: scope, secrets: secrets, inEnv: accountIn(e), keyless: merged.ring == nil}
	pageProblems, pageNotes := pages.judge()
	problems := slices.Concat(checkChannels(s, e, secrets), checkMailServer(secrets), checkHeartbeat(secrets), pageProblems, refusedArguments(s, e))
	return problems, slices.Concat(
		notesOnBeats(s), notesOnPages(s), pageNotes, notesOnChannels(s, secrets), notesOnMailServer(secrets), notesOnHosts(s, merged, time.Now()),
		unusablePlugins(withRealPlugins(s), e, installed, nil), notesOnSecrets(s, e, nil),
	)
}
