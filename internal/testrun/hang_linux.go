package testrun

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// HangsAt is a number of bytes that can't be written to a HangingFile.
const HangsAt = 100 << 10

// HangingFile stands for a disk that hangs, and needs no root. It is a named pipe that nobody reads.
type HangingFile struct {
	t    testing.TB
	pipe *os.File
}

// Hang creates such a file, and its folder. The end of the test removes it, before the clean-ups that were added earlier.
func Hang(t testing.TB, path string) *HangingFile {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), unix.Mkfifo(path, 0o600)); err != nil {
		t.Fatal(err)
	}
	fd, err := unix.Open(path, unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	f := &HangingFile{t: t, pipe: os.NewFile(uintptr(fd), path)}
	t.Cleanup(func() { // A write that still waits fails then.
		_ = os.Remove(path)
		_ = f.pipe.Close()
	})
	// The pipe gets the least size, which is one page.
	if _, err := unix.FcntlInt(uintptr(fd), unix.F_SETPIPE_SZ, 1); err != nil {
		t.Fatal(err)
	}
	return f
}

// AwaitWrite returns when somebody has begun to write.
func (f *HangingFile) AwaitWrite() {
	f.t.Helper()
	_ = f.pipe.SetReadDeadline(time.Now().Add(Patience()))
	if _, err := f.pipe.Read(make([]byte, 1)); err != nil {
		f.t.Fatalf("nobody writes the file that should hang; has it another name now? %v", err)
	}
}

// Release lets all writes succeed. An empty file takes the place of the pipe, because reading that back would hang.
func (f *HangingFile) Release() {
	if err := errors.Join(os.Remove(f.pipe.Name()), unix.Mknod(f.pipe.Name(), unix.S_IFREG|0o600, 0)); err != nil {
		f.t.Error(err)
	}
	_ = f.pipe.SetReadDeadline(time.Time{})
	go func() { _, _ = io.Copy(io.Discard, f.pipe) }() // It ends with the test.
}
