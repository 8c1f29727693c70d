package validate

import (
	"fmt"
	"maps"
	"os"
	"os/user"
	"path/filepath"
	"slices"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// shortSecret is the length below which a secret may be an ordinary word or number in a plugin's output.
const shortSecret = 6

// withRealPlugins returns the folder's content with the plugins and arguments that people wrote, also for checks with secrets.
func withRealPlugins(s confdir.Snapshot) confdir.Snapshot {
	s.Checks = slices.Clone(s.Checks)
	for i := range s.Checks {
		s.Checks[i].Run, _ = s.Checks[i].Unwrap()
	}
	return s
}

// notesOnSecrets lists arguments that look like secrets, and secrets that won't work as people expect. U runs the plugins; nil: the
// service's user does.
func notesOnSecrets(s confdir.Snapshot, e *proc.Env, u *user.User) (notes []string) {
	seen := map[string]bool{} // All hosts of a group have one file.
	for _, d := range s.Checks {
		file := confdir.FileOf(d)
		if len(d.Args) == 0 || seen[file] {
			continue
		}
		seen[file] = true
		if p := secretsProblem(d, e); p.Message != "" {
			lineOf, _ := confdir.Lines(os.DirFS(e.Config), file, d.Edited)
			p.File, p.Line = file, lineOf["args"]
			notes = append(notes, p.String())
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Values)) {
		file := confdir.SecretFile(name)
		if len(s.Values[name].Reveal()) < shortSecret && confdir.SecretFile(name) != confdir.ClusterFile {
			notes = append(notes, file+": the secret is very short, so other text in results may be masked, too; use a longer one")
		}
		if u != nil && machine.RightsOf(u).CanRead(filepath.Join(e.Config, file)) == nil {
			notes = append(notes, fmt.Sprintf("%s: user %s, who runs the plugins, can read it; chown root:dmonitor, so that only the checks that name it get it", file, u.Username))
		}
	}
	if key, _ := e.KeyPath(); len(s.Secrets) > 0 && len(s.Nodes) > 1 && !exists(key) {
		notes = append(notes, confdir.SecretsDir+": without a cluster key the secrets stay on this node; copy the files to each node, or create a key: dmonitor keygen")
	}
	return notes
}

func exists(file string) bool {
	_, err := os.Lstat(file)
	return !os.IsNotExist(err)
}

// secretsProblem returns what is doubtful about the secrets of one check; the message is empty if nothing is.
func secretsProblem(d events.Definition, e *proc.Env) (p confdir.Problem) {
	run, secrets, masked := d.Shown()
	if !masked && len(secrets) == 0 {
		return p
	}
	included := machine.IsIncluded(e, run.Plugin)
	login := included && confdir.TakesLogin(run.Plugin)
	if !masked {
		if included && run.Plugin != events.WebPlugin && len(confdir.Logins(run)) == 0 {
			p.Message, p.Remedy = fmt.Sprintf("check_%s doesn't use the secret %s", run.Plugin, secrets[0]), "remove the line with secrets"
		}
		if p.Message != "" && login {
			p.Remedy = fmt.Sprintf("to log in with it, write args: [%s, %s]", events.LoginOption, secrets[0])
		}
		return p
	}
	p.Message = "an argument looks like a secret; it is on the bus, and every user of a node can see it with ps"
	p.Remedy = fmt.Sprintf("move it to %s/NAME (mode 0640), and ", confdir.SecretsDir)
	switch {
	case run.Plugin == events.WebPlugin:
		p.Message = "a value looks like a secret; it is on the bus, unencrypted"
		p.Remedy += "write {{secret.NAME}} in its place"
	case login && (run.Plugin == "http" || run.Plugin == "https"):
		p.Remedy += `write "` + events.LoginOption + `, NAME" for user:password or "Bearer TOKEN"; for anything else use a check with url, and {{secret.NAME}}`
	case login && (run.Plugin == "grpc" || run.Plugin == "websocket"):
		p.Remedy += `write "` + events.LoginOption + `, NAME" for user:password or "Bearer TOKEN"; for anything else use a script around the plugin`
	case login:
		p.Remedy += `write "` + events.LoginOption + `, NAME" in its place; the file has user:password`
	default:
		p.Remedy += `add "secrets: [NAME]"; your plugin, or a script around this one, finds it in DMONITOR_SECRET_NAME`
	}
	return p
}
