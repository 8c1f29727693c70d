package plugins

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/net/icmp"
	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"
	"golang.org/x/sys/unix"
)

// pollAtMost is how long a trace waits before it looks at its context, and for pings to repeat.
const pollAtMost = 100 * time.Millisecond

// hopSocket sends the packet with one hop limit. Linux puts a router's answer into the socket's queue of errors, which needs no privilege.
type hopSocket struct {
	fd, limit  int
	host, self netip.Addr
	ping       []byte // nil for TCP, whose packet Linux repeats by itself
	raw        bool   // the socket receives the answers to other pings of this host, too; it is connected, so it gets no others
	resend     time.Time
}

// run carries out a trace: by TCP, or by pings if the port is 0.
func (w *walk) run(ctx context.Context, to netip.AddrPort) error {
	var open []*hopSocket
	closeIf := func(done func(limit int) bool) {
		open = slices.DeleteFunc(open, func(s *hopSocket) bool {
			if !done(s.limit) {
				return false
			}
			_ = unix.Close(s.fd)
			return true
		})
	}
	defer closeIf(func(int) bool { return true })
	for ctx.Err() == nil {
		closeIf(func(limit int) bool { return !w.awaits(limit) })
		limit, wait := w.next(time.Now())
		if limit == 0 && wait == 0 {
			return nil
		}
		if limit > 0 {
			s, err := openHop(to, limit)
			if err != nil {
				return err
			}
			open = append(open, s)
			if err := s.send(to); isUndeliverable(err) {
				w.record(limit, hopAnswer{kind: endUnreachable}, time.Now())
			} else if err != nil {
				return fmt.Errorf("send: %w", err)
			}
		}
		if err := w.receive(open, min(wait, pollAtMost)); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// isUndeliverable reports whether this node has no route, or a route or filter that forbids the packet.
func isUndeliverable(err error) bool {
	errno, _ := errors.AsType[unix.Errno](err)
	return slices.Contains([]unix.Errno{unix.ENETUNREACH, unix.EHOSTUNREACH, unix.EACCES, unix.EPERM, unix.EINVAL}, errno)
}

// receive waits for answers, and records them.
func (w *walk) receive(open []*hopSocket, wait time.Duration) error {
	fds := make([]unix.PollFd, len(open))
	for i, s := range open {
		fds[i] = unix.PollFd{Fd: int32(s.fd), Events: unix.POLLOUT}
		if s.ping == nil {
			continue
		}
		fds[i].Events = unix.POLLIN
		if time.Now().After(s.resend) {
			s.resend = s.resend.Add(repeatAfter)
			_, _ = unix.Write(s.fd, s.ping) // If it fails, the router counts as silent.
		}
	}
	if _, err := unix.Poll(fds, int((wait + time.Millisecond - 1).Milliseconds())); err != nil && !errors.Is(err, unix.EINTR) {
		return fmt.Errorf("wait for answers: %w", err)
	}
	for i, s := range open {
		if fds[i].Revents == 0 || !w.awaits(s.limit) {
			continue
		}
		a, err := s.read()
		if err != nil {
			return err
		}
		w.record(s.limit, a, time.Now())
	}
	return nil
}

func openHop(to netip.AddrPort, limit int) (*hopSocket, error) {
	family, level, hops, queue, proto := unix.AF_INET, unix.IPPROTO_IP, unix.IP_TTL, unix.IP_RECVERR, protoICMP
	request := icmp.Message{Type: ipv4.ICMPTypeEcho}
	if to.Addr().Is6() {
		family, level, hops, queue, proto = unix.AF_INET6, unix.IPPROTO_IPV6, unix.IPV6_UNICAST_HOPS, unix.IPV6_RECVERR, protoICMPv6
		request.Type = ipv6.ICMPTypeEchoRequest
	}
	const flags = unix.SOCK_NONBLOCK | unix.SOCK_CLOEXEC
	s := &hopSocket{limit: limit, host: to.Addr(), resend: time.Now().Add(repeatAfter)}
	var err error
	if to.Port() != 0 {
		s.fd, err = unix.Socket(family, unix.SOCK_STREAM|flags, 0)
	} else if s.fd, err = unix.Socket(family, unix.SOCK_DGRAM|flags, proto); err != nil {
		s.raw = true
		s.fd, err = unix.Socket(family, unix.SOCK_RAW|flags, proto)
	}
	if err != nil {
		return nil, fmt.Errorf("open a socket: %w", err)
	}
	if to.Port() != 0 {
		// Linux then delays the last packet of the handshake by 200 ms, and closing resets it. So no program on the host sees a
		// connection, and sshd has nothing to log or to punish.
		err = cmp.Or(unix.SetsockoptInt(s.fd, unix.IPPROTO_TCP, unix.TCP_DEFER_ACCEPT, 1),
			unix.SetsockoptLinger(s.fd, unix.SOL_SOCKET, unix.SO_LINGER, &unix.Linger{Onoff: 1}))
	} else {
		var random [3]byte
		_, _ = rand.Read(random[:]) // never fails: see crypto/rand
		request.Body = &icmp.Echo{ID: int(random[0])<<8 | int(random[1]), Seq: limit<<8 | int(random[2])}
		s.ping, err = request.Marshal(nil)
	}
	if err = cmp.Or(err, unix.SetsockoptInt(s.fd, level, hops, limit), unix.SetsockoptInt(s.fd, level, queue, 1)); err != nil {
		_ = unix.Close(s.fd)
		return nil, fmt.Errorf("prepare a socket: %w", err)
	}
	return s, nil
}

func (s *hopSocket) send(to netip.AddrPort) error {
	var address unix.Sockaddr = &unix.SockaddrInet6{Addr: s.host.As16(), Port: int(to.Port())}
	if s.host.Is4() {
		address = &unix.SockaddrInet4{Addr: s.host.As4(), Port: int(to.Port())}
	}
	if err := unix.Connect(s.fd, address); err != nil && !errors.Is(err, unix.EINPROGRESS) {
		return err
	}
	self, err := unix.Getsockname(s.fd)
	switch self := self.(type) {
	case *unix.SockaddrInet4:
		s.self = netip.AddrFrom4(self.Addr)
	case *unix.SockaddrInet6:
		s.self = netip.AddrFrom16(self.Addr)
	}
	if err == nil && s.ping != nil {
		_, err = unix.Write(s.fd, s.ping)
	}
	return err
}

// read returns the answer that has arrived. Its kind is empty if it is not for this socket.
func (s *hopSocket) read() (hopAnswer, error) {
	var packet, control [128]byte
	if n, controlSize, _, _, err := unix.Recvmsg(s.fd, packet[:], control[:], unix.MSG_ERRQUEUE); err == nil {
		messages, _ := unix.ParseSocketControlMessage(control[:controlSize])
		if len(messages) == 0 || s.raw && !s.isOwnPing(packet[:n]) {
			return hopAnswer{}, nil
		}
		return readICMPError(messages[0].Data, s.host, s.self), nil
	}
	if s.ping != nil {
		n, err := unix.Read(s.fd, packet[:])
		reply := packet[:max(n, 0)]
		if s.raw && s.host.Is4() && n > 0 { // It begins with the IP header.
			reply = reply[min(n, int(reply[0]&0x0f)*4):]
		}
		if err != nil || s.raw && (!s.isOwnPing(reply) || reply[0] == s.ping[0]) {
			return hopAnswer{}, nil //nolint:nilerr // The error repeats one of the queue.
		}
		return hopAnswer{kind: endConnected}, nil
	}
	if _, err := unix.Getpeername(s.fd); err == nil {
		return hopAnswer{kind: endConnected}, nil
	}
	if errno, _ := unix.GetsockoptInt(s.fd, unix.SOL_SOCKET, unix.SO_ERROR); errno == int(unix.ECONNREFUSED) || errno == int(unix.ECONNRESET) {
		return hopAnswer{kind: endRefused}, nil
	}
	return hopAnswer{}, errors.New("the kernel doesn't say which router answered; that needs Linux 5.8")
}

// isOwnPing reports whether an ICMP message has the id and the sequence number of this socket's ping.
func (s *hopSocket) isOwnPing(message []byte) bool {
	return len(message) >= 8 && bytes.Equal(message[4:8], s.ping[4:8])
}
