//go:build netns

package netns

import (
	"context"
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// play is a fault of a server.
type play int

const (
	noName            play = iota + 1 // the name server forgets the name
	newRecord                         // it gives the second address, where no web server is ready
	otherAddress                      // it gives node-3 the control's address, also before the fault
	deadIPv6                          // it adds an IPv6 address that no machine has, also before the fault
	twoAddresses                      // it adds the second address, also before the fault
	firstOfTwoCrashes                 // the same, and the server at the first address hangs up on each request

	emptyBalancer // the connection is closed before anything is read
	droppedHello  // it is closed after the first message of TLS
	noTLS
	noHandshake
	expired
	expiredIntermediate
	noIntermediate
	unknownAuthority
	wrongName

	noAnswer
	waitingProxy
	status502
	proxyWithoutBackend
	cutPage   // the connection is closed in the middle of the page
	stuckPage // the rest of the page never comes
	redirectToNoName
	redirectToClosedPort // of the second address
	longPage             // the answer needs several packets
	eachItsOwn           // the server hangs up on node-1, node-2 gets the status 500, and node-3 no answer
)

// Ports of the hosts' machine.
const (
	closedPort  = "81" // nothing listens
	hangingPort = "82" // the kernel accepts connections, and nothing reads them
)

// playing returns the fault that the server of a host plays now; 0 if none.
func (l *lab) playing(host string) play {
	if i := slices.IndexFunc(l.faults, func(f *fault) bool { return f.host() == host }); i >= 0 && l.broken.Load() {
		return l.faults[i].play
	}
	return 0
}

// serve starts the hosts' web server and the name server.
func (l *lab) serve() {
	l.t.Helper()
	web := &http.Server{
		Handler: http.HandlerFunc(l.answer), TLSConfig: &tls.Config{GetCertificate: l.certificates()},
		ErrorLog: log.New(io.Discard, "", 0), ReadHeaderTimeout: rig.Patience,
	}
	plain, secure := l.listen(hosts, ":80"), l.listen(hosts, ":443")
	go func() { _ = web.Serve(plain) }()
	go func() { _ = web.Serve(tls.NewListener(balancer{secure, l}, web.TLSConfig.Clone())) }()
	hanging := l.listen(hosts, "127.0.0.1:"+hangingPort)
	l.t.Cleanup(func() { web.Close(); hanging.Close() })

	var conn net.PacketConn
	var err error
	if l.machines[mail].Inside(func() { conn, err = net.ListenPacket("udp", addrs[mail]+":53") }); err != nil {
		l.t.Fatal(err)
	}
	done := make(chan struct{})
	go func() { defer close(done); serveNames(l.t, conn, l.names) }()
	l.t.Cleanup(func() { conn.Close(); <-done })
}

func isFrom(node, remote string) bool {
	address, _, _ := net.SplitHostPort(remote)
	return address == addrs[node]
}

func (l *lab) names(asker net.Addr) map[string][]netip.Addr {
	known := map[string][]netip.Addr{}
	for _, f := range l.faults {
		for _, address := range l.records(f, asker) {
			known[f.host()+"."] = append(known[f.host()+"."], netip.MustParseAddr(address))
		}
	}
	return known
}

// records returns the addresses that a host's name has now. The nodes try them in this order.
func (l *lab) records(f *fault, asker net.Addr) []string {
	switch now := l.playing(f.host()); {
	case f.v6, now == noName:
		return nil
	case now == newRecord:
		return []string{f.second}
	case f.play == otherAddress && isFrom(three, asker.String()):
		return []string{control}
	case f.play == deadIPv6:
		return []string{f.address, "fd79:2::dead"}
	case f.play == twoAddresses, f.play == firstOfTwoCrashes:
		return []string{f.address, f.second}
	default:
		return []string{f.address}
	}
}

func (l *lab) answer(w http.ResponseWriter, r *http.Request) {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	atFirst := l.faultAt(local) != nil
	switch p := l.playing(r.Host); {
	case p == noAnswer, p == eachItsOwn && isFrom(three, r.RemoteAddr):
		<-r.Context().Done()
	case p == firstOfTwoCrashes && atFirst, p == eachItsOwn && isFrom(one, r.RemoteAddr):
		panic(http.ErrAbortHandler)
	case p == eachItsOwn:
		w.WriteHeader(http.StatusInternalServerError)
	case p == newRecord && !atFirst:
		w.WriteHeader(http.StatusServiceUnavailable)
	case p == status502:
		w.WriteHeader(http.StatusBadGateway)
	case p == proxyWithoutBackend:
		l.proxyTo(closedPort).ServeHTTP(w, r)
	case p == waitingProxy:
		l.proxyTo(hangingPort).ServeHTTP(w, r)
	case p == cutPage, p == stuckPage:
		w.Header().Set("Content-Length", "100")
		_, _ = io.WriteString(w, "the beginning")
		_ = http.NewResponseController(w).Flush()
		if p == stuckPage {
			<-r.Context().Done()
		}
	case p == redirectToNoName:
		http.Redirect(w, r, "http://gone.example.com/", http.StatusFound)
	case p == redirectToClosedPort:
		http.Redirect(w, r, "http://"+net.JoinHostPort(l.faultAt(local).second, closedPort), http.StatusFound)
	case p == longPage:
		_, _ = io.WriteString(w, strings.Repeat("a line of the page\n", 260))
	}
}

// faultAt returns the fault whose first address a connection has come to; nil if there is none.
func (l *lab) faultAt(local net.Addr) *fault {
	address, _, _ := net.SplitHostPort(local.String())
	if i := slices.IndexFunc(l.faults, func(f *fault) bool { return f.address == address }); i >= 0 {
		return l.faults[i]
	}
	return nil
}

// proxyTo returns a proxy whose backend is a port of the hosts' machine.
func (l *lab) proxyTo(port string) http.Handler {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "127.0.0.1:" + port})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	proxy.Transport = &http.Transport{DialContext: func(_ context.Context, network, address string) (conn net.Conn, err error) {
		l.machines[hosts].Inside(func() { conn, err = net.Dial(network, address) })
		return conn, err
	}}
	return proxy
}

// balancer passes connections on to the web server, except for those of a host that has no backend.
type balancer struct {
	net.Listener
	lab *lab
}

func (b balancer) Accept() (net.Conn, error) {
	for {
		conn, err := b.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if f := b.lab.faultAt(conn.LocalAddr()); f == nil || b.lab.playing(f.host()) != emptyBalancer {
			return conn, nil
		}
		conn.Close()
	}
}
