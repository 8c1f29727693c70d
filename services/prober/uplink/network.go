package uplink

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"syscall"

	"github.com/dmonitor/dmonitor/internal/base/resolvers"
)

// Network is what a Watch sends. Each method ends with its context.
type Network interface {
	// AnswersCanary reports whether a resolver answers for a name that no cache can have.
	AnswersCanary(ctx context.Context) bool
	// Replies reports whether an address accepts or refuses a connection. Port 0 stands for a ping.
	Replies(ctx context.Context, peer netip.AddrPort) bool
	// Address returns the first address of a host, or the zero address if it has none.
	Address(ctx context.Context, host string) (netip.Addr, error)
	// Own returns the networks of this machine's interfaces.
	Own() []netip.Prefix
}

// System is the network of this machine.
type System struct {
	// Ping reports whether an address answers a ping. Only the plugins have the right to send one.
	Ping func(context.Context, netip.Addr) bool
}

// AnswersCanary implements Network. The name is in .com, because a resolver can't derive that zone's denials from its cache. All
// resolvers are asked at once, because package net would wait five seconds for a silent one.
func (System) AnswersCanary(ctx context.Context) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	name := fmt.Sprintf("dmonitor-%016x.com.", rand.Uint64())
	all := resolvers.Each()
	answered := make(chan bool, len(all))
	for _, r := range all {
		go func() {
			_, err := r.LookupNetIP(ctx, "ip4", name)
			answered <- err == nil || isNotFound(err)
		}()
	}
	for range all {
		if <-answered {
			return true
		}
	}
	return false
}

// Replies implements Network.
func (s System) Replies(ctx context.Context, peer netip.AddrPort) bool {
	if peer.Port() == 0 {
		return s.Ping(ctx, peer.Addr())
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", peer.String())
	if err == nil {
		_ = conn.Close() // Nothing was sent.
	}
	return err == nil || errors.Is(err, syscall.ECONNREFUSED)
}

// Address implements Network.
func (System) Address(ctx context.Context, host string) (netip.Addr, error) {
	all, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	switch {
	case len(all) > 0:
		return all[0], nil
	case isNotFound(err):
		return netip.Addr{}, nil
	}
	return netip.Addr{}, err
}

// Own implements Network. It leaves out loopback, where an address is no network.
func (System) Own() (networks []netip.Prefix) {
	interfaces, _ := net.Interfaces() // Without them, only private addresses are inside.
	for _, one := range interfaces {
		if one.Flags&net.FlagLoopback != 0 {
			continue
		}
		addresses, _ := one.Addrs()
		for _, a := range addresses {
			if network, err := netip.ParsePrefix(a.String()); err == nil {
				networks = append(networks, network)
			}
		}
	}
	return networks
}

func isNotFound(err error) bool {
	e, ok := errors.AsType[*net.DNSError](err)
	return ok && e.IsNotFound
}
