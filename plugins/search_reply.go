package plugins

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

const (
	// maxSends is how often a query goes to a resolver that doesn't reply, in a lookup and again in an inquiry. If 40 % of the packets are
	// lost in each direction, all 32 stay unanswered less than once in a million times.
	maxSends = 16
	// resendShare is the part of a query's first wait that lies between its repetitions.
	resendShare = 8
)

// addressQuery is the query for one full name in one family. Package net sends it, over connections that add what that package lacks:
// it repeats a lost query too late, and has one error for a name that doesn't exist and for a name without addresses.
type addressQuery struct {
	queries  *queries
	name     string
	skipped  int         // how many of the resolvers aren't asked
	meant    bool        // the replies say whether the host's name exists
	rejected atomic.Bool // a resolver has replied SERVFAIL or REFUSED
	late     atomic.Bool // a resolver has not replied in its time

	firstReplied atomic.Bool // the first resolver
	askedLater   atomic.Bool // any other one

	begin    sync.Once
	rotation int // the place of the resolver with which package net has begun
}

func (a *addressQuery) resolver() resolver {
	system, _ := systemResolver(a.queries.call.names)
	if system == nil {
		return a.queries.call.names
	}
	dial := dialOf(system)
	return &net.Resolver{PreferGo: system.PreferGo, Dial: func(ctx context.Context, network, server string) (net.Conn, error) {
		server, place := a.inOrder(server)
		if place < a.skipped {
			return nil, errNoDNS
		}
		if place > 0 {
			a.askedLater.Store(true)
		}
		conn, err := dial(ctx, network, server)
		a.queries.call.noteShortage(err)
		if udp, ok := conn.(*net.UDPConn); ok {
			return &resolverConn{UDPConn: udp, query: a, server: server, place: place, ended: ctx.Err}, err
		}
		return conn, err
	}}
}

// inOrder returns the resolver to ask when package net wants a server, and its place in resolv.conf. That undoes "options rotate", with
// which any query of any lookup could begin at a dead resolver.
func (a *addressQuery) inOrder(server string) (instead string, place int) {
	all := a.queries.resolvers
	addr, _ := netip.ParseAddrPort(server) // The zero value is no resolver.
	place = slices.Index(all, addr)
	if place < 0 {
		return server, a.skipped
	}
	a.begin.Do(func() { a.rotation = place })
	place = (place - a.rotation + len(all)) % len(all)
	return all[place].String(), place
}

// note stores what the code of a reply says.
func (a *addressQuery) note(reply []byte) {
	var parser dnsmessage.Parser
	switch h, bad := parser.Start(reply); {
	case bad != nil, !h.Response, h.Truncated:
	case h.RCode == dnsmessage.RCodeServerFailure, h.RCode == dnsmessage.RCodeRefused:
		a.rejected.Store(true)
	case !a.meant:
	case h.RCode == dnsmessage.RCodeSuccess:
		a.queries.exists.Store(true)
	case h.RCode == dnsmessage.RCodeNameError:
		a.queries.missing.Store(true)
	}
}

// dialOf returns the function with which a resolver connects to name servers.
func dialOf(r *net.Resolver) func(ctx context.Context, network, address string) (net.Conn, error) {
	if r.Dial != nil {
		return r.Dial
	}
	return new(net.Dialer).DialContext
}

// resolverConn carries one query to one resolver.
type resolverConn struct {
	*net.UDPConn
	query    *addressQuery
	server   string
	place    int          // in resolv.conf
	ended    func() error // returns an error when the resolver's time is over, or nobody waits for it any more
	deadline time.Time
	message  []byte
	sends    int
}

// SetDeadline implements net.Conn. Only reading can take long.
func (r *resolverConn) SetDeadline(t time.Time) error {
	r.deadline = t
	return nil
}

// Write implements io.Writer. If it leaves the query out, Read tries again.
func (r *resolverConn) Write(p []byte) (int, error) {
	r.message = append(r.message[:0], p...)
	if r.backsOff() {
		return len(p), nil
	}
	r.sends++
	r.query.queries.unanswered[r.place].Add(1)
	return r.UDPConn.Write(p)
}

// Read implements io.Reader. It repeats the query while it waits.
func (r *resolverConn) Read(p []byte) (int, error) {
	first := min(r.query.queries.slow, time.Until(r.deadline)/2)
	for wait := first; r.ended() == nil; wait = first / resendShare {
		_ = r.SetReadDeadline(time.Now().Add(wait)) // fails only on a closed connection: the read says so
		n, err := r.UDPConn.Read(p)
		if err == nil {
			r.noteReply()
		}
		if !timedOut(err) {
			r.query.note(p[:n])
			return n, err
		}
		if err := r.resend(); err != nil {
			return 0, err
		}
	}
	r.query.late.Store(true)
	return 0, r.ended()
}

func (r *resolverConn) noteReply() {
	r.query.queries.unanswered[r.place].Store(0)
	if r.place == 0 {
		r.query.firstReplied.Store(true)
	}
}

// backsOff reports whether the resolver is silent, and has had enough queries from this lookup for now.
func (r *resolverConn) backsOff() bool {
	q := r.query.queries
	enough := int(q.unanswered[r.place].Load()) >= queriesIfSilent(time.Since(q.began), q.slow)
	return enough && q.call.shared().canaries.silent(q.resolvers[r.place])
}

// resend sends the query again, if that can still be of use.
func (r *resolverConn) resend() error {
	needed := r.ended() == nil && !r.query.queries.unneeded.Load()
	if !needed || r.sends >= maxSends || r.sends >= sendsIfSilent && r.domainMayBeSilent() {
		return nil
	}
	_, err := r.Write(r.message)
	return err
}

func (r *resolverConn) domainMayBeSilent() bool {
	resolver, _ := netip.ParseAddrPort(r.server) // The zero value is no resolver.
	return r.query.queries.call.shared().zones.find(r.query.name, resolver).mayBeSilent()
}
