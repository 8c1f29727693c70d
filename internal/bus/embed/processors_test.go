package embed

import (
	"runtime"
	"testing"
)

// TestWithAllProcessors: a server that starts while the process uses one processor sees all of them. It isn't parallel, because the
// setting is that of the whole process.
func TestWithAllProcessors(t *testing.T) {
	defer runtime.SetDefaultGOMAXPROCS()
	runtime.GOMAXPROCS(1)
	seen := 0
	withAllProcessors(func() { seen = runtime.GOMAXPROCS(0) })
	if after := runtime.GOMAXPROCS(0); seen != runtime.NumCPU() || after != 1 {
		t.Errorf("%d processors during the start, want %d; %d after it, want 1", seen, runtime.NumCPU(), after)
	}
}
