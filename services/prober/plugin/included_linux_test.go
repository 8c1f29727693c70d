package plugin

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// folders returns a configuration's plugin folder, one with links to the included plugins, and a later one.
func folders(t *testing.T, links ...string) (own, shipped, later string) {
	t.Helper()
	own, shipped, later = t.TempDir(), t.TempDir(), t.TempDir()
	install(t, shipped)
	for _, name := range links {
		if err := os.Symlink("dmonitor-plugins", filepath.Join(shipped, Prefix+name)); err != nil {
			t.Fatal(err)
		}
	}
	return own, shipped, later
}

func TestNoFolderOverridesReservedPlugins(t *testing.T) {
	own, shipped, _ := folders(t, "http")
	for _, name := range []string{events.WebPlugin, events.SecretsPlugin, events.BeatPlugin, events.RestrictedPlugin, "http"} {
		put(t, own, name, "#!/bin/sh\necho FAIL impostor", 0o755)
	}
	for _, resident := range []bool{false, true} {
		r, err := NewRunner(Options{Dirs: []string{own, shipped}, Node: "here", Resident: resident})
		if err != nil {
			t.Fatal(err)
		}
		if got := r.Plugins(); !slices.Equal(got, []string{events.RestrictedPlugin, events.WebPlugin, "http"}) {
			t.Errorf("plugins: %q", got)
		}
		for _, name := range []string{events.SecretsPlugin, events.BeatPlugin} {
			if a := r.Run(t.Context(), order(name, long)); a.Status != events.Unknown {
				t.Errorf("%s: %+v", name, a)
			}
		}
		if a := r.Run(t.Context(), order(events.WebPlugin, long, "--help")); !strings.Contains(a.Output, "usage: check_dmonitor-web") {
			t.Errorf("web: %+v", a)
		}
		if a := r.Run(t.Context(), order("http", long, "--help").Restricted()); !strings.Contains(a.Output, "usage: check_http") {
			t.Errorf("an editor's check doesn't run the included plugin: %+v", a)
		}
		if resident {
			testkit.Eventually(t, "a worker runs web checks", func() bool {
				c := r.command(filepath.Join(shipped, "dmonitor-plugins"), order(events.WebPlugin, long, "--help"))
				_, done := r.resident.run(t.Context(), &c, r.programs.at(c.path))
				return done
			})
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestNewPluginDisplacesNone(t *testing.T) {
	for _, name := range []string{"domain", "grpc", "mqtt", "websocket"} {
		t.Run(name, func(t *testing.T) { displacesNone(t, name) })
	}
}

func displacesNone(t *testing.T, young string) {
	t.Helper()
	own, shipped, later := folders(t, young, "http")
	f := Finder{Dirs: []string{own, shipped, later}}
	finds := func(rule, name, dir string) {
		t.Helper()
		if got, err := f.Find(name); err != nil || filepath.Dir(got) != dir {
			t.Errorf("%s: found %s, %v", rule, got, err)
		}
	}
	finds("without another one, ours runs", young, shipped)
	put(t, later, young, "#!/bin/sh\necho OK", 0o755)
	put(t, later, "http", "#!/bin/sh\necho OK", 0o755)
	finds("an installed one stays", young, later)
	finds("for other names the order decides", "http", shipped)
	if err := os.Symlink(filepath.Join(shipped, "dmonitor-plugins"), filepath.Join(own, Prefix+young)); err != nil {
		t.Fatal(err)
	}
	finds("a link in the configuration chooses ours", young, own)
}
