package backtestdesk

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Otherwise the backtest of another phone number would find no difference.
func TestWithheldSettingsStillDiffer(t *testing.T) {
	withheld := func(sealed string) string {
		return withoutSecrets(events.Contribution{Channels: []events.Recipient{{Sealed: sealed}}}).Channels[0].Sealed
	}
	one, again, other := withheld("one"), withheld("one"), withheld("other")
	if one != again || one == other || withheld("") != "" {
		t.Errorf("got %q, %q and %q", one, again, other)
	}
}
