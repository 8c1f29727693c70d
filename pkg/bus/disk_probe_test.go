package bus

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Every second check tests the disk, and few tests create a file.
func TestDiskIsTestedCheaply(t *testing.T) {
	t.Parallel()
	dir, start := t.TempDir(), time.Now()
	file := filepath.Join(dir, overwriteFile)
	var p diskProbe
	created, overwritten := 0, 0
	for at := time.Duration(0); at < 10*time.Minute; at += diskEvery {
		if err := os.WriteFile(file, []byte("x"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := p.run(dir, false, start.Add(at)); err != nil {
			t.Fatal(err)
		}
		if text, err := os.ReadFile(file); err != nil { // A new file is removed afterwards.
			created++
		} else if string(text) != "x" {
			overwritten++
		}
	}
	if created != 5 || overwritten != 55 {
		t.Errorf("in ten minutes: %d new files and %d overwrites, want 5 and 55", created, overwritten)
	}
}

// A fault is found by the next test, or at once in doubt. Every check reports it until it is over.
func TestDiskFaultIsFound(t *testing.T) {
	t.Parallel()
	good, start := t.TempDir(), time.Now()
	bad := filepath.Join(good, "none")
	var p diskProbe
	for i, step := range []struct {
		dir          string
		doubt, fails bool
	}{
		{dir: good}, {dir: bad}, {dir: bad, fails: true}, {dir: bad, fails: true}, {dir: good}, {dir: bad, doubt: true, fails: true},
	} {
		if err := p.run(step.dir, step.doubt, start.Add(time.Duration(i)*diskEvery)); (err != nil) != step.fails {
			t.Errorf("check %d: %v", i, err)
		}
	}
}
