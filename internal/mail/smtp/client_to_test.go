package smtp

import (
	"context"
	"net"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// clientTo makes a client from a DMONITOR_SMTP_URL, whose connections go to addr, whatever the URL's host is.
func clientTo(t testing.TB, url, addr string) *Client {
	t.Helper()
	long := testrun.Patience()
	c, err := New(Options{
		URL: url, Hostname: "mailer-1.example.com", Limits: Limits{Connect: long, Step: long, End: long, Idle: long},
		Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, addr)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}
