//go:build elections

package bus_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// A node has died, and then the others restart. They still know whose address doesn't answer.
func TestDeadNodeKeepsItsName(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	testkit.Eventually(t, "the name is stored", func() bool {
		text, _ := os.ReadFile(filepath.Join(c.Options(0).Data, "members.json"))
		return strings.Contains(string(text), `"`+c.Name(2)+`"`)
	})
	for i := range 3 {
		c.Stop(2 - i)
	}
	c.Open(0)
	testkit.Eventually(t, "the name is known", func() bool {
		members, _ := c.Bus(0).AskMembers(t.Context())
		names, _ := bus.Listed(members)
		return slices.Contains(slices.Collect(maps.Values(names)), c.Name(2))
	})
}
