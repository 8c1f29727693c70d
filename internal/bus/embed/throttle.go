package embed

import (
	"maps"
	"net"
	"sync"
	"time"
)

// How often the same is logged about a host, and how many hosts are remembered. A stranger can choose any number of addresses.
const (
	sayAgain = time.Minute
	sayOf    = 256
)

// throttle decides when something may be logged or tried again.
type throttle struct {
	every time.Duration

	mu   sync.Mutex
	last map[string]time.Time
}

func newThrottle(every time.Duration) *throttle {
	return &throttle{every: every, last: map[string]time.Time{}}
}

func (t *throttle) due(what string, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.last, func(_ string, at time.Time) bool { return now.Sub(at) >= t.every })
	if _, said := t.last[what]; said || len(t.last) >= sayOf {
		return false
	}
	t.last[what] = now
	return true
}

// forget makes something due again at once.
func (t *throttle) forget(what string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.last, what)
}

// hostOf returns an address without its port, which differs between connections.
func hostOf(addr string) string {
	if host, _, err := net.SplitHostPort(addr); err == nil {
		return host
	}
	return addr
}

// A member with a key tries again every second. A host that tries less often only checked whether there is a key, as members do
// when one answers late.
const (
	retryTimes    = 4
	retriesWithin = 10 * time.Second
)

// attempts records when each host last tried to connect.
type attempts struct {
	mu   sync.Mutex
	last map[string][]time.Time
}

func newAttempts() *attempts { return &attempts{last: map[string][]time.Time{}} }

// keepsRetrying records an attempt, and reports whether the host keeps trying.
func (a *attempts) keepsRetrying(host string, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.last, func(_ string, at []time.Time) bool { return now.Sub(at[len(at)-1]) >= retriesWithin })
	at := a.last[host]
	if len(at) == 0 && len(a.last) >= sayOf {
		return false
	}
	if len(at) == retryTimes {
		at = at[1:]
	}
	at = append(at, now)
	a.last[host] = at
	return len(at) == retryTimes && now.Sub(at[0]) < retriesWithin
}
