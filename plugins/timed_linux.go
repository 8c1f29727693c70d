package plugins

import (
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// roundTrip returns how long the host took to accept a new connection. It returns false if a packet had to be sent again.
func roundTrip(conn net.Conn) (time.Duration, bool) {
	info := tcpInfo(conn)
	return time.Duration(info.Rtt) * time.Microsecond, info.Rtt > 0 && info.Total_retrans == 0
}

// unread returns how long ago the latest data arrived, or 0 if that is too short for the kernel's clock.
func unread(conn net.Conn) time.Duration {
	if d := time.Duration(tcpInfo(conn).Last_data_recv) * time.Millisecond; d > askKernelAfter {
		return d
	}
	return 0
}

// tcpInfo returns what the kernel knows about a connection (tcp(7)), or zeros.
func tcpInfo(conn net.Conn) (info unix.TCPInfo) {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return info
	}
	if raw, err := socket.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { // It fails only on a closed connection.
			if got, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
				info = *got
			}
		})
	}
	return info
}
