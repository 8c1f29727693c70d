//go:build upgrade

package upgrade

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Somebody upgrades her command before the nodes. Mailers of the last release know all of its settings, so they try her files on the past.
func TestTheLastReleaseTriesTodaysFiles(t *testing.T) {
	t.Parallel()
	s := quick(t, lastRelease).start(t, "web.example")
	repository := t.TempDir()
	rig.Write(t, filepath.Join(repository, "hosts.d/db.example/tcp"), s.addHost("db.example", time.Minute, 2))
	s.nodes[0].Use("") // for commands only
	prints(t, s.nodes[0], "apply "+repository+" --dry-run --since 1d")
}
