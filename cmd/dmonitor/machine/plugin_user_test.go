package machine

import (
	"os"
	"os/user"
	"path/filepath"
	"testing"
)

// If the service uses the plugins' unit, plugins run as that unit's user.
func TestPluginUser(t *testing.T) {
	t.Parallel()
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	vendor, admin := t.TempDir(), t.TempDir()
	write := func(dir, name, text string) {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	dirs := []string{admin, vendor}
	want := func(when, name string) {
		t.Helper()
		got := ""
		if u := PluginUser(dirs); u != nil {
			got = u.Username
		}
		if got != name {
			t.Errorf("%s: %q, want %q", when, got, name)
		}
	}
	want("without units", "")
	write(vendor, "dmonitor.service", "[Service]\nUser=nobody\n")
	write(vendor, runnerUnit, "[Service]\nUser=daemon\n")
	want("after an upgrade", "")
	text, err := os.ReadFile("../../../packaging/runner.conf")
	if err != nil {
		t.Fatal(err)
	}
	write(admin, "dmonitor.service.d/10-runner.conf", string(text))
	want("with a unit of their own", "daemon")
	write(admin, runnerUnit+".d/override.conf", "[Service]\nUser="+me.Username+"\n")
	want("with another user", me.Username)
}
