package proc

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"
)

// With a certificate, one port answers both TLS and plain HTTP. Plain HTTP is for this machine: health checks, Prometheus and tunnels
// work as without a certificate. Others are sent to https, but for beats: crontabs are older than the certificate.

// tlsHandshake is the first byte of every TLS connection.
const tlsHandshake = 0x16

// sorted is a listener of the connections that begin alike.
type sorted struct {
	net.Listener // of all connections
	conns        chan net.Conn
	ended        context.Context // with all
	close        context.CancelFunc
}

func newSorted(all context.Context, l net.Listener) *sorted {
	ctx, cancel := context.WithCancel(all)
	return &sorted{l, make(chan net.Conn), ctx, cancel}
}

// Accept implements net.Listener.
func (s *sorted) Accept() (net.Conn, error) {
	select {
	case c := <-s.conns:
		return c, nil
	case <-s.ended.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. The other connections are still accepted.
func (s *sorted) Close() error { s.close(); return nil }

// begun is a connection whose first byte has been read.
type begun struct {
	net.Conn
	first []byte
}

func (b *begun) Read(p []byte) (int, error) {
	if len(b.first) > 0 && len(p) > 0 {
		n := copy(p, b.first)
		b.first = b.first[n:]
		return n, nil
	}
	return b.Conn.Read(p)
}

// sortConns splits the connections to l into those with TLS and the others, until l is closed.
func sortConns(l net.Listener) (secure, plain net.Listener) {
	all, end := context.WithCancel(context.Background())
	s, p := newSorted(all, l), newSorted(all, l)
	go func() {
		defer end()
		for {
			c, err := l.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if err != nil { // too many open files, for example
				<-time.After(100 * time.Millisecond)
				continue
			}
			go sortConn(&begun{Conn: c}, s, p)
		}
	}()
	return s, p
}

// sortConn passes a connection on by its first byte.
func sortConn(c *begun, secure, plain *sorted) {
	first := make([]byte, 1)
	_ = c.SetReadDeadline(time.Now().Add(httpHeaderWait)) // fails only if it is closed
	if _, err := io.ReadFull(c.Conn, first); err != nil {
		_ = c.Close()
		return
	}
	_ = c.SetReadDeadline(time.Time{})
	c.first = first
	to := plain
	if first[0] == tlsHandshake {
		to = secure
	}
	select {
	case to.conns <- c:
	case <-to.ended.Done():
		_ = c.Close()
	}
}

// serveSecure serves pages on l with TLS, and plainPages without, until ctx ends.
func (p *Process) serveSecure(ctx context.Context, l net.Listener, cert *pageCert, plainPages, pages http.Handler) error {
	defer l.Close()
	secure, plain := sortConns(p.entrance.limit(l))
	var all sync.WaitGroup
	errs := make([]error, 2)
	all.Go(func() {
		srv := p.newServer(pages)
		srv.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: cert.get}
		errs[0] = serveUntil(ctx, srv, func() error { return srv.ServeTLS(secure, "", "") })
	})
	all.Go(func() {
		srv := p.newServer(plainPages)
		errs[1] = serveUntil(ctx, srv, func() error { return srv.Serve(plain) })
	})
	all.Wait()
	return errors.Join(errs...)
}

// IsLocal reports whether a request comes from this machine.
func IsLocal(r *http.Request) bool { return isLoopback(r.RemoteAddr) }

func isLoopback(addr string) bool {
	from, err := netip.ParseAddrPort(addr)
	return err == nil && from.Addr().Unmap().IsLoopback()
}

// toHTTPS answers this machine, and sends others to https.
func toHTTPS(cert *pageCert, local http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case IsLocal(r):
			local.ServeHTTP(w, r)
		case cert.used.Load() == nil:
			http.Error(w, "this page has no certificate that can be used: see dmonitor status on its machine", http.StatusServiceUnavailable)
		case r.Method != http.MethodGet && r.Method != http.MethodHead || r.Host == "":
			http.Error(w, "this address wants https", http.StatusBadRequest)
		default:
			w.Header().Set("Location", "https://"+r.Host+r.URL.RequestURI())
			w.WriteHeader(http.StatusTemporaryRedirect)
		}
	})
}
