package plugins

import (
	"context"
	"net/netip"
	"strings"
	"testing"
)

// lateIPv6 is a resolver whose answers about IPv6 wait for a signal.
type lateIPv6 struct {
	addressBook
	now chan struct{}
}

func (l lateIPv6) LookupNetIP(ctx context.Context, network, host string) ([]netip.Addr, error) {
	if network == "ip6" {
		select {
		case <-l.now:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return l.addressBook.LookupNetIP(ctx, network, host)
}

func TestAFailureHasAllAddressesOfTheName(t *testing.T) {
	t.Parallel()
	port := farm(t)
	names := addressBook{
		"two.example": "127.0.0.3 127.0.0.1", "good.example": "127.0.0.1 127.0.0.3", "bad.example": "127.0.0.4 127.0.0.3",
		"both.example": "127.0.0.3 ::1", "half.example": "127.0.0.3 servfail",
	}
	for _, c := range []struct{ rule, line, want, named string }{
		{"also those that weren't tried", "http two.example -t 0.5", "fail 127.0.0.3 answer wrong", "127.0.0.1 127.0.0.3"},
		{"none if it works", "http good.example -t 0.5", "ok 127.0.0.1", ""},
		{"none for an address", "http 127.0.0.3", "fail 127.0.0.3 answer wrong", ""},
		{"none if a query failed", "http half.example", "fail 127.0.0.3 answer wrong", ""},
		{"those of one family", "http both.example -4", "fail 127.0.0.3 answer wrong", "127.0.0.3"},
		{"from /etc/hosts", "http localhost -4 -s absent", "fail 127.0.0.1 answer wrong", "127.0.0.1"},
		{"for each address", "http bad.example --each-address", "fail 127.0.0.3 answer wrong + 127.0.0.4 connect refused", "127.0.0.3 127.0.0.4"},
	} {
		if p := expectEvidence(t, names, c.line+" -p "+port, c.want); strings.Join(p.Named, " ") != c.named {
			t.Errorf("%s: %v, want %s", c.rule, p.Named, c.named)
		}
	}
	mute := lateIPv6{names, nil}
	if p := expectEvidence(t, mute, "http both.example -t 600 -p "+port, "fail 127.0.0.3 answer wrong"); p.Named != nil {
		t.Errorf("an answer is missing: %v", p.Named)
	}
}

func TestTheLookupOutlastsTheRequest(t *testing.T) {
	t.Parallel()
	names := lateIPv6{addressBook{"both.example": "127.0.0.1 ::1"}, make(chan struct{})}
	c := &call{names: names, host: "both.example", budget: maxTimeout}
	defer c.end()
	request, cancel := context.WithCancel(t.Context())
	_, _, err := tryHost(request, c, c.host, trial[int]{limit: maxAddrs, try: func(context.Context, netip.Addr) (int, error) { return 0, nil }})
	cancel()
	if err != nil {
		t.Fatal(err)
	}
	close(names.now)
	receive(t, c.course.last.lookup.done)
	if got := addressList(c.course.evidence(outcome{exit: exitFail}).named); got != "127.0.0.1, ::1" {
		t.Errorf("the name has %q", got)
	}
}
