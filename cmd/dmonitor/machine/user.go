package machine

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/dmonitor/dmonitor/internal/base/owner"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
)

// UnitDirs are the folders in which systemd searches for units, the one with the highest priority first.
var UnitDirs = []string{
	"/etc/systemd/system", "/run/systemd/system", "/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system",
}

// User is the user that the service seems to run as, and how we know.
type User struct {
	confdir.User
	Why string
}

// ServiceUser finds out as whom the service runs: whoever owns its data, since it has run before; else the user in its unit; else the
// package's user; else whoever runs this command. Named is the user's own word and comes first.
func ServiceUser(named, data string, units []string) (User, error) {
	if named != "" {
		u, err := user.Lookup(named)
		if err != nil {
			return User{}, fmt.Errorf("%w: --user %s: %w", proc.ErrUsage, named, err)
		}
		return User{RightsOf(u), "--user"}, nil
	}
	if info, err := os.Stat(data); err == nil && !isEmpty(data) {
		if s, ok := info.Sys().(*syscall.Stat_t); ok {
			id := strconv.FormatUint(uint64(s.Uid), 10)
			u, err := user.LookupId(id)
			if err != nil { // a container's user, say
				u = &user.User{Username: id, Uid: id, Gid: strconv.FormatUint(uint64(s.Gid), 10)}
			}
			return User{RightsOf(u), "the owner of " + data}, nil
		}
	}
	if name, unit := unitUser(units, "dmonitor.service"); unit != "" {
		if u, err := user.Lookup(name); err == nil {
			return User{RightsOf(u), unit}, nil
		}
	}
	if u, err := user.Lookup(owner.Service); err == nil {
		return User{RightsOf(u), "the user that the package created"}, nil
	}
	u, err := user.Current()
	if err != nil {
		u = &user.User{Username: strconv.Itoa(os.Geteuid()), Uid: strconv.Itoa(os.Geteuid()), Gid: strconv.Itoa(os.Getegid())}
	}
	return User{RightsOf(u), "you; if the service runs as somebody else: --user NAME"}, nil
}

// isEmpty reports whether a folder has nothing in it. One that can't be read has something to hide.
func isEmpty(dir string) bool {
	entries, err := os.ReadDir(dir)
	return len(entries) == 0 && !errors.Is(err, fs.ErrPermission)
}

// RightsOf returns the ids that decide which files a user can read.
func RightsOf(u *user.User) confdir.User {
	number := func(s string) uint32 {
		n, err := strconv.ParseUint(s, 10, 32)
		if err != nil {
			return ^uint32(0) // nobody's
		}
		return uint32(n)
	}
	out := confdir.User{Name: u.Username, UID: number(u.Uid), Groups: []uint32{number(u.Gid)}}
	if groups, err := u.GroupIds(); err == nil {
		for _, g := range groups {
			out.Groups = append(out.Groups, number(g))
		}
	}
	return out
}

// unitLine is a line of a unit, and the file that has it.
type unitLine struct{ text, file string }

// unitLines returns the lines of a unit and its drop-ins, in the order in which they apply. There are none if there is no unit.
func unitLines(dirs []string, unit string) (lines []unitLine) {
	var files []string
	for _, dir := range dirs {
		file := filepath.Join(dir, unit)
		if _, err := os.Stat(file); err == nil && len(files) == 0 {
			files = append(files, file)
		}
	}
	if len(files) == 0 {
		return nil
	}
	dropIns := map[string]string{} // by name: the strongest folder wins
	for _, dir := range dirs {
		found, _ := filepath.Glob(filepath.Join(dir, unit+".d", "*.conf")) // the pattern is a good one
		for _, file := range found {
			if _, there := dropIns[filepath.Base(file)]; !there {
				dropIns[filepath.Base(file)] = file
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(dropIns)) {
		files = append(files, dropIns[name])
	}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		for line := range strings.Lines(string(data)) {
			lines = append(lines, unitLine{strings.TrimSpace(line), file})
		}
	}
	return lines
}

// unitUser returns the user of a unit, and the file that names it. File is empty if there is no such unit.
func unitUser(dirs []string, unit string) (name, file string) {
	for i, line := range unitLines(dirs, unit) {
		if i == 0 {
			name, file = "root", line.file
		}
		if value, ok := strings.CutPrefix(line.text, "User="); ok {
			name, file = cmp.Or(strings.TrimSpace(value), "root"), line.file
		}
	}
	return name, file
}
