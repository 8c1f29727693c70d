//go:build cluster

package cluster

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// An admin has run keygen on each node. Although no cluster forms, status names the cause, until she copies one key to all. The web page and
// the metrics name it once the node has been in a cluster: before that, it can't know whose tokens are revoked.
func TestNodesWithTheirOwnKeysSaySo(t *testing.T) {
	t.Parallel()
	shared := key.New()
	nodes := rig.NewNodes(t, 2, map[string]string{rig.KeyFile: shared, "people.d/ann": ""})
	nodes[1].WriteKey(key.New())
	for _, n := range nodes {
		n.Start()
	}
	const cause = "it has another cluster key"
	rig.Until(t, "status names the cause", func() bool {
		_, said, code := nodes[0].RunAll("status")
		return code != 0 && strings.Contains(said, "JOIN") && strings.Contains(said, cause)
	})
	views := map[string]string{"/": cause, "/readyz": cause, "/metrics": `dmonitor_problems{kind="join",urgent="true"} 1`}
	for path, want := range views {
		if code, page := nodes[0].Get(path); code != http.StatusServiceUnavailable || strings.Contains(page, want) {
			t.Errorf("with a token that the node can't judge, %s answers %d:\n%s", path, code, page)
		}
	}
	nodes[1].WriteKey(shared)
	rig.Until(t, "the problem ends", func() bool {
		said, _ := nodes[0].Run("status")
		return strings.Contains(said, "2 of 2 nodes up") && !strings.Contains(said, "JOIN")
	})
	rig.Until(t, "the node has stored who may log in", func() bool {
		known, _ := os.ReadFile(filepath.Join(nodes[0].Data(), "catalog.json"))
		return strings.Contains(string(known), `"ann"`)
	})

	for _, n := range nodes {
		n.Stop()
	}
	nodes[1].WriteKey(key.New())
	for _, n := range nodes {
		n.Start()
	}
	for path, want := range views {
		rig.Until(t, path+" has the problem", func() bool { return strings.Contains(get(t, nodes[0], path), want) })
	}
}
