package bus

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
)

// An idle node writes hardly anything that could fail, so it tests its disk. The server's own write errors, and a full disk, are found with
// the next check.
const (
	// overwriteEvery is the least time between two tests: every second check makes one. It finds a disk that hangs, fails or is read-only.
	overwriteEvery = diskEvery * 3 / 2
	// createEvery is the same for a test with a new file, which costs the disk twice as much: every third test has one.
	createEvery = diskEvery * 11 / 2
)

// diskProbe tests whether the data folder can be written.
type diskProbe struct {
	created time.Time // when a new file was last written; zero if the last test has failed
	written time.Time // when the last test began
}

// run tests the folder if it is time. In doubt it does so at once, and thoroughly.
func (p *diskProbe) run(dir string, doubt bool, now time.Time) error {
	if !doubt && !p.created.IsZero() {
		if now.Sub(p.written) < overwriteEvery {
			return nil
		}
		newFile := now.Sub(p.created) >= createEvery
		p.written = now
		if newFile {
			p.created = now
		}
		if folder.QuickProbe(dir, newFile) == nil {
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
