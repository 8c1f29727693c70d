package access

import (
	"context"
	"maps"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Rate limits on each node: so many at once, and then one per period.
const (
	failuresAtOnce, failureEvery = 10, 6 * time.Second         // of one address
	writesAtOnce, writeEvery     = 100, 100 * time.Millisecond // of one person
	loginsAtOnce, loginEvery     = 100, time.Minute            // of one person; each takes room in the audit
	returnsAtOnce, returnEvery   = 60, time.Second             // of one address, from the identity provider; each is a request to it
	mostLimited                  = 10_000                      // addresses or people; all further ones share one limit
)

// Limits has one rate limit for each key. It is safe for concurrent use.
type Limits struct {
	atOnce int
	every  time.Duration

	mu    sync.Mutex
	all   map[string]*rate.Limiter
	swept time.Time
}

// NewLimits returns limits of so many uses at once, and then one per period.
func NewLimits(atOnce int, every time.Duration) *Limits { return &Limits{atOnce: atOnce, every: every} }

// Allow reports whether a key is within its limit, and counts one more use if it is.
func (l *Limits) Allow(key string, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.swept) > time.Minute {
		maps.DeleteFunc(l.all, func(_ string, one *rate.Limiter) bool { return one.TokensAt(now) >= float64(l.atOnce) })
		l.swept = now
	}
	if l.all[key] == nil && len(l.all) >= mostLimited {
		key = ""
	}
	if l.all == nil {
		l.all = map[string]*rate.Limiter{}
	}
	if l.all[key] == nil {
		l.all[key] = rate.NewLimiter(rate.Every(l.every), l.atOnce)
	}
	return l.all[key].AllowN(now, 1)
}

// withinShare refuses a person whose next entries in the audit would push out those of others.
func (g *Guard) withinShare(p Person) error {
	if err := g.o.Bus.WithinShare(context.Background(), events.StreamAudit, p.Name); err != nil {
		return refusal.New(refusal.TooOften, "You have made "+err.Error()+".")
	}
	return nil
}

// sender returns the address of a request's connection. Anybody can write X-Forwarded-For, so that doesn't count.
func sender(r *http.Request) netip.Addr {
	a, _ := netip.ParseAddrPort(r.RemoteAddr) // zero if it is none
	return a.Addr().Unmap().WithZone("")
}

// forwardedFor returns the address from which the last proxy says that it has got a request.
func forwardedFor(r *http.Request) (netip.Addr, bool) {
	all := strings.Join(r.Header.Values("X-Forwarded-For"), ",") // HAProxy adds a line of its own.
	said, err := netip.ParseAddr(strings.TrimSpace(all[strings.LastIndexByte(all, ',')+1:]))
	return said.Unmap().WithZone(""), err == nil
}

// origin returns where a request came from, for the audit.
func origin(r *http.Request) string {
	if said, ok := forwardedFor(r); ok {
		return said.String() + " through " + sender(r).String()
	}
	return sender(r).String()
}

// Visitor returns the key by which to limit a stranger. Behind a proxy all strangers would share one limit, so it believes a proxy on this
// machine or in a private network. That is too trusting for a limit on logins.
func Visitor(r *http.Request) string {
	from := sender(r)
	isNear := from.IsLoopback() || from.IsPrivate()
	if said, ok := forwardedFor(r); ok && isNear {
		return network(said)
	}
	return network(from)
}

// network returns what one machine can send from: an address, or a /64 of IPv6.
func network(a netip.Addr) string {
	if p, err := a.Prefix(64); err == nil && a.Is6() {
		return p.String()
	}
	return a.String()
}
