package bus

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus/folder"
)

// An idle node writes hardly anything that could fail, so it tests its disk. The server's own write errors, and a full disk, are found with
// the next check.
const (
	// overwriteEvery is the least time between two tests: every second check makes one. It finds a disk that hangs, fails or is read-only.
	overwriteEvery = diskEvery * 3 / 2
	// createEvery is how often the test is a new file, which costs the disk several times as much. Only that finds a user's exhausted quota.
	createEvery = 2 * time.Minute

	// overwriteFile is the file in the data folder that the cheap test overwrites.
	overwriteFile = "write-check"
)

// diskProbe tests whether the data folder can be written.
type diskProbe struct {
	created time.Time // when a new file was last written; zero if the last test has failed
	written time.Time // when the last test began
}

// run tests the folder if it is time. In doubt it does so at once, with a new file.
func (p *diskProbe) run(dir string, doubt bool, now time.Time) error {
	if !doubt && now.Sub(p.created) < createEvery {
		if now.Sub(p.written) < overwriteEvery {
			return nil
		}
		if p.written = now; overwrite(filepath.Join(dir, overwriteFile)) == nil {
			return nil
		}
	}
	p.created, p.written = now, now
	err := folder.Probe(dir)
	if err != nil {
		p.created = time.Time{} // The next check tries again.
	}
	return err
}

// overwrite returns when the disk has the first byte of a file anew.
func overwrite(name string) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|syscall.O_DSYNC, 0o600) //nolint:gosec // our own folder
	if err != nil {
		return err
	}
	_, err = f.WriteString("\n")
	return errors.Join(err, f.Close())
}
