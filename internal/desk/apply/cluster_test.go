package apply

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestANodesOwnPluginMayTakeOtherArguments(t *testing.T) {
	t.Parallel()
	found := confdir.Problems{{File: "hosts.d/a/http", Plugin: "http"}, {File: "hosts.d/a/tcp", Plugin: "tcp"}, {File: "alert.d/x"}}
	left := OnNodes(found, nil, events.Catalog{}, []nodes.Node{{Name: "fra"}, {Name: "tokyo", Own: []string{"http"}}})
	if len(left) != 2 || left[0].Plugin != "tcp" {
		t.Errorf("left: %v", left)
	}
}
