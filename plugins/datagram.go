package plugins

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"
)

// Datagrams may get lost, so a query is sent again after resendAfter, and then each time after twice as long.
const (
	resendAfter = 1 * time.Second
	maxDatagram = 4096 // bytes; what is longer is cut, and then not understood
)

// asking queries one address until a response arrives or the context ends.
type asking[T any] func(ctx context.Context, to netip.AddrPort) (T, error)

// understanding parses a response. Ours is false if it doesn't belong to our query; it is ignored then, because anyone can
// send it. An error ends the waiting.
type understanding[T any] func(datagram []byte) (answer T, ours bool, err error)

// firstOf queries the addresses of a host, dialStagger apart, and returns the first response and its sender. The error
// explains why there is none. It is the node's own only if no address could be queried.
func firstOf[T any](ctx context.Context, c *call, host string, port uint16, ask asking[T]) (T, netip.Addr, error) {
	won, failed, err := tryHost(ctx, c, host, trial[T]{
		service: service{udpTransport, port}, stagger: dialStagger, limit: maxAddrs,
		try: func(ctx context.Context, a netip.Addr) (T, error) { return ask(ctx, netip.AddrPortFrom(a, port)) },
	})
	if err == nil && won == nil {
		err = unanswered(ctx, c, host, port, failed)
	}
	if err != nil {
		var none T
		return none, netip.Addr{}, err
	}
	return won.got, won.addr, nil
}

// unanswered joins the errors of the attempts. The host is at fault if at least one error says so.
func unanswered[T any](ctx context.Context, c *call, host string, port uint16, failed []attempt[T]) error {
	if errors.Is(ctx.Err(), context.Canceled) {
		return own("interrupted while waiting for an answer of %s port %d", host, port)
	}
	theirs, ours := whoseFault(failed, fmt.Sprintf("no answer from port %d within %s", port, fineSpan(c.budget)))
	if len(theirs) == 0 {
		return own("can't send to port %d: %s", port, oneHost(host, ours))
	}
	return errors.New(oneHost(host, append(theirs, ours...)))
}

// byUDP sends a query in one datagram.
func byUDP[T any](question []byte, read understanding[T]) asking[T] {
	return func(ctx context.Context, to netip.AddrPort) (T, error) { return askUDP(ctx, to, question, read) }
}

func askUDP[T any](ctx context.Context, to netip.AddrPort, question []byte, read understanding[T]) (T, error) {
	var none T
	conn, err := new(net.Dialer).DialContext(ctx, "udp", to.String())
	if err != nil {
		return none, err
	}
	return askUntilAnswered(ctx, conn, question, read, resending{first: resendAfter, factor: 2})
}

// resending says when a query is sent again.
type resending struct {
	first  time.Duration
	factor int // by which each wait is longer than the one before
}

// askUntilAnswered sends a query up to maxSends times, until a response comes or the context ends. It closes the connection.
func askUntilAnswered[T any](ctx context.Context, conn net.Conn, question []byte, read understanding[T], again resending) (T, error) {
	var none T
	defer bound(ctx, conn)()
	other, buf := "", make([]byte, maxDatagram)
	wait := again.first
	for sends := 1; sends <= maxSends && ctx.Err() == nil; sends++ {
		switch _, err := conn.Write(question); {
		case timedOut(err):
			return none, onlyOther(ctx, other)
		case err != nil:
			return none, err
		}
		until := sooner(ctx, wait)
		if sends == maxSends {
			until, _ = ctx.Deadline()
		}
		wait *= time.Duration(again.factor)
		for ctx.Err() == nil {
			_ = conn.SetReadDeadline(until) // fails only on a closed connection: the next read says so
			n, err := conn.Read(buf)
			if timedOut(err) {
				break
			}
			if err != nil {
				return none, err
			}
			answer, ours, err := read(buf[:n])
			if ours || err != nil {
				return answer, err
			}
			other = string(buf[:min(n, maxQuoted)])
		}
	}
	return none, onlyOther(ctx, other)
}

// onlyOther returns the error for an address that sent no valid response until the context ended. Other is what it sent
// instead.
func onlyOther(ctx context.Context, other string) error {
	if other != "" && !errors.Is(ctx.Err(), context.Canceled) {
		return errors.New("no answer, only something else: " + quote(other))
	}
	if ctx.Err() == nil {
		return context.DeadlineExceeded // the connection's came a moment earlier
	}
	return ctx.Err()
}
