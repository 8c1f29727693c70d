package apply

import (
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/internal/store"
)

// isOldEntryOf reports whether an entry of the same source stands for a version. An earlier release has given it a random id, so only its words say that.
func isOldEntryOf(v store.Version, e store.AuditEntry) bool {
	return strings.HasPrefix(e.Detail, "version "+fmt.Sprint(v.Number)+",")
}
