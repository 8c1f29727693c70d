package plugin

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/services/prober/plugin/worker"
)

// programs remembers which files are dmonitor's programs: by path, the knownFile there.
type programs struct{ files sync.Map }

// knownFile is a plugin's file.
type knownFile struct {
	id      worker.FileID
	program string // the one of dmonitor's programs that it is a link to; empty: none
}

// at returns what is known about a file. Only a link to one of dmonitor's programs is an included plugin. A copy that somebody made is a
// plugin of theirs.
func (p *programs) at(path string) knownFile {
	var st unix.Stat_t
	if err := unix.Stat(path, &st); err != nil {
		return knownFile{}
	}
	id := worker.FileID{
		Device: uint64(st.Dev), Inode: st.Ino, Size: st.Size, //nolint:unconvert // its type differs between systems
		Modified: st.Mtim.Nano(), Changed: st.Ctim.Nano(),
	}
	known, ok := p.files.Load(path)
	file, _ := known.(knownFile)
	if !ok || file.id != id {
		file = knownFile{id: id}
		if (isOurs(path) || isSelf(path)) && isBuiltByUs(path) {
			file.program, _ = filepath.EvalSymlinks(path)
		}
		p.files.Store(path, file)
	}
	return file
}

// isSelf reports whether a plugin is a link to this program, which may have been renamed.
func isSelf(path string) bool {
	self, _ := os.Executable() // An empty name is no file's.
	file, err := filepath.EvalSymlinks(path)
	return err == nil && file == self
}

// Included lists the included plugins that no plugin of people's own replaces.
func (f Finder) Included() []string {
	var known programs
	return slices.DeleteFunc(f.Plugins(), func(name string) bool {
		path, err := f.Find(name)
		return err != nil || known.at(path).program == ""
	})
}

// Replaced lists the included plugins in whose place one of people's own runs.
func (f Finder) Replaced() []string {
	return slices.DeleteFunc(f.Plugins(), func(name string) bool {
		path, err := f.Find(name)
		hasOurs := func(dir string) bool { return isOurs(filepath.Join(dir, Prefix+name)) }
		return err != nil || isOurs(path) || !slices.ContainsFunc(f.Dirs, hasOurs)
	})
}

// find returns the file to run for a plugin.
func (r *Runner) find(name string) (string, error) {
	if name == events.WebPlugin || name == events.RestrictedPlugin || name == frames.Trace {
		return r.includedProgram()
	}
	if path := r.listing.path(name); path != "" {
		return path, nil
	}
	path, err := r.Find(name)
	if err == nil && r.programs.at(path).program != "" {
		r.listing.found(name, path)
	}
	return path, err
}

// includedProgram returns the program that has the included plugins. It prefers the one behind their links, which spares a second
// worker. The last folders are those that dmonitor fills.
func (r *Runner) includedProgram() (string, error) {
	for _, dir := range slices.Backward(r.Dirs) {
		if file := r.programs.at(filepath.Join(dir, Prefix+"http")); file.program != "" {
			return file.program, nil
		}
	}
	self, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("find the included plugins: %w", err)
	}
	if !isBuiltByUs(self) {
		return "", errors.New("web checks need the included plugins, which are not installed on this node")
	}
	return self, nil
}

// Plugins lists the plugins that can run now, as Finder does, and the reserved ones for web checks and for the checks of editors.
func (r *Runner) Plugins() []string {
	names := r.listing.plugins(r.Finder)
	if _, err := r.includedProgram(); err == nil {
		names = append(names, events.RestrictedPlugin, events.WebPlugin)
		slices.Sort(names)
	}
	return names
}
