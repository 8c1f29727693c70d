package machine

import (
	"os"
	"os/user"
	"path/filepath"
	"testing"
)

// The user of the service follows from the first of these sources that exists on this host.
func TestServiceUser(t *testing.T) {
	me, err := user.Current()
	if err != nil {
		t.Skip("this process has no user: ", err)
	}
	dir := t.TempDir()
	file := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	file("data/some", "")
	unit := file("weak/dmonitor.service", "[Service]\nUser=daemon\n")
	file("strong/dmonitor.service.d/user.conf", "[Service]\n")
	empty := filepath.Join(dir, "strong")
	units := []string{filepath.Join(dir, "strong"), filepath.Join(dir, "weak")}

	for _, tc := range []struct {
		name, named, data string
		units             []string
		want, why         string
	}{
		{"the user's own word", "root", filepath.Join(dir, "data"), units, "root", "--user"},
		{"it has run here", "", filepath.Join(dir, "data"), units, me.Username, "the owner of " + filepath.Join(dir, "data")},
		{"it never ran, and has a unit", "", empty + "/none", units, "daemon", unit},
	} {
		t.Run(tc.name, func(t *testing.T) {
			got, err := ServiceUser(tc.named, tc.data, tc.units)
			if err != nil || got.Name != tc.want || got.Why != tc.why {
				t.Errorf("%s (%s), want %s (%s): %v", got.Name, got.Why, tc.want, tc.why, err)
			}
		})
	}
	if _, err := ServiceUser("no such user", "", nil); err == nil {
		t.Error("a user that doesn't exist is accepted")
	}
	drop := file("strong/dmonitor.service.d/user.conf", "[Service]\nUser=nobody\n")
	if name, why := unitUser(units, "dmonitor.service"); name != "nobody" || why != drop {
		t.Errorf("with a drop-in: %s (%s)", name, why)
	}
}
