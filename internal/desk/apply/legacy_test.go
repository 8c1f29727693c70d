package apply

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/store"
)

// The words are those that releases have stored.
func TestWordsOfOldEntries(t *testing.T) {
	for released, want := range map[string]bool{"version 1, 3 files": true, "version 12, 3 files": false} {
		if got := isOldEntryOf(store.Version{Number: 1}, store.AuditEntry{Detail: released}); got != want {
			t.Errorf("%q stands for version 1: %v", released, got)
		}
	}
}
