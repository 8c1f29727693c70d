package prober

import (
	"testing"

	"github.com/dmonitor/dmonitor/services/prober/admit"
)

func TestProgramsGetHalfOfTheMemory(t *testing.T) {
	if got := limitsOfQueue(0, 1, 512<<20, 0).Programs; got != 16 {
		t.Errorf("%d programs may run in 512 MB, want 16", got)
	}
}

func TestWhatLimitsIncludedPlugins(t *testing.T) {
	for name, c := range map[string]struct {
		concurrency int
		files       uint64
		runs        int
		short       admit.Short
	}{
		"the memory":                          {0, 1 << 19, 4096, admit.RunMemory},
		"few open files":                      {0, 1024, 256, admit.Files},
		"the slots, if somebody has set them": {DefaultConcurrency, 1024, 0, admit.Slots},
		"but not beyond the open files":       {2000, 1024, 256, admit.Files},
	} {
		if l := limitsOfQueue(c.concurrency, 1, 512<<20, c.files); l.Runs != c.runs || l.RunsShort != c.short {
			t.Errorf("%s: %d runs, because of %v", name, l.Runs, l.RunsShort)
		}
	}
}
