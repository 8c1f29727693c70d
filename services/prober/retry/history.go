package retry

import (
	"maps"
	"math/bits"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// keep is how long after its latest try a check is forgotten. It has been removed by then.
const keep = 2 * events.MaxInterval

// History has a node's latest tries of the checks that have failed lately. The zero value is ready.
type History struct {
	checks map[events.Check]*tries
	swept  time.Time
}

// tries are the latest ones of a check.
type tries struct {
	check    events.Run
	retries  int
	failures uint32 // a bit for each try, which is set if it has failed; the lowest is the latest
	latest   time.Time
}

// add makes room for one more try. With two retries, the last eight count.
func (t *tries) add(now time.Time) {
	counted := 3*t.retries + 2
	t.failures = (t.failures << 1) % (1 << counted)
	t.latest = now
}

// passed records a good try. If the check was down for all of its retries, it has recovered, and the count begins anew.
func (h *History) passed(check events.Check, now time.Time) {
	t := h.checks[check]
	if t == nil {
		return
	}
	failedInARow := bits.TrailingZeros32(^t.failures)
	t.add(now)
	if failedInARow > t.retries || t.failures == 0 {
		delete(h.checks, check)
	}
}

// failed records a failed try, and reports whether enough have failed for a DOWN.
func (h *History) failed(check events.Run, retries int, now time.Time) bool {
	if retries == 0 {
		return true
	}
	h.sweep(now)
	t := h.checks[check.Check]
	if t == nil || t.isEdited(check, retries) {
		t = &tries{check: check, retries: retries}
		h.checks[check.Check] = t
	}
	t.add(now)
	t.failures |= 1
	return bits.OnesCount32(t.failures) > retries
}

// skipRetries counts the retries of a check as failed. So it needs none while it stays down, and its recovery begins the count anew.
func (h *History) skipRetries(check events.Check) {
	if t := h.checks[check]; t != nil {
		t.failures |= 1<<(t.retries+1) - 1
	}
}

func (t *tries) isEdited(check events.Run, retries int) bool {
	sameCall := t.check.Plugin == check.Plugin && slices.Equal(t.check.Args, check.Args)
	return !sameCall || t.check.Timeout != check.Timeout || t.retries != retries
}

// sweep forgets removed checks, once in an hour.
func (h *History) sweep(now time.Time) {
	if h.checks == nil {
		h.checks = map[events.Check]*tries{}
	}
	if now.Sub(h.swept) >= time.Hour {
		h.swept = now
		maps.DeleteFunc(h.checks, func(_ events.Check, t *tries) bool { return now.Sub(t.latest) > keep })
	}
}
