package channels

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestWait: services say in different ways how long to wait.
func TestWait(t *testing.T) {
	for _, c := range []struct {
		name, header, date, body string
		want                     time.Duration
	}{
		{"nothing", "", "", "", 0},
		{"seconds", "30", "", "", 30 * time.Second},
		{"a date, by the server's clock", "Sun, 01 Mar 2026 12:01:00 GMT", "Sun, 01 Mar 2026 12:00:00 GMT", "", time.Minute},
		{"a date in the past", "Sun, 01 Mar 2026 12:00:00 GMT", "Sun, 01 Mar 2026 12:01:00 GMT", "", 0},
		{"a month", "2592000", "", "", time.Hour},
		{"no number", "NaN", "", "", time.Hour},
		{"text", "soon", "", "", 0},
		{"negative", "-5", "", "", 0},
		{"Discord", "1", "", `{"message": "You are being rate limited.", "retry_after": 1.5, "global": false}`, 1500 * time.Millisecond},
		{"Telegram", "", "", `{"ok":false,"parameters":{"retry_after":35}}`, 35 * time.Second},
		{"Matrix", "", "", `{"errcode":"M_LIMIT_EXCEEDED","retry_after_ms":2000}`, 2 * time.Second},
		{"Zulip", "", "", `{"result":"error","retry-after":28.7}`, 28700 * time.Millisecond},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := answer{header: http.Header{}, body: []byte(c.body)}
			a.header.Set("Retry-After", c.header)
			a.header.Set("Date", c.date)
			if got := a.wait(); got != c.want {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

// TestUnanswered: errors of net and net/http contain names, addresses and the URL. The failure doesn't.
func TestUnanswered(t *testing.T) {
	op := func(err error) error {
		addr := &net.TCPAddr{IP: net.IPv4(192, 0, 2, 7), Port: 443}
		return &net.OpError{Op: "dial", Net: "tcp", Addr: addr, Err: err}
	}
	for _, c := range []struct {
		err  error
		want Fault
		text string
	}{
		{op(os.NewSyscallError("connect", syscall.ECONNREFUSED)), Temporary, "no connection: connection refused"},
		{op(&net.DNSError{Err: "no such host", Name: "hooks.secret.example", IsNotFound: true}), Misconfigured, "name is not in the DNS; correct url in alert.d/webhook/ops"},
		{op(&net.DNSError{Err: "i/o timeout", Name: "hooks.secret.example", Server: "192.0.2.7:53", IsTimeout: true}), Temporary, "the DNS doesn't answer"},
		{x509.HostnameError{Host: "hooks.secret.example", Certificate: &x509.Certificate{DNSNames: []string{"x"}}}, Misconfigured, "for another name"},
		{&tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}, Misconfigured, "SSL_CERT_FILE"},
		{&tls.CertificateVerificationError{Err: x509.CertificateInvalidError{Reason: x509.Expired}}, Misconfigured, "not valid"},
		{context.DeadlineExceeded, Temporary, "no reply in time"},
		{io.ErrUnexpectedEOF, Temporary, "no reply: unexpected EOF"},
		{errors.New("https://hooks.secret.example/T123/secret-path broke"), Temporary, "no reply: [hidden] broke"},
	} {
		t.Run(c.text, func(t *testing.T) {
			s := Settings{URL: "https://hooks.secret.example/T123/secret-path"}
			err := &url.Error{Op: "Post", URL: s.URL, Err: fmt.Errorf("wrapped: %w", c.err)}
			f := newCall(&webhook, s, opened("webhook")).unanswered(t.Context(), err)
			if f.Fault != c.want || !strings.Contains(f.Text, c.text) || strings.Contains(f.Text, "secret") || strings.Contains(f.Text, "192.0.2.7") {
				t.Errorf("got %+v", f)
			}
		})
	}
}

// TestCertificate: a server whose certificate isn't trusted gets nothing.
func TestCertificate(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the server got the notification") }))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	_, f := Send(t.Context(), "webhook", Settings{URL: server.URL}, opened("webhook"))
	if f == nil || f.Fault != Misconfigured || !strings.Contains(f.Text, "certificate") {
		t.Errorf("got %+v", f)
	}
}

// TestPlainServer: https in the url, but the server speaks HTTP.
func TestPlainServer(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	_, f := Send(t.Context(), "webhook", Settings{URL: strings.Replace(server.URL, "http", "https", 1)}, opened("webhook"))
	if f == nil || f.Fault != Misconfigured || !strings.Contains(f.Text, "doesn't speak TLS") {
		t.Errorf("got %+v", f)
	}
}

// TestRefusedText: if a service refuses what a plugin printed, people get the title.
func TestRefusedText(t *testing.T) {
	each(t, func(t *testing.T, channel string, m *inbox, s Settings) {
		if channel == "webhook" { // See TestWebhookComesAgain.
			return
		}
		m.trouble = func(w http.ResponseWriter, r *http.Request) bool {
			data, _ := io.ReadAll(r.Body)
			r.Body = io.NopCloser(strings.NewReader(string(data)))
			if !strings.Contains(string(data), "osaka-1") {
				return false
			}
			w.WriteHeader(http.StatusUnprocessableEntity)
			return true
		}
		if _, f := Send(t.Context(), channel, s, opened(channel)); f != nil || len(m.all()) != 1 || !strings.Contains(m.all()[0].text, "DOWN ssh") {
			t.Errorf("got %+v and %+v", f, m.all())
		}
	})
}

// TestHider: parts of lists, and what a form or a header contains, are secret, too.
func TestHider(t *testing.T) {
	h := hider(Settings{URL: "https://us:pa@push.example.com/a b/T0PIC", Values: map[string]string{"to": "+4915112345678, group.aBcD==", "token": "x1", "header": "X-Key: k3yk3y"}})
	for _, s := range []string{"4915112345678", "group.aBcD%3D%3D", "x1", "k3yk3y", "push.example.com", "T0PIC", "pa", "dXM6cGE="} {
		if got := h.Replace("at " + s + " it"); strings.Contains(got, s) {
			t.Errorf("%q is in %q", s, got)
		}
	}
	if got := h.Replace("channel_not_found"); got != "channel_not_found" {
		t.Errorf("got %q", got)
	}
}
