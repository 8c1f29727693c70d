package bus

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The operator's error names the version as the reason if a member doesn't know an order.
func TestRefusalAsError(t *testing.T) {
	t.Parallel()
	o := events.Order{Kind: events.OrderUnacknowledge}
	if _, err := (reply{End: true, Cause: causeUnknownKind, Error: "what?"}).done(o); !errors.Is(err, ErrOldMember) {
		t.Errorf("an unknown order: %v", err)
	}
	if _, err := failedOrder(context.DeadlineExceeded).done(o); err == nil || !strings.HasSuffix(err.Error(), ": the history did not store it in time") {
		t.Errorf("without a majority: %v", err)
	}
	if _, err := failedOrder(ErrShare).done(o); err == nil || errors.Is(err, ErrOldMember) {
		t.Errorf("another refusal: %v", err)
	}
}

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
		if c.reply.Cause != c.want {
			t.Errorf("the cause of %q is %q, want %q", c.reply.Error, c.reply.Cause, c.want)
		}
	}
}
