//go:build netns

package netns

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"sync"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// resolverKind says where the resolver of an office is. One in the LAN has the hosts' names in its cache.
type resolverKind int

const (
	insideSilent   resolverKind = iota // without the uplink, it doesn't answer for other names
	insideServfail                     // without the uplink, it answers SERVFAIL for other names
	outside
)

func (k resolverKind) withoutUplink() resolverState {
	return map[resolverKind]resolverState{insideSilent: ignoresNewNames, insideServfail: failsForNewNames, outside: works}[k]
}

type resolverState int

const (
	works resolverState = iota // It denies the names that it doesn't know.
	ignoresNewNames
	failsForNewNames
	answersNothing
)

// canaryName matches a name directly below com. The hosts' names are longer.
var canaryName = regexp.MustCompile(`(?i)^[^.]+\.com\.$`)

// recursor is the socket of a name server. It turns the server's answers into those of a caching resolver.
type recursor struct {
	net.PacketConn
	known map[string][]netip.Addr

	mu       sync.Mutex
	state    resolverState
	canaries map[string]bool // by name, so a repeated query counts once
}

func newRecursor(t *testing.T, machine *rig.Space, address string, known map[string][]netip.Addr) *recursor {
	t.Helper()
	r := &recursor{known: known, canaries: map[string]bool{}}
	var err error
	if machine.Inside(func() { r.PacketConn, err = net.ListenPacket("udp", address+":53") }); err != nil {
		t.Fatal(err)
	}
	rig.Background(t, func(ctx context.Context) error {
		context.AfterFunc(ctx, func() { r.Close() })
		serveNames(t, r, func(net.Addr) map[string][]netip.Addr { return r.known })
		return nil
	})
	return r
}

func (r *recursor) set(s resolverState) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.state = s
}

func (r *recursor) seenCanaries() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Sorted(maps.Keys(r.canaries))
}

// WriteTo sends an answer, unless the resolver's state forbids it.
func (r *recursor) WriteTo(answer []byte, to net.Addr) (int, error) {
	var m dnsmessage.Message
	if err := m.Unpack(answer); err != nil {
		return 0, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if name := m.Questions[0].Name.String(); canaryName.MatchString(name) {
		r.canaries[name] = true
	}
	m.Authoritative = false // An authoritative answer wouldn't show that the resolver reaches the Internet.
	isNew := m.RCode == dnsmessage.RCodeNameError
	switch {
	case r.state == answersNothing, r.state == ignoresNewNames && isNew:
		return len(answer), nil
	case r.state == failsForNewNames && isNew:
		m.RCode = dnsmessage.RCodeServerFailure
	}
	answer, err := m.Pack()
	if err != nil {
		return 0, err
	}
	return r.PacketConn.WriteTo(answer, to)
}
