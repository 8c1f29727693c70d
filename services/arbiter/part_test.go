package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
)

func TestAGraceThatIsSetKeepsItsMeaning(t *testing.T) {
	t.Parallel()
	for grace, blind := range map[string]time.Duration{"": 5 * time.Minute, "30s": 30 * time.Second} {
		e, err := proc.Load([]string{"DMONITOR_GRACE=" + grace}, "fra")
		if r := rulesOf(e); err != nil || r.Blind != blind || r.Node != time.Minute {
			t.Errorf("%q: %+v, %v", grace, r, err)
		}
	}
}
