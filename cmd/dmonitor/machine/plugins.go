// Package machine finds out how dmonitor is installed on this machine: as whom the service and its plugins run, and which plugins they find.
// Commands need that because they run as another user than the service, and without its unit. The package changes nothing.
package machine

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
	"github.com/dmonitor/dmonitor/services/prober"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// PluginOptions returns the prober's options for plugins.
func PluginOptions(e *proc.Env, further ...string) plugin.Options {
	return plugin.Options{
		Dirs: child.Dirs(e.Config, slices.Concat(e.Plugins, further)...), Node: e.Node, Limits: prober.Limits(e, child.MachineMemory()),
	}
}

// IsIncluded reports whether an included plugin runs under this name, and not one of the user's own.
func IsIncluded(e *proc.Env, name string) bool {
	own := plugin.Finder{Dirs: append([]string{filepath.Join(e.Config, "plugins")}, e.Plugins...)}
	if plugin.Yields(name) {
		own.Dirs = PluginOptions(e).Dirs
	}
	if file, err := own.Find(name); err == nil {
		if to, _ := filepath.EvalSymlinks(file); !strings.HasPrefix(filepath.Base(to), "dmonitor") {
			return false
		}
	}
	return name == events.WebPlugin || slices.Contains(plugins.Names(), plugin.Prefix+name)
}
