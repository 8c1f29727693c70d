package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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

func TestOldMemberIsBusy(t *testing.T) {
	t.Parallel()
	r := reply{End: true, Error: "too many orders at the same time; try again in a moment"}
	if got := r.cause(events.OrderAcknowledge); got != causeBusy {
		t.Errorf("the cause is %q", got)
	}
}

// A member's reply has its cause, whatever the words are. Older commands know only the words, so these must still say the same.
func TestCauseOfRefusal(t *testing.T) {
	t.Parallel()
	undecodable := func(kind string) reply {
		data := fmt.Appendf(nil, `{"v":1,"by":"ann","kind":%q}`, kind)
		_, err := events.Decode[events.Order](events.SubjectDo+"ann", data)
		return invalidOrder(data, err)
	}
	for _, c := range []struct {
		reply reply
		want  orderCause
	}{
		{tooManyOrders(), causeBusy},
		{undecodable("dance"), causeUnknownKind},
		{undecodable("acknowledge"), causeOther},
		{failedOrder(fmt.Errorf("write it: %w", context.DeadlineExceeded)), causeTimeout},
		{failedOrder(ErrShare), causeOther},
	} {
		if got := cmp.Or(legacyCause(c.reply.Error, "dance"), causeOther); got != c.want {
			t.Errorf("an older command takes %q for %q, want %q", c.reply.Error, got, c.want)
		}
		c.reply.Error = "nonsense"
		if got := c.reply.cause("dance"); got != c.want {
			t.Errorf("the cause is %q, want %q", got, c.want)
		}
	}
}
