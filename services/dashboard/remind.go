package dashboard

import (
	"errors"
	"net/http"

	"github.com/dmonitor/dmonitor/internal/feature"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// "Remind me" has addresses of its own, because an older node behind the same name would ignore a field, and acknowledge for good.

// remindForm is the data of the button "Remind me in an hour".
type remindForm struct {
	Pattern string // a check, or a host
	OfHost  bool
	Back    string
}

// mayRemind returns why an acknowledgement can't have an end now; empty if it can.
func (d *Dashboard) mayRemind(r *http.Request) (code int, why string) {
	switch err := feature.MayRemind(r.Context(), d.bus); {
	case errors.Is(err, feature.ErrOlder):
		return http.StatusConflict, "Nothing was acknowledged: " + err.Error() + ". Use Acknowledge until the upgrade is finished."
	case err != nil:
		return http.StatusServiceUnavailable, cantStore
	}
	return http.StatusOK, ""
}

// aboutReminders says what an acknowledgement does to the reminders of what.
func (d *Dashboard) aboutReminders(by *events.Remark, what string) string {
	if by.Ends.IsZero() {
		return "No more reminders for " + what + "."
	}
	return "A reminder comes in " + timeUntil(by.Ends, d.now()) + ", unless it is over by then."
}
