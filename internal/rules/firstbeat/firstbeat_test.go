package firstbeat

import "testing"

// The outputs are those of TestVerdicts in pkg/beat.
func TestAwaited(t *testing.T) {
	for output, want := range map[string]bool{
		"first due 03:00 UTC; no run since the check was added yesterday 12:00 UTC":     true,
		"running since 03:00 UTC; no run since the check was added yesterday 12:00 UTC": false,
		"first due to the job's own words; next due 03:00 UTC; last run 03:00 UTC":      false,
	} {
		if got := Awaited(output); got != want {
			t.Errorf("%q: %v", output, got)
		}
	}
}
