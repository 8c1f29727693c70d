package folder_test

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/dmonitor/dmonitor/internal/base/folder"
)

// A file is replaced as a whole, and only this user can read it. What an interrupted attempt left behind is no obstacle. If the
// new file can't be written, the old one stays as it is.
func TestReplace(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	name := filepath.Join(dir, "file")
	if err := os.WriteFile(name+".new", []byte("left behind, and longer than what comes"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"first", "second, longer", ""} {
		if err := folder.Replace(name, []byte(want)); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(name); err != nil || string(got) != want {
			t.Errorf("%q, %v, want %q", got, err, want)
		}
		if info, err := os.Stat(name); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%v, %v, want mode 0600", info, err)
		}
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
		t.Errorf("files in the folder: %v, %v, want one", files, err)
	}
	if err := os.Mkdir(name+".new", 0o700); err != nil {
		t.Fatal(err)
	}
	if err := folder.Replace(name, []byte("third")); err == nil {
		t.Error("written, though there was no way to")
	}
	if got, err := os.ReadFile(name); err != nil || len(got) != 0 {
		t.Errorf("after a failure the file has %q, %v", got, err)
	}
	if err := folder.Replace(filepath.Join(dir, "none", "file"), nil); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("no such folder: %v", err)
	}
}

// Others may read a setting. While it is incomplete, it has no name that a reader would accept as a setting. A new file
// replaces none.
func TestSettingAndCreate(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	name := filepath.Join(dir, "_revoked")
	if err := os.WriteFile(filepath.Join(dir, "._revoked.new"), []byte("left behind"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"first", "second"} {
		if err := folder.ReplaceSetting(name, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(name); err != nil || string(got) != want {
			t.Errorf("%q, %v, want %q", got, err, want)
		}
	}
	if info, err := os.Stat(name); err != nil || info.Mode().Perm()&0o044 == 0 {
		t.Errorf("%v, %v: others can't read it", info, err)
	}
	if err := folder.Create(name, []byte("third"), 0o600); !errors.Is(err, os.ErrExist) {
		t.Errorf("%v, want that it exists", err)
	}
	if err := folder.Create(name+"2", []byte("new"), 0o600); err != nil {
		t.Error(err)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 2 {
		t.Errorf("files in the folder: %v, %v, want two", files, err)
	}
}

// On a full disk the old file stays, and a half-written one takes no room.
func TestReplaceOnAFullDisk(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can mount a small disk")
	}
	dir := t.TempDir()
	if err := syscall.Mount("none", dir, "tmpfs", 0, "size=1m"); err != nil {
		t.Skipf("no disk can be mounted here: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	name := filepath.Join(dir, "file")
	if err := folder.Replace(name, []byte("old")); err != nil {
		t.Fatal(err)
	}
	if err := folder.Replace(name, make([]byte, 2<<20)); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("%v, want that the disk is full", err)
	}
	if got, err := os.ReadFile(name); err != nil || string(got) != "old" {
		t.Errorf("%q, %v, want the old file", got, err)
	}
	if err := folder.Replace(name, make([]byte, 1<<19)); err != nil {
		t.Errorf("something still takes room: %v", err)
	}
}
