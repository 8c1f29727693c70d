package key

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"sync"
	"syscall"
)

// Load reads a key file after it has checked the file: it must be a regular file that belongs to root or to the user of this
// process, that no other user can write and that others can't read (mode 0600, or 0640 for a group that may read it). Root
// may read a file of any owner. The error wraps fs.ErrNotExist or fs.ErrPermission if it is one of those.
func Load(path string) (*Ring, error) {
	data, err := read(path, MaxFile, func(info os.FileInfo) error { return safe(info, os.Geteuid()) })
	if err != nil {
		return nil, fmt.Errorf("read the cluster key: %w", err)
	}
	lastLoaded.Lock()
	defer lastLoaded.Unlock()
	if last, ok := lastLoaded.byPath[path]; ok && bytes.Equal(last.data, data) {
		return last.ring, nil
	}
	ring, err := Parse(path, data)
	if err == nil {
		lastLoaded.byPath[path] = loaded{data, ring}
	}
	return ring, err
}

// lastLoaded has the files as they were last read. A process reads its key files each second, and deriving the keys costs far more than
// reading.
var lastLoaded = struct {
	sync.Mutex
	byPath map[string]loaded
}{byPath: map[string]loaded{}}

type loaded struct {
	data []byte
	ring *Ring
}

// read returns the content of a regular file, and of a larger one a byte more than most. It opens the file first and then
// checks the opened file, so it doesn't matter if the path changes in between. O_NONBLOCK keeps a named pipe from blocking
// it.
func read(path string, most int, check func(os.FileInfo) error) ([]byte, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	if err := check(info); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return io.ReadAll(io.LimitReader(f, int64(most)+1))
}

// safe returns an error if the owner or the mode of a key file is wrong for a process of user uid.
func safe(info os.FileInfo, uid int) error {
	if mode := info.Mode().Perm(); mode&0o037 != 0 {
		return fmt.Errorf("mode %#o is too open: chmod 0600 (or 0640 for a group that may read it); "+
			"for a Kubernetes Secret, set defaultMode: 0440 and the pod's fsGroup", mode)
	}
	if s, ok := info.Sys().(*syscall.Stat_t); ok && uid != 0 && s.Uid != 0 && s.Uid != uint32(uid) { //nolint:gosec // user ids are never negative
		return fmt.Errorf("it belongs to user %d, who could change it: chown it to root, or to user %d, who runs dmonitor", s.Uid, uid)
	}
	return nil
}
