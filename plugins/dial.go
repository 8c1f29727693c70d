package plugins

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"time"
)

// dialStagger is the time after which the next address is also tried (RFC 8305, section 8).
const dialStagger = 250 * time.Millisecond

// attempt is the result of trying one address.
type attempt[T any] struct {
	addr netip.Addr
	got  T
	err  error

	began time.Time
	took  time.Duration
}

// trial describes how to try the addresses of a host.
type trial[T any] struct {
	service
	stagger time.Duration // the head start of each
	limit   int           // addresses
	try     func(context.Context, netip.Addr) (T, error)
	discard func(T) // called for a second success; may be nil
}

// tryHost tries the addresses of a host until one succeeds. It starts an attempt every t.stagger, or at once if the previous one
// failed, and waits for all attempts to end. Every plugin reaches its host through it or tryAll. It returns an error if there was no
// address to try. If all attempts failed, won is nil and failed lists them.
func tryHost[T any](ctx context.Context, c *call, host string, t trial[T]) (won *attempt[T], failed []attempt[T], err error) {
	s, stop := c.search(ctx, host, t.limit)
	defer stop()
	defer func() { noteAttempts(s, t.service, won, failed, err) }()
	if only, ok := s.only(ctx); ok {
		a := t.attempt(ctx, c, only)
		if a.err == nil {
			return &a, nil, nil
		}
		if err := routedByKernel(only); err != nil {
			return nil, nil, noWay(only, err)
		}
		return nil, []attempt[T]{a}, nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan attempt[T])
	answers, running := s.answers, 0
	next := time.NewTimer(0)
	defer next.Stop()
	for running > 0 || won == nil && (len(s.queue) > 0 || answers != nil) {
		var ready <-chan time.Time
		if won == nil && len(s.queue) > 0 {
			ready = next.C
		}
		select {
		case f, more := <-answers:
			if !more {
				answers = nil
				continue
			}
			wait := s.addAddresses(ctx, f)
			if running == 0 {
				next.Reset(wait)
			}
		case <-ready:
			a := s.next()
			running++
			go func() { done <- t.attempt(ctx, c, a) }()
			next.Reset(t.stagger)
		case a := <-done:
			running--
			switch {
			case a.err != nil:
				failed = append(failed, a)
				next.Reset(0)
			case won == nil:
				won, answers = &a, nil
				cancel()
			case t.discard != nil:
				t.discard(a.got)
			}
		}
	}
	if won == nil && len(failed) == 0 {
		return nil, nil, s.nothing()
	}
	return won, failed, nil
}

// attempt tries one address.
func (t trial[T]) attempt(ctx context.Context, c *call, addr netip.Addr) (a attempt[T]) {
	a.addr, a.began = addr, time.Now()
	defer func() {
		a.took = time.Since(a.began)
		if p := recover(); p != nil { // uncaught it would end the process with what reads as "the host is down"
			a.err = own("%s crashed: %v", c.plugin.name, p)
		}
	}()
	a.err = c.limits.allows(addr) // Nothing is sent without passing here: not after a lookup, nor after a redirect.
	if a.err == nil {
		a.got, a.err = t.try(ctx, addr)
		c.noteShortage(a.err)
	}
	if isRejected(addr, a.err) {
		a.err = syscall.EHOSTUNREACH // as for IPv4
	}
	return a
}

// isRejected reports whether a firewall has answered "administratively prohibited" over IPv6. Linux calls that a lack of permission.
func isRejected(addr netip.Addr, err error) bool {
	call, ok := errors.AsType[*os.SyscallError](err)
	return ok && addr.Is6() && call.Syscall != "socket" && errors.Is(call, syscall.EACCES)
}

// dial opens a TCP connection to the first address of the host that accepts one. Its error says where it failed and why. It
// is the node's own only if no address could be tried.
func (c *call) dial(ctx context.Context, host string, port uint16) (net.Conn, error) {
	won, failed, err := tryHost(ctx, c, host, trial[net.Conn]{
		port: port, stagger: dialStagger, limit: maxAddrs,
		try: func(ctx context.Context, a netip.Addr) (net.Conn, error) {
			d := net.Dialer{KeepAlive: -1} // a check has a deadline
			return d.DialContext(ctx, "tcp", netip.AddrPortFrom(a, port).String())
		},
		discard: func(conn net.Conn) { _ = conn.Close() },
	})
	switch {
	case err != nil:
		return nil, err
	case won != nil:
		return c.course.watch(won.got, won.took), nil
	}
	return nil, refused(ctx, c, host, port, failed)
}

// refused joins the errors of the attempts. The host is at fault if at least one error says so.
func refused(ctx context.Context, c *call, host string, port uint16, failed []attempt[net.Conn]) error {
	if errors.Is(ctx.Err(), context.Canceled) {
		return own("interrupted while connecting to %s port %d", host, port)
	}
	theirs, ours := whoseFault(failed, "no answer within "+fineSpan(c.budget))
	if len(theirs) == 0 {
		return own("can't connect to %s port %d: %s", host, port, oneHost(host, ours))
	}
	return fmt.Errorf("connect to %s port %d: %s", host, port, oneHost(host, append(theirs, ours...)))
}

// whoseFault separates failed attempts that are the host's fault from those that are this node's fault.
func whoseFault[T any](failed []attempt[T], silence string) (theirs, ours []string) {
	for _, a := range failed {
		switch {
		case timedOut(a.err):
			theirs = append(theirs, fmt.Sprintf("%s: %s%s", a.addr, silence, ipv6Hint(a.addr)))
		case isOwn(a.err):
			ours = append(ours, fmt.Sprintf("%s: %s", a.addr, reason(a.err)))
		case errors.Is(a.err, syscall.EHOSTUNREACH), errors.Is(a.err, syscall.ENETUNREACH):
			theirs = append(theirs, fmt.Sprintf("%s: %s%s", a.addr, reason(a.err), ipv6Hint(a.addr)))
		default:
			theirs = append(theirs, fmt.Sprintf("%s: %s", a.addr, reason(a.err)))
		}
	}
	return theirs, ours
}

// oneHost joins the reasons and leaves out an address that is the host itself.
func oneHost(host string, reasons []string) string {
	return strings.ReplaceAll(strings.Join(reasons, "; "), host+": ", "")
}

func timedOut(err error) bool {
	return errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded)
}

// bound makes every read and write on the connection end with the context. The caller calls release when done.
func bound(ctx context.Context, conn net.Conn) (release func()) {
	if d, ok := ctx.Deadline(); ok {
		_ = conn.SetDeadline(d) // fails only on a closed connection, and then the next read says so
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	return func() {
		stop()
		_ = conn.Close() // all we wanted has been read
	}
}
