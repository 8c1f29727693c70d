package validate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/runner"
)

// notesOnPluginUser lists secrets that the user who runs the plugins can read, if plugins have a user of their own.
func notesOnPluginUser(e *proc.Env, u *user.User) (notes []string) {
	if u == nil {
		return nil
	}
	who := machine.RightsOf(u)
	key, _ := e.KeyPath()
	for _, secret := range []string{key, e.SMTPPassword, e.BusCreds, "/etc/default/dmonitor", e.Data} {
		if secret != "" && who.CanRead(secret) == nil {
			notes = append(notes, fmt.Sprintf("%s: user %s, who runs the plugins, can read it: chmod o-rwx", secret, who.Name))
		}
	}
	return notes
}

// installedPlugins lists the plugins on this machine: those that the service can run if plugins have a user of their own and this is
// root, otherwise those that whoever runs this command could run.
func installedPlugins(ctx context.Context, e *proc.Env, u *user.User, stderr io.Writer) (names, notes []string) {
	o := machine.PluginOptions(e)
	if u != nil && os.Geteuid() == 0 {
		err := machine.AsUser(ctx, u, o, stderr, func(r *runner.Client) error {
			names = r.Plugins()
			return nil
		})
		if err == nil {
			return names, nil
		}
		notes = append(notes, "not checked: "+err.Error())
	}
	finder := plugin.Finder{Dirs: o.Dirs}
	return finder.Plugins(), notes
}

// notesOnPlugins lists missing plugins, each once, with the first check that needs it. That is valid, because other nodes may have them.
// It may also be a typo in the name of a check's file, and then no node runs the check.
func notesOnPlugins(ctx context.Context, s confdir.Snapshot, e *proc.Env, stderr io.Writer) (notes []string) {
	u := machine.PluginUser(machine.UnitDirs)
	known, notes := installedPlugins(ctx, e, u, stderr)
	return slices.Concat(notes, notesOnPluginUser(e, u), unusablePlugins(s, e, known, u))
}

// unusablePlugins is the part of notesOnPlugins that is about checks. Known are the installed plugins that u can run; nil: this process.
func unusablePlugins(s confdir.Snapshot, e *proc.Env, known []string, u *user.User) (notes []string) {
	finder := plugin.Finder{Dirs: machine.PluginOptions(e).Dirs}
	for _, name := range plugins.Names() { // They are in this program, whether they are installed or not.
		known = append(known, strings.TrimPrefix(name, plugin.Prefix))
	}
	known = append(known, events.WebPlugin)
	notes = deadLinks(s, e)
	for _, p := range judgeArguments(s, e, withheldLogin) {
		notes = append(notes, p.String())
	}
	for _, d := range s.Checks {
		if slices.Contains(known, d.Plugin) || beat.Is(d.Run) {
			continue
		}
		if file, err := finder.Find(d.Plugin); err == nil && u != nil {
			notes, known = append(notes, fmt.Sprintf("%s: user %s, who runs the plugins, can't run it", file, u.Username)), append(known, d.Plugin)
			continue
		}
		note := fmt.Sprintf("%s: there is no plugin %s%s on this node", confdir.FileOf(d), plugin.Prefix, d.Plugin)
		if meant := confdir.Nearest(d.Plugin, known); meant != "" {
			note += "; did you mean " + meant + "?"
		} else {
			note += "; only nodes that have it run the check"
		}
		notes, known = append(notes, note), append(known, d.Plugin)
	}
	return notes
}

// refusedArguments lists the files whose arguments an included plugin refuses. Their checks would never have a result.
func refusedArguments(s confdir.Snapshot, e *proc.Env) confdir.Problems {
	return judgeArguments(withRealPlugins(s), e, func(r events.Run) (p confdir.Problem) {
		if err := plugins.Validate(r.Plugin, r.Host, r.Args); err != nil {
			p.Message = fmt.Sprintf("%s%s refuses its arguments: %v", plugin.Prefix, r.Plugin, err)
			p.Remedy = "correct args; man dmonitor-plugins lists the options"
			p.Plugin = r.Plugin
		}
		return p
	})
}

// withheldLogin is only a note, because the host's name may lead to the node itself.
func withheldLogin(r events.Run) (p confdir.Problem) {
	if plugins.WithholdsLogin(r.Plugin, r.Host, r.Args) {
		p.Message = plugin.Prefix + r.Plugin + " doesn't send its login without TLS, so the check has no result"
		p.Remedy = `use https, or allow it: add --cleartext to args, or write a check with url and "cleartext: true"`
	}
	return p
}

// judgeArguments lists what judge finds in the checks of included plugins, once for each file. An empty message means nothing.
func judgeArguments(s confdir.Snapshot, e *proc.Env, judge func(events.Run) confdir.Problem) (found confdir.Problems) {
	catalog, seen := s.Catalog(e.Node), map[string]bool{}
	for _, d := range catalog.Sorted() {
		file := confdir.FileOf(d)
		if seen[file] { // All hosts of a group have one file.
			continue
		}
		seen[file] = true
		if p := judge(d.Run); p.Message != "" && machine.IsIncluded(e, d.Plugin) {
			lineOf, _ := confdir.Lines(os.DirFS(e.Config), file, d.Edited)
			p.File, p.Line, p.Key = file, lineOf["args"], "args"
			found = append(found, p)
		}
	}
	return found
}

// deadLinks lists the links in the user's own plugin folders that lead nowhere, if a check needs them. No other plugin runs instead.
func deadLinks(s confdir.Snapshot, e *proc.Env) (notes []string) {
	seen := map[string]bool{}
	for _, d := range s.Checks {
		if seen[d.Plugin] {
			continue
		}
		seen[d.Plugin] = true
		for _, dir := range append([]string{filepath.Join(e.Config, "plugins")}, e.Plugins...) {
			file := filepath.Join(dir, plugin.Prefix+d.Plugin)
			to, err := os.Readlink(file)
			if _, missing := os.Stat(file); err == nil && errors.Is(missing, fs.ErrNotExist) {
				notes = append(notes, fmt.Sprintf("%s: this link leads to %s, which does not exist, so this node can't run %s; correct or remove the link", file, to, d.Check))
			}
		}
	}
	return notes
}
