package main

import (
	"math"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

func TestMemoryLimit(t *testing.T) {
	t.Parallel()
	const mb = 1_000_000
	for rule, c := range map[string]struct{ memory, live, overhead, want uint64 }{
		"a small machine leaves room for code and plugins": {500 * mb, 20 * mb, 10 * mb, 350 * mb},
		"a large machine has a large limit":                {64_000 * mb, 20 * mb, 10 * mb, 44_800 * mb},
		"a large heap can still grow by a fifth":           {500 * mb, 400 * mb, 30 * mb, 510 * mb},
		"so can a heap beside many stacks":                 {500 * mb, 100 * mb, 300 * mb, 420 * mb},
		"a tiny heap can grow by minGarbage":               {10 * mb, 1 * mb, 9 * mb, 10*mb + minGarbage},
	} {
		if got := memoryLimitFor(c.memory, c.live, c.overhead); got != c.want {
			t.Errorf("%s: %d, want %d", rule, got, c.want)
		}
	}
}

// TestGoLearnsTheMemoryLimit runs each case in a process of its own, because the limit holds for a whole process.
func TestGoLearnsTheMemoryLimit(t *testing.T) {
	t.Parallel()
	limit := func() int64 { return debug.SetMemoryLimit(-1) }
	switch os.Getenv("MEMORY_CASE") {
	case "unset":
		limitMemory()
		if known := child.MachineMemory() > 0; known == (limit() == math.MaxInt64) {
			t.Errorf("the limit is %d on a machine with %d bytes", limit(), child.MachineMemory())
		}
	case "set":
		limitMemory()
		if limit() != 123<<20 {
			t.Errorf("the limit is %d, in spite of GOMEMLIMIT", limit())
		}
	case "grows":
		followHeap(32 << 20)
		var kept [][]byte
		for range 2 {
			kept = append(kept, make([]byte, 64<<20))
			testkit.Eventually(t, "the limit is above the live heap", func() bool {
				runtime.GC()
				return limit() > int64(len(kept))*64<<20
			})
		}
		runtime.KeepAlive(kept)
	default:
		for name, setting := range map[string]string{"unset": "", "set": "123MiB", "grows": ""} {
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
			cmd.Env = append(os.Environ(), "MEMORY_CASE="+name, "GOMEMLIMIT="+setting)
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%s: %v\n%s", name, err, out)
			}
		}
	}
}
