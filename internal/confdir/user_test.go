package confdir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// The files of a folder are judged by the rights of the user that dmonitor runs as, whoever asks.
func TestUserFS(t *testing.T) {
	t.Parallel()
	me, group := uint32(os.Geteuid()), uint32(os.Getegid()) //nolint:gosec // no user's number is negative
	owner, member, other := User{"owner", me, nil}, User{"member", me + 1, []uint32{group}}, User{"other", me + 1, nil}
	for _, tc := range []struct {
		name   string
		file   string // whose mode is changed
		mode   fs.FileMode
		denied []User
	}{
		{"for everybody", "hosts.d/a/ssh", 0o644, nil},
		{"for a group", "hosts.d/a/ssh", 0o640, []User{other}},
		{"made with umask 077", "hosts.d/a/ssh", 0o600, []User{member, other}},
		{"a folder made with umask 077", "hosts.d/a", 0o700, []User{member, other}},
		{"a folder that others may list and not enter", "hosts.d", 0o744, []User{member, other}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			write(t, filepath.Join(dir, "hosts.d/a/ssh"), "")
			for _, file := range []string{"..", ".", "hosts.d", "hosts.d/a"} {
				chmod(t, filepath.Join(dir, file), 0o755)
			}
			chmod(t, filepath.Join(dir, tc.file), tc.mode)
			for _, u := range []User{owner, member, other} {
				want := 1
				for _, d := range tc.denied {
					if d.Name == u.Name {
						want = 0
					}
				}
				s, problems := Read(u.FS(dir), Defaults{})
				if len(s.Checks) != want || len(problems) != 1-want {
					t.Errorf("%s: %d checks, %v", u.Name, len(s.Checks), problems)
				}
				if err := u.CanRead(filepath.Join(dir, "hosts.d/a/ssh")); want == 1 && err != nil || want == 0 && !errors.Is(err, fs.ErrPermission) {
					t.Errorf("%s: CanRead: %v", u.Name, err)
				}
			}
		})
	}
}

func chmod(t *testing.T, file string, mode fs.FileMode) {
	t.Helper()
	if err := os.Chmod(file, mode); err != nil {
		t.Fatal(err)
	}
}
