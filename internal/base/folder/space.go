package folder

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// Space is how much room the file system of a folder has for this user.
type Space struct {
	Free, Total           uint64 // bytes
	FreeFiles, TotalFiles uint64 // inodes; 0 of 0 where the file system doesn't count them
}

// probeName is the file that Probe writes. It has one block, because it is written all day. Where less than probeRoom may be free, it
// has probeBytes: more than one block of any usual file system, so that a full one refuses it. QuickProbe overwrites keptName.
const (
	keptName   = "write-check"
	probeName  = keptName + ".new"
	probeBlock = 4 << 10
	probeBytes = 64 << 10
	probeRoom  = 16 << 20
)

// Probe reports whether a folder can be written: it writes a small file, syncs it to the disk, and removes it. On a disk that
// hangs it takes as long as the disk does.
func Probe(dir string) error { return create(dir, true) }

// QuickProbe is like Probe, but costs the disk much less: it overwrites one byte of a file that stays. That finds a disk that hangs, fails or
// is read-only. With newFile it also finds an exhausted quota, and a folder in which this user may no longer create files.
func QuickProbe(dir string, newFile bool) error {
	if newFile {
		if err := create(dir, false); err != nil {
			return err
		}
	}
	f, err := os.OpenFile(filepath.Join(dir, keptName), os.O_WRONLY|os.O_CREATE|syscall.O_DSYNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString("\n")
	return errors.Join(err, f.Close())
}

// create writes a new file, and removes it.
func create(dir string, sync bool) error {
	name := filepath.Join(dir, probeName)
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	size := probeBytes
	if s, ok := SpaceOf(dir); ok && s.Free >= probeRoom {
		size = probeBlock
	}
	_, err = f.Write(make([]byte, size))
	if err == nil && sync {
		err = f.Sync()
	}
	return errors.Join(err, f.Close(), os.Remove(name))
}

// String returns the free space in a form for people: "1.2 of 20 GB free".
func (s Space) String() string {
	unit, name := uint64(1), "B"
	for _, u := range []struct {
		size uint64
		name string
	}{{1 << 10, "kB"}, {1 << 20, "MB"}, {1 << 30, "GB"}} {
		if s.Total >= u.size {
			unit, name = u.size, u.name
		}
	}
	text := fmt.Sprintf("%s of %s %s free", short(s.Free, unit), short(s.Total, unit), name)
	if s.TotalFiles > 0 && s.FreeFiles*20 < s.TotalFiles {
		text += fmt.Sprintf(", room for %d more files", s.FreeFiles)
	}
	return text
}

// short formats n in units: with one decimal below ten, unless it is zero.
func short(n, unit uint64) string {
	tenths := n * 10 / unit
	if tenths >= 100 || tenths%10 == 0 {
		return fmt.Sprint(tenths / 10)
	}
	return fmt.Sprintf("%d.%d", tenths/10, tenths%10)
}
