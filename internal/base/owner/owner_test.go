package owner

import "testing"

// A folder that the server has deleted meanwhile doesn't fail a restore. Only root gets as far as that folder.
func TestGivePassesOverWhatIsGone(t *testing.T) {
	t.Parallel()
	if err := Give(t.TempDir(), "purged"); err != nil {
		t.Error(err)
	}
}
