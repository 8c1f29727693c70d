package bus

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Every second check tests the disk, and every sixth creates a file.
func TestDiskIsTestedCheaply(t *testing.T) {
	t.Parallel()
	dir, start := t.TempDir(), time.Now()
	kept, fresh := filepath.Join(dir, "write-check"), filepath.Join(dir, "write-check.new")
	var p diskProbe
	created, overwritten := 0, 0
	for at := time.Duration(0); at < 2*time.Minute; at += diskEvery {
		err := errors.Join(os.WriteFile(kept, []byte("x"), 0o600), os.WriteFile(fresh, nil, 0o600), p.run(dir, false, start.Add(at)))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(fresh); err != nil { // A new file is removed afterwards.
			created++
		}
		if text, _ := os.ReadFile(kept); string(text) != "x" {
			overwritten++
		}
	}
	if created != 4 || overwritten != 11 {
		t.Errorf("in two minutes: %d new files and %d overwrites, want 4 and 11", created, overwritten)
	}
}

// A folder that only refuses new files is found within 30 s.
func TestRefusedNewFileIsFound(t *testing.T) {
	t.Parallel()
	dir, start := t.TempDir(), time.Now()
	var p diskProbe
	if err := errors.Join(p.run(dir, false, start), os.Mkdir(filepath.Join(dir, "write-check.new"), 0o700)); err != nil {
		t.Fatal(err)
	}
	for at := diskEvery; p.run(dir, false, start.Add(at)) == nil; at += diskEvery {
		if at >= 30*time.Second {
			t.Fatalf("not found after %v", at)
		}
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
