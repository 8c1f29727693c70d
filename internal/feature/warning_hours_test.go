package feature

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestHoursOfWarningsWaitForTheLastNode(t *testing.T) {
	source := events.Contribution{Recipients: []events.Recipient{
		{Address: "ann@example.com", Warnings: events.WarningsNow, WarningHours: make([]events.Window, 1)},
		{Address: "bob@example.com", Warnings: events.WarningsNow},
	}}
	if refused := Refused(&source, nil, []Node{{Name: "fra", Format: 5}}); len(refused) != 1 || refused[0].File != "alert.d/ann@example.com" {
		t.Errorf("beside an older node: %v", refused)
	}
	if refused := Refused(&source, nil, []Node{{Name: "fra", Format: 6}}); len(refused) != 0 {
		t.Errorf("after the upgrade: %v", refused)
	}
}
