package backtester

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTurnInAnUnknownZoneIsNotStillToCome(t *testing.T) {
	t.Parallel()
	for zone, want := range map[string]bool{"UTC": true, "Nowhere/Town": false} {
		turn := events.Turn{First: noon.AddDate(0, 1, 0).Format("2006-01-02"), At: "09:00", Zone: zone}
		if got := beginsAfter(&turn, noon); got != want {
			t.Errorf("%s: it is still to come: %t", zone, got)
		}
	}
}
