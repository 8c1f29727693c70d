package main

import (
	"io"
	"os"
	"path/filepath"
	"testing"
)

// The node reports no error, but what reaches the disk is no whole backup.
func TestABackupThatDoesNotRestoreReplacesNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	name := filepath.Join(dir, "Mon.backup")
	if err := os.WriteFile(name, []byte("older"), 0o600); err != nil {
		t.Fatal(err)
	}
	err := replaceBackup(t.Context(), name, nil, func(w io.Writer) error {
		_, err := io.WriteString(w, "half a backup")
		return err
	})
	now, _ := os.ReadFile(name)
	left, _ := os.ReadDir(dir)
	if err == nil || string(now) != "older" || len(left) != 1 {
		t.Errorf("the error is %v, the file has %q, and the folder %v", err, now, left)
	}
}
