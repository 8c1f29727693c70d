package board_test

import (
	"testing"
	"time"
)

// If an outage was closed twice, the page shows the first end, as the report does.
func TestFirstEndCounts(t *testing.T) {
	t.Parallel()
	b, end := known(ssh), noon.Add(time.Minute)
	b.Outage(closed(ssh, "o", noon, end))
	b.Outage(closed(ssh, "o", noon, end.Add(time.Hour)))
	if got := b.Outages("o").Closed; !got.Equal(end) {
		t.Errorf("it ended at %v, want %v", got, end)
	}
}
