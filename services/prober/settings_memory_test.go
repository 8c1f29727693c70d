package prober

import "testing"

func TestProgramsGetHalfOfTheMemory(t *testing.T) {
	if got := limitsOfQueue(DefaultConcurrency, 1, 512<<20).Programs; got != 16 {
		t.Errorf("%d programs may run in 512 MB, want 16", got)
	}
}
