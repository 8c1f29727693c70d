//go:build cluster

package cluster

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// An admin has run keygen on each node. Although no cluster forms, every view names the cause, until she copies one key to all.
func TestNodesWithTheirOwnKeysSaySo(t *testing.T) {
	t.Parallel()
	shared := key.New()
	nodes := rig.NewNodes(t, 2, map[string]string{rig.KeyFile: shared})
	nodes[1].WriteKey(key.New())
	for _, n := range nodes {
		n.Start()
	}
	const cause = "it has another cluster key"
	rig.Until(t, "status names the cause", func() bool {
		_, said, code := nodes[0].RunAll("status")
		return code != 0 && strings.Contains(said, "JOIN") && strings.Contains(said, cause)
	})
	for path, want := range map[string]string{"/": cause, "/readyz": cause, "/metrics": `dmonitor_problems{kind="join",urgent="true"} 1`} {
		rig.Until(t, path+" has the problem", func() bool { _, page := nodes[0].Get(path); return strings.Contains(page, want) })
	}
	nodes[1].WriteKey(shared)
	rig.Until(t, "the problem ends", func() bool {
		said, _ := nodes[0].Run("status")
		return strings.Contains(said, "2 of 2 nodes up") && !strings.Contains(said, "JOIN")
	})
}
