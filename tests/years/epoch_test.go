//go:build years

package years

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// A single node stores an outage while its clock says 1970. That hides none of the earlier ones from whoever asks for the last day.
func TestAnEntryFrom1970HidesNoOther(t *testing.T) {
	t.Parallel()
	const down = "interval: 2s\ntimeout: 2s\nagree: 1\n"
	n := rig.NewNodes(t, 1, map[string]string{"hosts.d/before/down": down, "plugins/check_down": "#!/bin/sh\necho FAIL\n"})[0]
	must(t, os.Chmod(filepath.Join(n.Etc(), "plugins/check_down"), 0o755))
	n.Use(build(t))
	clock := newClock(t, n)
	awaitListed := func(host string) {
		t.Helper()
		rig.Until(t, "the outage of "+host+" is listed", func() bool {
			out, _ := n.Run("outages", "--json", "--since", "1d")
			return strings.Contains(out, `"host":"`+host+`"`)
		})
	}
	n.Start()
	awaitListed("before")
	n.Stop()

	rig.Write(t, filepath.Join(n.Etc(), "hosts.d/meanwhile/down"), down)
	clock.set(time.Until(time.Unix(3600, 0)))
	n.Start()
	awaitListed("meanwhile")
	n.Stop()

	clock.set(0)
	n.Start()
	awaitListed("before")
	awaitListed("meanwhile")
}
