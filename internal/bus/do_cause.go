package bus

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// orderCause says why an order has failed.
type orderCause string

const (
	causeBusy        orderCause = "busy" // The member hasn't begun with it.
	causeUnknownKind orderCause = "unknown_kind"
	causeTimeout     orderCause = "timeout"
	causeOther       orderCause = "other"
)

func tooManyOrders() reply {
	return reply{End: true, Cause: causeBusy, Error: "too many orders at the same time; try again in a moment"}
}

// invalidOrder returns the reply to a message that can't be decoded.
func invalidOrder(data []byte, err error) reply {
	r := failedOrder(err)
	var o events.Order
	if json.Unmarshal(data, &o) == nil && !slices.Contains(events.OrderKinds, o.Kind) {
		r.Cause = causeUnknownKind
	}
	return r
}

func failedOrder(err error) reply {
	r := reply{End: true, Cause: causeOther, Error: err.Error()}
	if errors.Is(err, context.DeadlineExceeded) {
		r.Cause = causeTimeout
	}
	return r
}
