package bus

import (
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// legacyCause reads why an order has failed from the error of a member up to format 6, which sends no cause.
func legacyCause(text string, kind events.OrderKind) orderCause {
	switch {
	case text == "too many orders at the same time; try again in a moment":
		return causeBusy
	case strings.Contains(text, fmt.Sprintf("order %q: want one of", kind)):
		return causeUnknownKind
	case strings.HasSuffix(text, "context deadline exceeded"):
		return causeTimeout
	}
	return ""
}
