package child

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// TestBusyFile: while a plugin is copied into its folder, it can't be started for a moment (ETXTBSY on Linux).
func TestBusyFile(t *testing.T) {
	busy := 0
	if err := retryBusy(t.Context(), func() error {
		if busy++; busy < 3 {
			return syscall.ETXTBSY
		}
		return nil
	}); err != nil || busy != 3 {
		t.Errorf("%v after %d tries", err, busy)
	}
	busy = 0
	if err := retryBusy(t.Context(), func() error { busy++; return syscall.ETXTBSY }); err == nil || busy != busyRetries+1 {
		t.Errorf("%v after %d tries: want an end", err, busy)
	}
}

// FuzzInterpreter: whatever a file begins with, the name of its interpreter is a part of its first line.
func FuzzInterpreter(f *testing.F) {
	for _, s := range []string{"#!/bin/sh -e\necho", "#!  /usr/bin/env python3\n", "#!", "\x7fELF", "#!\n/bin/sh", "#!" + strings.Repeat("x", 500)} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, head []byte) {
		path := filepath.Join(t.TempDir(), "check_x")
		if err := os.WriteFile(path, head, 0o600); err != nil {
			t.Fatal(err)
		}
		name := interpreter(path)
		first, _, _ := strings.Cut(string(head), "\n")
		if len(name) > 256 || !strings.Contains(first, name) || name != "" && !strings.HasPrefix(first, "#!") {
			t.Errorf("%q has the interpreter %q", head, name)
		}
	})
}
