package release

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const deb = "dmonitor_1.0.0~rc.1+2.gabc1234_amd64.deb"

// TestNew: the key must be a file of the user's own.
func TestNew(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	own := t.TempDir()
	inside := filepath.Join(folder, "dmonitor.gpg")
	if err := cmp.Or(
		os.WriteFile(inside, nil, 0o600),
		os.WriteFile(own+"/key.asc", []byte("-----BEGIN PGP PUBLIC KEY BLOCK-----"), 0o600),
		os.Symlink(inside, own+"/link"),
		os.Symlink(own+"/key.asc", folder+"/link"),
	); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ place, key, want string }{
		{folder, inside, "is a part of the release"},
		{folder, own + "/link", "is a part of the release"},
		{folder, folder + "/link", "is a part of the release"},
		{folder, "https://release.invalid/dmonitor.gpg", "want a file"},
		{folder, own + "/missing", "name your copy with --release-key"},
		{folder, own + "/key.asc", "gpg --dearmor"},
		{inside, "", "is no folder"},
		{"ftp://release.invalid", "", "https://HOST/PATH"},
	} {
		_, err := New(c.place, c.key)
		wantError(t, err, c.want)
	}
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}
