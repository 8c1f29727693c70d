package feature

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Only the file with tries waits for the last node.
func TestTriesWaitForTheLastNode(t *testing.T) {
	source := events.Contribution{Channels: []events.Recipient{{Address: "call/ann", RingsAgain: true}, {Address: "call/bob"}}}
	if refused := Refused(&source, nil, []Node{{Name: "fra", Format: 5}}); len(refused) != 1 || refused[0].File != "alert.d/call/ann" {
		t.Errorf("beside an older node: %v", refused)
	}
	if refused := Refused(&source, nil, []Node{{Name: "fra", Format: 6}}); len(refused) != 0 {
		t.Errorf("after the upgrade: %v", refused)
	}
}
