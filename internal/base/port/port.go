// Package port reserves a TCP port for a server that starts later, perhaps in another process.
package port

import (
	"fmt"
	"net"
)

// Reserve returns a loopback address on which nobody listens. Until release is called, the system doesn't choose its port for
// any other socket. A server can listen on the address, stop, and listen again.
//
// An open connection holds the port, as it does after the restart of a server. So the server needs SO_REUSEADDR, which Go sets.
func Reserve() (addr string, release func(), err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, fmt.Errorf("find a free port: %w", err)
	}
	defer l.Close()
	addr = l.Addr().String()
	client, err := net.Dial("tcp", addr)
	if err != nil {
		return "", nil, fmt.Errorf("reserve %s: %w", addr, err)
	}
	server, err := l.Accept()
	if err != nil {
		client.Close()
		return "", nil, fmt.Errorf("reserve %s: %w", addr, err)
	}
	return addr, func() { client.Close(); server.Close() }, nil
}
