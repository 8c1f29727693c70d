package confdir

import (
	"hash/maphash"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// racyTime is how long after a change a file may change again and look the same, because file systems round times. It is 2 s for the
// coarsest.
const racyTime = 3 * time.Second

// scan is what the file system says about the configuration folder, without a look into the files: their names, sizes, times and inodes.
// It takes a hundredth of the time of Read.
type scan struct {
	dir    string
	now    time.Time
	hosts  map[string]uint64   // a stamp for each entry of hosts.d; it changes with any file in it
	groups uint64              // the same for groups.d
	rest   uint64              // and for everything else
	dirs   map[string]dirID    // all directories, by path
	found  func(string, dirID) // called for each directory before its files are looked at; may be nil

	only map[string]bool // the entries of hosts.d to scan; nil: all
}

// dirID is what identifies a directory, and changes when an entry is added or removed.
type dirID struct{ dev, ino, changed uint64 }

// fileStamp is what changes with a file.
type fileStamp struct {
	name             string
	ino, size        uint64
	modified, status int64
	mode             uint32
}

var stampSeed = maphash.MakeSeed()

func newScan(dir string, found func(string, dirID)) *scan {
	s := &scan{dir: dir, now: time.Now(), hosts: map[string]uint64{}, dirs: map[string]dirID{}, found: found}
	s.rest = s.stamp(dir, 0)
	return s
}

// scanHosts scans only some entries of hosts.d, and everything outside. The other hosts are as an older scan found them.
func scanHosts(before *scan, only map[string]bool, found func(string, dirID)) *scan {
	s := &scan{dir: before.dir, now: time.Now(), hosts: maps.Clone(before.hosts), dirs: map[string]dirID{}, found: found, only: only}
	s.keepHosts(before)
	s.rest = s.stamp(s.dir, 0)
	return s
}

// keepHosts copies the directories of the hosts that aren't scanned.
func (s *scan) keepHosts(before *scan) {
	for dir, id := range before.dirs {
		if host, ok := hostOf(strings.TrimPrefix(dir, s.dir+"/")); ok && !s.only[host] {
			s.dirs[dir] = id
		}
	}
}

// stamp returns the sum of the stamps in a directory. Those of hosts.d and groups.d are separate.
func (s *scan) stamp(path string, depth int) (sum uint64) {
	f, err := os.OpenFile(path, unix.O_DIRECTORY|unix.O_NONBLOCK, 0) // To open a named pipe would wait for a writer.
	if err != nil {
		return maphash.String(stampSeed, err.Error())
	}
	defer f.Close()
	fd := int(f.Fd()) //nolint:gosec // a file descriptor
	var st unix.Stat_t
	if unix.Fstat(fd, &st) == nil {
		s.add(path, &st)
		sum = maphash.Comparable(stampSeed, fileStamp{ino: st.Ino, mode: uint32(st.Mode)}) //nolint:unconvert // narrower on macOS
	}
	names, err := f.Readdirnames(-1)
	if err != nil {
		return maphash.String(stampSeed, err.Error())
	}
	if len(names) == 0 {
		sum++ // Without any file, not even a hidden one, a folder counts as vanished.
	}
	for _, name := range names {
		if passedOver(name) {
			continue
		}
		stamp := fileStamp{name: name}
		if err := unix.Fstatat(fd, name, &st, 0); err != nil {
			stamp.name += "\x00" + err.Error()
			st = unix.Stat_t{}
		}
		stamp.ino, stamp.mode = st.Ino, uint32(st.Mode) //nolint:unconvert // as above
		if stamp.mode&unix.S_IFMT != unix.S_IFDIR {
			stamp.size, stamp.modified, stamp.status = uint64(st.Size), st.Mtim.Nano(), st.Ctim.Nano() //nolint:gosec // not negative
			if s.now.Sub(time.Unix(0, max(stamp.status, stamp.modified))) < racyTime {
				stamp.modified = s.now.UnixNano() // The next scan will differ.
			}
			sum += maphash.Comparable(stampSeed, stamp)
			continue
		}
		own, below := maphash.Comparable(stampSeed, stamp), filepath.Join(path, name)
		switch {
		case depth == 0 && name == HostsDir:
			sum += own + s.stampHosts(below)
		case depth == 0 && name == groupsDir:
			s.groups = own + s.stamp(below, 1)
		case depth < 3:
			sum += own + s.stamp(below, depth+1)
		}
	}
	return sum
}

// groupsDir has the groups of hosts. Each of their files may change many hosts.
const groupsDir = "groups.d"

// stampHosts fills hosts, and returns a stamp of hosts.d itself.
func (s *scan) stampHosts(path string) (sum uint64) {
	var st unix.Stat_t
	if unix.Stat(path, &st) == nil {
		s.add(path, &st)
	}
	if s.only != nil {
		return s.stampSomeHosts(path)
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return maphash.String(stampSeed, err.Error())
	}
	if len(entries) == 0 {
		return 1
	}
	for _, e := range entries {
		if !passedOver(e.Name()) {
			s.hosts[e.Name()] = s.stamp(filepath.Join(path, e.Name()), 2)
		}
	}
	return 0
}

// stampSomeHosts is stampHosts if only some hosts are scanned.
func (s *scan) stampSomeHosts(path string) (sum uint64) {
	for host := range s.only {
		below := filepath.Join(path, host)
		if _, err := os.Lstat(below); err != nil || passedOver(host) {
			delete(s.hosts, host)
		} else {
			s.hosts[host] = s.stamp(below, 2)
		}
	}
	if len(s.hosts) == 0 {
		return 1
	}
	return 0
}

func (s *scan) add(path string, st *unix.Stat_t) {
	id := dirID{uint64(st.Dev), st.Ino, uint64(st.Ctim.Nano())} //nolint:gosec,unconvert,nolintlint // the types differ between systems
	s.dirs[path] = id
	if s.found != nil {
		s.found(path, id)
	}
}

// changedHosts returns the entries of hosts.d that differ from an older scan.
func (s *scan) changedHosts(old *scan) map[string]bool {
	changed := map[string]bool{}
	for host, stamp := range s.hosts {
		if before, ok := old.hosts[host]; !ok || before != stamp {
			changed[host] = true
		}
	}
	for host := range maps.Keys(old.hosts) {
		if _, ok := s.hosts[host]; !ok {
			changed[host] = true
		}
	}
	return changed
}

// addSameHosts adds the entries of hosts.d whose names differ only in case from one of these: they are the same host.
func (s *scan) addSameHosts(hosts map[string]bool) {
	lower := make(map[string]bool, len(hosts))
	for host := range hosts {
		lower[strings.ToLower(host)] = true
	}
	for host := range s.hosts {
		if len(lower) > 0 && lower[strings.ToLower(host)] {
			hosts[host] = true
		}
	}
}
