package board

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The board has no check for a file with a mistake. It must not say that none is blind any more.
func TestTroubleAboutAMistakeKeepsItsReason(t *testing.T) {
	t.Parallel()
	blind := events.Trouble{Kind: events.TroubleBlind, Checks: []events.BlindCheck{{MistakeOn: "fra"}}}
	o := Overview{NodesUp: 1, Troubles: []OpenTrouble{{Trouble: blind}}}
	new(Board).refreshBlind(&o, time.Time{})
	if o.blindReason != "" {
		t.Errorf("the web page says %q", o.blindReason)
	}
}
