package plugins

import (
	"crypto/tls"
	"net"
	"testing"
	"time"
)

// withChain returns the configuration of a server with this chain.
func withChain(chain ...issued) *tls.Config {
	shown := tls.Certificate{PrivateKey: chain[0].key}
	for _, c := range chain {
		shown.Certificate = append(shown.Certificate, c.cert.Raw)
	}
	return &tls.Config{Certificates: []tls.Certificate{shown}}
}

// answersOverTLS starts a server with one answer, and returns its port.
func answersOverTLS(t *testing.T, answer string, chain ...issued) string {
	t.Helper()
	return serve(t, func(c net.Conn) { says(answer)(tls.Server(c, withChain(chain...))) })
}

const emptyPage = okHead + "Content-Length: 0\r\n\r\n"

func redirectTo(location string) string {
	return "HTTP/1.1 302 Found\r\nContent-Length: 0\r\nLocation: " + location + "\r\n\r\n"
}

func TestDueCertificateWarns(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t)
	root := issued{ca.cert, ca.key}
	trusted := "--ca-file=" + ca.file
	server := func(life, left time.Duration, answer string) string {
		return "https://127.0.0.1:" + answersOverTLS(t, answer, issue(t, root, "127.0.0.1", false, life-left, left))
	}
	due := server(90*day, 3*day, emptyPage)
	shortLived := server(6*day, 2*day, emptyPage)
	middle := issue(t, root, "Middle CA", true, 900*day, 3*day)
	oldChain := answersOverTLS(t, emptyPage, issue(t, middle, "127.0.0.1", false, day, 90*day), middle)
	const warning = "WARNING certificate of 127.0.0.1 expires in 3 days ("
	for _, c := range []struct {
		rule, address string
		exit          int
		want          string
	}{
		{"where check_cert fails, it only warns", due, exitWarning, warning},
		{"two of six days are enough", shortLived, exitOK, "200 OK"},
		{"the last of six days isn't", server(6*day, 20*time.Hour, emptyPage), exitWarning, "expires in 20 hours"},
		{"an intermediate counts", "https://127.0.0.1:" + oldChain, exitWarning, `"CN=Middle CA", whose certificate expires in 3 days`},
		{"a good one that ends sooner hides nothing", server(90*day, 3*day, redirectTo(shortLived)), exitWarning, warning},
		{"the earliest is named", server(90*day, 5*day, redirectTo(due)), exitWarning, warning},
		{"also before the redirect", server(90*day, 2*day, redirectTo(due)), exitWarning, "expires in 2 days"},
		{"a check may begin without TLS", "http://127.0.0.1:" + serve(t, says(redirectTo(due))), exitWarning, warning},
		{"a failure stays one", server(90*day, day, "HTTP/1.1 500 No\r\nContent-Length: 0\r\n\r\n"), exitFail, "500"},
	} {
		t.Run(c.rule, func(t *testing.T) { expectBoth(t, c.address, c.exit, c.want, trusted) })
	}
	expectWeb(t, due, "step=GET /\nstep=GET "+shortLived, exitWarning, warning, trusted)

	// These turn the warning off.
	expectBoth(t, due, exitOK, "200 OK", trusted, "--insecure=true")
	expectWeb(t, due, "warn=certificate > 0s", exitOK, "holds", trusted)
	expectWeb(t, due, "step=GET /\nstep=GET /\nassert=certificate > 1d", exitOK, "holds", trusted)
	expectRun(t, nil, "https", []string{"127.0.0.1", "-p", portOfURL(t, due), trusted, "-C", "0"}, exitOK, "200 OK")
}
