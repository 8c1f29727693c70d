package bus

import (
	"errors"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A member of the first release refuses an order that it doesn't know. The operator's error names the version as the reason.
func TestOldMemberRefuses(t *testing.T) {
	t.Parallel()
	const unknown = `decode events.Order: order "unacknowledge": want one of acknowledge, silence, lift, try`
	o := events.Order{Kind: events.OrderUnacknowledge}
	if _, err := (reply{End: true, Error: unknown}).done(o); !errors.Is(err, ErrOldMember) {
		t.Errorf("an unknown order: %v", err)
	}
	late := "write that www.example.com/ssh was acknowledged: context deadline exceeded"
	if _, err := (reply{End: true, Error: late}).done(o); err == nil || !strings.HasSuffix(err.Error(), ": the history did not store it in time") {
		t.Errorf("without a majority: %v", err)
	}
	if _, err := (reply{End: true, Error: "no majority"}).done(o); err == nil || errors.Is(err, ErrOldMember) {
		t.Errorf("another refusal: %v", err)
	}
}
