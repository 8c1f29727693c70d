package store

import "testing"

// Nodes write and read the words that released ones have stored.
func TestOldWordsForAsFile(t *testing.T) {
	for _, detail := range []string{"as a file", AuditAsFile} {
		if !saysAsFile(detail) {
			t.Errorf("%q doesn't count", detail)
		}
	}
}
