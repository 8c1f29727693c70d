package plugin

import (
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestListing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	f := Finder{Dirs: []string{dir}}
	synctest.Test(t, func(t *testing.T) {
		var l listing
		path := put(t, dir, "new", "", 0o644)
		if got := l.plugins(f); len(got) > 0 || !slices.Equal(l.unusable, []string{path}) {
			t.Errorf("it lists %q, and watches %q", got, l.unusable)
		}
		l.found("http", "/ours")
		if l.path("http") != "/ours" {
			t.Error("an included plugin is searched again")
		}
		if err := os.Chmod(path, 0o755); err != nil {
			t.Fatal(err)
		}
		if got := l.plugins(f); !slices.Equal(got, []string{"new"}) || l.path("http") != "" {
			t.Errorf("after a change, it lists %q, and finds http at %q", got, l.path("http"))
		}
		l.found("http", "/ours")
		if time.Sleep(2 * listingLasts); l.path("http") != "" {
			t.Error("a path counts although nobody has looked at the folders")
		}
	})
}
