package plugins

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"syscall"
)

// closedRule returns an error if other options contradict --closed.
func (c *call) closedRule() error {
	for _, name := range []string{"send", "expect", "warning", "critical"} {
		if c.flags.Changed(name) {
			return fmt.Errorf("--%s needs an open port: use it without --closed", name)
		}
	}
	if c.each {
		return errors.New("--closed always tries each address, and fails if one is open: leave out --each-address")
	}
	return nil
}

// closed implements check_tcp --closed. It is not the opposite of check_tcp: a name that doesn't exist proves nothing about the port.
func (c *call) closed(ctx context.Context, port uint16) outcome {
	c.aside = true
	ctx, enough := context.WithCancel(ctx)
	defer enough()
	all, err := tryAll(ctx, c, c.host, func(ctx context.Context, a netip.Addr) (struct{}, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", netip.AddrPortFrom(a, port).String())
		switch {
		case err == nil:
			enough() // One open address decides, so don't wait for silent ones.
			_ = conn.Close()
		case !errors.Is(err, syscall.ECONNREFUSED) && lacksIPv6(a):
			err = own(noIPv6)
		}
		return struct{}{}, err
	})
	if err != nil {
		return unknown("can't tell whether port %d is closed: %v", port, err)
	}
	o := judgeClosed(c.host, port, all, "no answer within "+fineSpan(c.budget))
	l := &leg{}
	for _, a := range all.tried {
		if a.err == nil {
			l.addrs = []netip.Addr{a.addr}
			break
		}
		l.addrs = append(l.addrs, a.addr)
	}
	c.addLeg(c.host, l, times{})
	return o
}

// judgeClosed returns a fail if an address accepted the connection, and OK only if this node has tried every address.
func judgeClosed(host string, port uint16, all survey[struct{}], silence string) outcome {
	var shut []string
	unclear := all.missed
	for _, a := range all.tried {
		switch {
		case a.err == nil:
			return fail("port %s is open, but must be closed", netip.AddrPortFrom(a.addr, port))
		case timedOut(a.err), errors.Is(a.err, syscall.ETIMEDOUT): // Most firewalls drop packets.
			shut = append(shut, fmt.Sprintf("%s: %s", a.addr, silence))
		case errors.Is(a.err, syscall.ECONNREFUSED), errors.Is(a.err, syscall.EHOSTUNREACH): // Others reject them in one of these ways.
			shut = append(shut, fmt.Sprintf("%s: %s", a.addr, reason(a.err)))
		default:
			unclear = append(unclear, fmt.Sprintf("%s: %s", a.addr, reason(a.err)))
		}
	}
	if len(unclear) == 0 {
		return good("port %d of %s is closed: %s", port, host, oneHost(host, shut))
	}
	o := unknown("can't tell whether port %d is closed: %s", port, strings.Join(unclear, "; "))
	if len(shut) > 0 {
		o.detail = []string{"closed: " + strings.Join(shut, "; "), "If no node has both IPv4 and IPv6, add -4 or -6."}
	}
	return o
}
