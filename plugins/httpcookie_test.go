package plugins

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"testing"
)

// Some sites redirect to the same page until the client sends their cookie.
func TestRedirectWithCookie(t *testing.T) {
	t.Parallel()
	port := serve(t, func(c net.Conn) {
		req, err := http.ReadRequest(bufio.NewReader(c))
		switch {
		case err != nil:
		case req.Header.Get("Cookie") == "mine=2; seen={1}":
			_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\n\r\nwelcome")
		default:
			_, _ = io.WriteString(c, "HTTP/1.1 302 Found\r\nSet-Cookie: seen={1}\r\nLocation: /\r\n\r\n")
		}
	})
	exit, out := try(t, nil, "check_http", "127.0.0.1", "-p", port, "-f", "-s", "welcome", "-k", "Cookie: mine=2")
	expect(t, exit, out, exitOK, `with "welcome"`)
	exit, out = try(t, nil, "check_http", "127.0.0.1", "-p", port, "-f", "ok")
	expect(t, exit, out, exitOK, `"302 Found"`)
}
