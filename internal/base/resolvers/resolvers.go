// Package resolvers gets a process past a name server that is dead.
//
// Package net waits five seconds for each silent resolver, in every lookup. A login by single sign-on needs three lookups within eight seconds.
// So a resolver is left out while it is silent and a later one in resolv.conf answers.
//
// A resolver that is only slow, or has lost its uplink, isn't left out: with split DNS, no other one knows the inner names. So the question
// that shows whether it is alive needs no other server.
package resolvers

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"
)

const (
	patience  = time.Second // before a lookup causes the question, and then for its reply
	sends     = 4           // of the question, within patience
	mostNamed = 3           // resolv.conf(5)
	dnsPort   = 53
)

// aliveQuestion asks for the address of localhost, without recursion. Any reply counts, also a refusal.
const aliveQuestion = "dm\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x09localhost\x00\x00\x01\x00\x01"

var errDead = errors.New("this resolver doesn't answer")

// Watch knows which resolvers are dead. It is safe for concurrent use.
type Watch struct {
	servers func() []string // in their order, with ports
	looking singleflight.Group
	dead    atomic.Pointer[[]string]
}

// installed is the watch of net.DefaultResolver, which belongs to the whole process.
var installed atomic.Pointer[Watch]

// Install makes all lookups of the process leave out dead resolvers. Call it before any goroutine looks up a name, and Look regularly afterwards.
// Only Linux needs it. A program that has its own way to the resolvers keeps that.
func Install() {
	if runtime.GOOS == "linux" && net.DefaultResolver.Dial == nil {
		w := &Watch{servers: inResolvConf}
		installed.Store(w)
		net.DefaultResolver.Dial = w.dial
	}
}

// Installed returns the watch that Install has made, or nil.
func Installed() *Watch { return installed.Load() }

func inResolvConf() (servers []string) {
	text, _ := os.ReadFile("/etc/resolv.conf") // Without it there is nothing to choose from.
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		if len(words) < 2 || words[0] != "nameserver" {
			continue
		}
		if a, err := netip.ParseAddr(words[1]); err == nil {
			servers = append(servers, netip.AddrPortFrom(a, dnsPort).String())
		}
	}
	return servers[:min(len(servers), mostNamed)]
}

// Each returns one resolver for each name server in resolv.conf, which asks only that one. Without any, it returns the default resolver.
func Each() (all []*net.Resolver) {
	for _, server := range inResolvConf() {
		dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, server)
		}
		all = append(all, &net.Resolver{PreferGo: true, Dial: dial})
	}
	if len(all) == 0 {
		return []*net.Resolver{net.DefaultResolver}
	}
	return all
}

// Look finds out which resolvers are silent, up to the first one that answers, and returns them. If none answers, none counts as dead. It sends
// nothing if there is only one. It takes up to a second for each.
func (w *Watch) Look() (dead []string) {
	_, _, _ = w.looking.Do("", func() (any, error) { // Lookups that are slow at the same time share one look.
		servers := w.servers()
		first := 0
		if len(servers) > 1 {
			first = max(slices.IndexFunc(servers, isAlive), 0)
		}
		w.dead.Store(new(servers[:first]))
		return first, nil
	})
	return *w.dead.Load()
}

func (w *Watch) isDead(server string) bool {
	dead := w.dead.Load()
	return dead != nil && slices.Contains(*dead, server)
}

func isAlive(server string) bool {
	conn, err := new(net.Dialer).DialContext(context.Background(), "udp", server)
	if err != nil {
		return false
	}
	defer conn.Close()
	for range sends {
		_ = conn.SetDeadline(time.Now().Add(patience / sends)) // It fails only on a closed connection.
		_, _ = conn.Write([]byte(aliveQuestion))               // Then no reply comes.
		if _, err := conn.Read(make([]byte, 512)); err == nil {
			return true
		}
	}
	return false
}

// dial connects to a resolver for package net, which goes on with the next one after an error.
func (w *Watch) dial(ctx context.Context, network, server string) (net.Conn, error) {
	if w.isDead(server) {
		return nil, errDead
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, server)
	udp, isUDP := conn.(*net.UDPConn)
	if !isUDP {
		return conn, err
	}
	end := sync.OnceValue(udp.Close)
	slow := time.AfterFunc(patience, func() {
		if slices.Contains(w.Look(), server) {
			_ = end() // The lookup gets an error.
		}
	})
	return query{udp, slow, end}, nil
}

// query carries one query to one resolver.
type query struct {
	*net.UDPConn
	slow *time.Timer
	end  func() error
}

// Close implements io.Closer.
func (q query) Close() error {
	q.slow.Stop()
	return q.end()
}
