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

// trafficOf returns what the kernel knows about the packets of a connection.
func trafficOf(conn net.Conn) traffic {
	info := tcpInfo(conn)
	return traffic{
		timeouts: uint32(info.Retransmits), resent: info.Total_retrans, needless: info.Dsack_dups,
		received: info.Segs_in, receivedData: info.Data_segs_in > 0,
		acknowledged: info.Bytes_acked > 1, // The SYN counts as a byte.
		gap:          info.Rcv_ooopack > 0 && holdsUnreadable(conn),
	}
}

// holdsUnreadable reports whether the kernel has data for a connection, and none of it can be read. Packets that only overtook each other
// leave no such data.
func holdsUnreadable(conn net.Conn) (holds bool) {
	withSocket(conn, func(fd int) {
		held, errHeld := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_MEMINFO) // Its first number is the memory of received data.
		readable, errReadable := unix.IoctlGetInt(fd, unix.SIOCINQ)
		holds = errHeld == nil && errReadable == nil && held > 0 && readable == 0
	})
	return holds
}

// tcpInfo returns what the kernel knows about a connection (tcp(7)), or zeros.
func tcpInfo(conn net.Conn) (info unix.TCPInfo) {
	withSocket(conn, func(fd int) {
		if got, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
			info = *got
		}
	})
	return info
}

// withSocket calls do with the socket of a connection, unless that is closed.
func withSocket(conn net.Conn, do func(fd int)) {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return
	}
	if raw, err := socket.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { do(int(fd)) }) // It fails only on a closed connection.
	}
}
