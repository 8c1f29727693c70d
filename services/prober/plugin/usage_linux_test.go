package plugin

import (
	"fmt"
	"testing"
	"time"
)

func TestUsageIsCompleted(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		threads        map[string]Usage
		reported, want Usage
	}{
		"nothing was seen":     {nil, Usage{CPU: s}, Usage{CPU: s}},
		"a child was killed":   {map[string]Usage{"1": {}, "2": {CPU: 2 * s, Waited: 7 * s}}, Usage{CPU: 1}, Usage{CPU: 2 * s, Waited: 7 * s}},
		"children were missed": {map[string]Usage{"1": {CPU: s, Waited: 2 * s}}, Usage{CPU: 2 * s}, Usage{CPU: 2 * s, Waited: 4 * s}},
		"its own threads spin": {map[string]Usage{"1": {CPU: 5 * s, Waited: 5 * s}, "2": {CPU: 5 * s, Waited: 5 * s}}, Usage{}, Usage{CPU: 10 * s}},
	} {
		if got := (&observer{threads: c.threads}).complete(c.reported, 10*s); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

// FuzzThread: a plugin chooses its own name, but can't make that look like its state.
func FuzzThread(f *testing.F) {
	f.Add("a) R (b", "12 34 5\n")
	f.Add("", "-1 99999999999999999999")
	f.Fuzz(func(t *testing.T, name, schedstat string) {
		if isRunnable(fmt.Appendf(nil, "7 (%s) S 1", name)) || !isRunnable(fmt.Appendf(nil, "7 (%s) R 1", name)) {
			t.Errorf("the name %q changes the state", name)
		}
		if u, ok := parseSchedstat([]byte(schedstat)); ok && (u.CPU < 0 || u.Waited < 0) {
			t.Errorf("%+v", u)
		}
	})
}
