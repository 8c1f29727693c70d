package folder_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/dmonitor/dmonitor/internal/base/folder"
)

// Probe reports whether the folder can be written, and leaves nothing behind.
func TestProbe(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := folder.Probe(dir); err != nil {
		t.Error(err)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 0 {
		t.Errorf("left behind: %v, %v", files, err)
	}
	if err := folder.Probe(filepath.Join(dir, "none")); err == nil {
		t.Error("a folder that isn't there can be written")
	}
	if s, ok := folder.SpaceOf(dir); !ok || s.Total == 0 || s.Free > s.Total {
		t.Errorf("%+v, %v", s, ok)
	}
}

func TestSpaceString(t *testing.T) {
	t.Parallel()
	for want, s := range map[string]folder.Space{
		"0 of 24 MB free":                         {Total: 24 << 20},
		"1.5 of 20 GB free":                       {Free: 3 << 29, Total: 20 << 30},
		"500 of 900 B free":                       {Free: 500, Total: 900},
		"5 of 10 GB free, room for 12 more files": {Free: 5 << 30, Total: 10 << 30, FreeFiles: 12, TotalFiles: 1000},
		"12 of 2000 GB free":                      {Free: 12 << 30, Total: 2000 << 30, FreeFiles: 500, TotalFiles: 1000},
	} {
		if got := s.String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
