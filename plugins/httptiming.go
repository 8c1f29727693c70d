package plugins

import (
	"context"
	"net"
	"net/http/httptrace"
	"slices"
	"strings"
	"sync"
	"time"
)

// The phases of a request.
const (
	phaseDNS = iota
	phaseConnect
	phaseTLS
	phaseFirstByte
	phases
)

// timing records where the time of requests went, and which address the last one used. A nil timing records nothing.
type timing struct {
	mu    sync.Mutex // addresses are tried at the same time
	took  [phases]time.Duration
	phase int
	since time.Time // when the phase began; zero between requests
	tried []string  // the address that accepted the connection, or else all that didn't
}

// begin ends the current phase and begins another one.
func (t *timing) begin(phase int) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.change(phase, time.Now())
}

// end ends the current phase.
func (t *timing) end() {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.change(0, time.Now())
	t.since = time.Time{}
}

func (t *timing) change(phase int, now time.Time) {
	if !t.since.IsZero() {
		t.took[t.phase] += max(now.Sub(t.since), 1)
	}
	t.phase, t.since = phase, now
}

// dial measures a function that looks up a name and connects to a port. The lookup ends with the first attempt to connect.
func (t *timing) dial(ctx context.Context, addr string, dial func(context.Context, string) (net.Conn, error)) (net.Conn, error) {
	if t == nil {
		return dial(ctx, addr)
	}
	_, port, _ := net.SplitHostPort(addr)
	t.begin(phaseDNS)
	t.tried = nil
	conn, err := dial(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{ConnectStart: func(network, to string) {
		if ip, p, _ := net.SplitHostPort(to); network == "tcp" && p == port { // The others go to name servers.
			t.mu.Lock()
			defer t.mu.Unlock()
			t.change(phaseConnect, time.Now())
			t.tried = append(t.tried, ip)
		}
	}}), addr)
	if err == nil {
		ip, _, _ := net.SplitHostPort(conn.RemoteAddr().String())
		t.tried = []string{ip}
	}
	return conn, err
}

func (t *timing) address() string { return strings.Join(slices.Sorted(slices.Values(t.tried)), ", ") }

// String returns the phases that began, as the end of a line.
func (t *timing) String() string {
	var b strings.Builder
	for i, name := range [phases]string{"; DNS ", ", connection ", ", TLS ", ", first byte "} {
		if t.took[i] > 0 {
			b.WriteString(name + fineSpan(t.took[i]))
		}
	}
	return b.String()
}
