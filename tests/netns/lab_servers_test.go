//go:build netns

package netns

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"io"
	"log"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// play is a fault of a server.
type play int

const (
	noName       play = iota + 1 // the name server forgets the name
	otherAddress                 // it gives node-3 the control's address, also before the fault
	expired
	wrongName
	noHandshake
	noAnswer
	status500
	eachItsOwn // the server hangs up on node-1, node-2 gets the status 500, and node-3 no answer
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
	go func() { _ = web.Serve(tls.NewListener(secure, web.TLSConfig.Clone())) }()
	l.t.Cleanup(func() { web.Close() })

	var conn net.PacketConn
	var err error
	if l.machines[mail].inside(func() { conn, err = net.ListenPacket("udp", addrs[mail]+":53") }); err != nil {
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

func (l *lab) names(asker net.Addr) map[string][4]byte {
	known := map[string][4]byte{}
	for _, f := range l.faults {
		switch {
		case f.v6 || l.playing(f.host()) == noName:
		case f.play == otherAddress && isFrom(three, asker.String()):
			known[f.host()+"."] = netip.MustParseAddr(control).As4()
		default:
			known[f.host()+"."] = netip.MustParseAddr(f.address).As4()
		}
	}
	return known
}

func (l *lab) answer(w http.ResponseWriter, r *http.Request) {
	switch p := l.playing(r.Host); {
	case p == noAnswer, p == eachItsOwn && isFrom(three, r.RemoteAddr):
		<-r.Context().Done()
	case p == eachItsOwn && isFrom(one, r.RemoteAddr):
		panic(http.ErrAbortHandler)
	case p == status500, p == eachItsOwn:
		w.WriteHeader(http.StatusInternalServerError)
	}
}

// certificates makes an authority, and returns a function that issues a certificate for each handshake.
func (l *lab) certificates() func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	l.t.Helper()
	const year = 365 * 24 * time.Hour
	now := time.Now()
	public, key, _ := ed25519.GenerateKey(nil) // It never fails.
	ca := &x509.Certificate{
		Subject: pkix.Name{CommonName: "the lab"}, NotBefore: now.Add(-year), NotAfter: now.Add(year), IsCA: true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, ca, ca, public, key)
	if err != nil {
		l.t.Fatal(err)
	}
	rig.Write(l.t, l.authority(), string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
	return func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		leaf := &x509.Certificate{DNSNames: []string{hello.ServerName}, NotBefore: ca.NotBefore, NotAfter: ca.NotAfter}
		switch p := l.playing(hello.ServerName); p { //nolint:exhaustive // The others aren't faults of TLS.
		case expired:
			leaf.NotAfter = now.Add(-time.Hour)
		case wrongName:
			leaf.DNSNames = []string{"other.example.com"}
		case noHandshake:
			_, _ = io.Copy(io.Discard, hello.Conn) // until the node gives up
		}
		der, err := x509.CreateCertificate(rand.Reader, leaf, ca, public, key)
		return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
	}
}
