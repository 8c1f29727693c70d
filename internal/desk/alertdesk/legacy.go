package alertdesk

import (
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
)

// isOldEntryOf reports whether an entry of the same person stands for an act. An earlier release has given it a random id, so only its words say that.
func isOldEntryOf(act alert.Act, e store.AuditEntry) bool {
	sameAlert := strings.HasSuffix(e.Target, act.Check.AlertID())
	if act.Action != alert.Close {
		return sameAlert && e.Action == "raised the alert"
	}
	isSummary := strings.HasSuffix(e.Action, " alerts of")
	return isSummary || sameAlert && e.Action == "closed the alert"
}
