package plugins

import (
	"context"
	"net"
	"strings"

	"golang.org/x/net/dns/dnsmessage"
)

// listening returns the resolver for one of the host's full names. Package net has one error for a name that doesn't exist and for a name
// without addresses, so the search reads the code of each reply itself.
func (s *search) listening(name string) resolver {
	r, _ := systemResolver(s.call.names)
	if r == nil {
		return s.call.names
	}
	// A name with a dot is meant as it is. That it doesn't exist in a search domain says nothing.
	if host := strings.TrimSuffix(s.host, "."); strings.Contains(host, ".") && name != host+"." {
		return r
	}
	dial := dialOf(r)
	return &net.Resolver{PreferGo: r.PreferGo, Dial: func(ctx context.Context, network, server string) (net.Conn, error) {
		conn, err := dial(ctx, network, server)
		if udp, ok := conn.(*net.UDPConn); ok {
			return replyReader{udp, s}, err
		}
		return conn, err
	}}
}

// dialOf returns the function with which a resolver connects to name servers.
func dialOf(r *net.Resolver) func(ctx context.Context, network, address string) (net.Conn, error) {
	if r.Dial != nil {
		return r.Dial
	}
	return new(net.Dialer).DialContext
}

// replyReader is a connection to a name server that tells a search whether the name exists.
type replyReader struct {
	*net.UDPConn
	search *search
}

// Read implements io.Reader.
func (r replyReader) Read(p []byte) (int, error) {
	n, err := r.UDPConn.Read(p)
	var parser dnsmessage.Parser
	switch h, bad := parser.Start(p[:n]); {
	case bad != nil, !h.Response, h.Truncated:
	case h.RCode == dnsmessage.RCodeSuccess:
		r.search.exists.Store(true)
	case h.RCode == dnsmessage.RCodeNameError:
		r.search.missing.Store(true)
	}
	return n, err
}

// lacks returns the fault of a name for which no address was found. It is empty if the replies don't agree.
func (s *search) lacks() fault {
	switch exists, missing := s.exists.Load(), s.missing.Load(); {
	case exists && !missing:
		return faultNoAddress
	case missing && !exists:
		return faultNoName
	}
	return ""
}
