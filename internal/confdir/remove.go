package confdir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// FilesOf returns the path of a check's file in its host's own folder, if there is one; without a test, those of all checks of the host.
// It leaves out files that switch a check off: without them, the check would run.
func FilesOf(dir string, c events.Check) (files []string, err error) {
	hosts := filepath.Join(dir, HostsDir)
	c.Host = spelledHost(hosts, c.Host)
	entries, err := os.ReadDir(filepath.Join(hosts, c.Host))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	r := reader{fsys: os.DirFS(dir)}
	for _, e := range entries {
		if one := (events.Check{Host: c.Host, Test: e.Name()}); !e.IsDir() && one.Validate() == nil && (c.Test == "" || c == one) {
			off := len(r.snapshot.Off)
			r.check(one)
			if len(r.snapshot.Off) == off {
				files = append(files, filepath.Join(dir, checkFile(one)))
			}
		}
	}
	return files, err
}

// Remove deletes the file of a check, and the folder of its host if that is empty then. The last folder stays, because an empty hosts.d
// looks like a disk that isn't mounted: see Vanished.
func Remove(file string) error {
	if err := os.Remove(file); err != nil {
		return err
	}
	host := filepath.Dir(file)
	if info, err := os.Lstat(host); err == nil && info.IsDir() {
		if others, _ := os.ReadDir(filepath.Dir(host)); len(others) > 1 {
			_ = os.Remove(host) // It fails if there is more in it.
		}
	}
	return nil
}

// FromGroups returns the checks that a host has from the groups of a configuration folder.
func FromGroups(dir, host string) []events.Definition {
	if _, err := os.Stat(filepath.Join(dir, GroupsDir)); err != nil {
		return nil
	}
	s, _ := Read(os.DirFS(dir), Defaults{Agree: 1})
	return slices.DeleteFunc(s.Checks, func(d events.Definition) bool { return d.Group == "" || !events.SameHost(d.Host, host) })
}

// WriteCheck creates the file of a check as Add does, and its folders. It never changes a file that exists.
func WriteCheck(file string, content []byte) error {
	hosts := filepath.Dir(filepath.Dir(file))
	if err := os.MkdirAll(hosts, 0o755); err != nil {
		return err
	}
	if err := makeLike(filepath.Dir(file), hosts); err != nil {
		return err
	}
	return create(file, content)
}
