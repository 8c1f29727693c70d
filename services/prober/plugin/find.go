package plugin

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Prefix begins the file name of every plugin.
const Prefix = "check_"

// Yields reports whether people may have given the name of an included plugin to another one before. Any other plugin of that name
// comes first, in whichever folder, or an upgrade would change what a check does. A link in the configuration's own folder chooses ours.
func Yields(name string) bool {
	return slices.Contains([]string{"domain", "grpc", "mqtt", "websocket"}, name)
}

// Finder finds plugins in folders, in the order of Dirs. It caches nothing; a Runner does (listing.go).
// A search costs two system calls per folder and two for the file, some hundredths of what starting the plugin costs
// (BenchmarkFind).
type Finder struct {
	Dirs []string
}

// Find returns the path of check_<name>. The first folder with an entry of that name decides. A file there that can't be
// executed is an error, and so is a link that leads nowhere. If Find used the next folder's file instead, a plugin that lost its
// mode, or dmonitor's own while its program is missing, would silently be replaced by a different one. That one may understand the
// arguments differently, check another host, and report it DOWN on every node.
func (f Finder) Find(name string) (string, error) {
	if err := events.ValidatePlugin(name); err != nil {
		return "", err
	}
	if events.IsReserved(name) {
		return "", fmt.Errorf("the plugin name %s is reserved, and this node has nothing to run for it", name)
	}
	included := ""
	for i, dir := range f.Dirs {
		path := filepath.Join(dir, Prefix+name)
		err := child.Executable(path)
		if errors.Is(err, fs.ErrNotExist) {
			if to, linkErr := os.Readlink(path); linkErr == nil {
				return "", fmt.Errorf("%s is a link to %s, which does not exist", path, to)
			}
			continue
		}
		if err != nil {
			return "", err
		}
		if i > 0 && Yields(name) && isOurs(path) {
			included = cmp.Or(included, path)
			continue
		}
		return path, nil
	}
	if included != "" {
		return included, nil
	}
	return "", f.notFound(name)
}

// Plugins lists the names (without "check_") of all plugins that can run now: sorted, each once, at most events.MaxPlugins.
// A missing folder has none.
func (f Finder) Plugins() []string {
	names, _, _ := f.list()
	return names
}

// list is Plugins, and also returns the paths of the plugins that can't run. complete is false if a folder can't be read.
func (f Finder) list() (names, unusable []string, complete bool) {
	complete = true
	seen := map[string]bool{}
	for _, dir := range f.Dirs {
		entries, err := os.ReadDir(dir)
		if err != nil {
			complete = complete && errors.Is(err, fs.ErrNotExist)
			continue // most hosts lack one of the folders; Find names them in its errors
		}
		for _, e := range entries {
			name, ok := strings.CutPrefix(e.Name(), Prefix)
			if !ok || seen[name] || events.IsReserved(name) {
				continue
			}
			seen[name] = true // As for Find, the first folder decides.
			if path := filepath.Join(dir, e.Name()); events.ValidatePlugin(name) == nil && child.Executable(path) == nil {
				names = append(names, name)
			} else {
				unusable = append(unusable, path)
			}
		}
	}
	slices.Sort(names)
	return names[:min(len(names), events.MaxPlugins)], unusable, complete
}

// notFound returns the error for a missing plugin, with the folders that were searched.
func (f Finder) notFound(name string) error {
	if len(f.Dirs) == 0 {
		return fmt.Errorf("%s%s not found: there are no plugin folders", Prefix, name)
	}
	return fmt.Errorf("%s%s not found in %s", Prefix, name, strings.Join(f.Dirs, ", "))
}
