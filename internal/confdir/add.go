package confdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/internal/base/owner"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Addition says what Add did.
type Addition struct {
	Created  []events.Check
	Existing []ExistingCheck // they are unchanged
	Replaced []ExistingCheck // files of groups that no longer count for checks in Created
}

// ExistingCheck is a check that had a file before, and that file, relative to the configuration folder. It may be one of a group.
type ExistingCheck struct {
	events.Check
	File string
}

// Add creates the files of new checks in a configuration folder, each with the same content, and the folder of their host. It never
// changes an existing file. The host may have a port: www.example.com:8443. If Read would refuse or ignore the files, or the host can't be
// reached by its name, Add returns the problems and creates nothing.
//
// Everybody may read the files, unless ModeFor forbids that. New folders have the group and the mode of hosts.d, so that whoever may add hosts may also add checks
// to them.
func Add(dir, host string, tests []string, content []byte) (Addition, Problems, error) {
	hosts := filepath.Join(dir, HostsDir)
	host = spelledHost(hosts, folderName(host))
	checks, problems := additions(host, tests, content)
	if len(problems) == 0 {
		problems = addressProblems(dir, host)
	}
	if len(problems) > 0 {
		return Addition{}, problems, nil
	}
	var done Addition
	// An empty file would replace the group's settings, which nobody wants who adds a check. A file with content may.
	rest, grouped := withoutGrouped(dir, checks)
	if len(content) > 0 {
		done.Replaced = grouped
	} else {
		checks, done.Existing = rest, grouped
		if len(checks) == 0 {
			return done, nil, nil
		}
	}
	if err := os.MkdirAll(hosts, 0o755); err != nil {
		return Addition{}, nil, err
	}
	if err := makeLike(filepath.Join(hosts, host), hosts); err != nil {
		return Addition{}, nil, err
	}
	for _, c := range checks {
		err := create(filepath.Join(hosts, c.Host, c.Test), content)
		switch {
		case err == nil:
			done.Created = append(done.Created, c)
		case errors.Is(err, fs.ErrExist):
			done.Existing = append(done.Existing, ExistingCheck{c, checkFile(c)})
		default:
			return done, nil, err
		}
	}
	return done, nil, nil
}

// folderName returns the name of a host's folder: in ASCII, and an IPv6 address without brackets.
func folderName(host string) string {
	if len(host) > 2 && host[0] == '[' && host[len(host)-1] == ']' {
		return host[1 : len(host)-1]
	}
	name, _, _ := strings.Cut(host, ":")
	if ascii, ok := ASCIIHost(name); ok && events.ValidateHost(name) != nil {
		return ascii + host[len(name):]
	}
	return host
}

// addressProblems returns why no check of a host could work: its file _host is wrong, or plugins could not use its name.
func addressProblems(dir, host string) Problems {
	r, h := reader{fsys: os.DirFS(dir)}, events.HostFile{Host: host}
	if _, err := fs.Stat(r.fsys, hostFile(host, HostFile)); err == nil && !r.about(&h) {
		return r.problems
	}
	if h.Address != "" || usable(host) {
		return nil
	}
	p := Problem{
		File: HostsDir + "/" + host, Message: fmt.Sprintf("host %s is neither a name nor an address that a plugin could use", quoted(host)),
		Remedy: "write for example www.example.com, www.example.com:8443 or 192.0.2.1",
	}
	if _, _, err := splitPort(host); err != nil && strings.Count(host, ":") == 1 {
		p.Message, p.Remedy = err.Error(), ""
	}
	return Problems{p}
}

// withoutGrouped separates the checks that their host has from a group from the others.
func withoutGrouped(dir string, checks []events.Check) (rest []events.Check, grouped []ExistingCheck) {
	if _, err := os.Stat(filepath.Join(dir, GroupsDir)); err != nil {
		return checks, nil
	}
	s, _ := Read(os.DirFS(dir), Defaults{Agree: 1})
	files := map[events.Check]string{}
	for _, d := range s.Checks {
		if d.Group != "" {
			files[events.Check{Host: strings.ToLower(d.Host), Test: d.Test}] = FileOf(d)
		}
	}
	for _, c := range checks {
		if file := files[events.Check{Host: strings.ToLower(c.Host), Test: c.Test}]; file != "" {
			grouped = append(grouped, ExistingCheck{c, file})
		} else {
			rest = append(rest, c)
		}
	}
	return rest, grouped
}

// CanAdd reports whether this process may create folders of hosts in a configuration folder.
func CanAdd(dir string) bool {
	return unix.Access(filepath.Join(dir, HostsDir), unix.W_OK|unix.X_OK) == nil
}

// additions returns the checks to add, or what is wrong with them.
func additions(host string, tests []string, content []byte) (checks []events.Check, problems Problems) {
	if p := hostNameProblem(host); p != nil {
		return nil, Problems{*p}
	}
	for _, test := range tests {
		c := events.Check{Host: host, Test: test}
		if p := testNameProblem(checkFile(c), test); p != nil {
			problems = append(problems, *p)
			continue
		}
		_, wrong := parseCheck(checkFile(c), content, c, Defaults{}, time.Time{})
		problems = append(problems, wrong...)
		if !slices.Contains(checks, c) {
			checks = append(checks, c)
		}
	}
	return checks, problems
}

// spelledHost returns the name of the folder that a host has already, perhaps with other capitals.
func spelledHost(hosts, host string) string {
	entries, _ := os.ReadDir(hosts) // If it can't be read, the host counts as new.
	spelled := host
	for _, e := range entries {
		if e.Name() == host {
			return host
		}
		if strings.EqualFold(e.Name(), host) {
			spelled = e.Name()
		}
	}
	return spelled
}

// makeLike creates a folder with the group and the mode of another one, unless it exists.
func makeLike(dir, like string) error {
	info, err := os.Stat(like)
	if err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		if errors.Is(err, fs.ErrExist) {
			return nil
		}
		return err
	}
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		_ = os.Chown(dir, -1, int(s.Gid)) // Only members of the group may do that; for the others the mode decides.
	}
	return os.Chmod(dir, info.Mode().Perm())
}

// create writes the file of a new check. If that fails, there is no file.
func create(file string, content []byte) error {
	mode := ModeFor(HostsDir+"/"+anyHost+"/"+filepath.Base(file), content, 0o644)
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode&0o604)
	if err != nil {
		return err
	}
	if mode&0o004 == 0 {
		giveToService(f)
	}
	_, err = f.Write(content)
	err = errors.Join(err, f.Chmod(mode), f.Sync(), f.Close()) // whatever the umask is: the service has to read it
	if err != nil {
		return fmt.Errorf("write %s: %w", file, errors.Join(err, os.Remove(file)))
	}
	return nil
}

// giveToService gives a file the group of the packages' service, or else that of its folder. If neither works, the node reports that it can't
// read the file.
func giveToService(f *os.File) {
	if gid := owner.ServiceGroup(); gid >= 0 && f.Chown(-1, gid) == nil {
		return
	}
	var dir unix.Stat_t
	if unix.Stat(filepath.Dir(f.Name()), &dir) == nil {
		_ = f.Chown(-1, int(dir.Gid))
	}
}
