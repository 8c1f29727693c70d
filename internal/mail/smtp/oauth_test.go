package smtp

import (
	"context"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/token"
)

const mailbox = "monitor@example.com"

func oauthAt(issuer *smtptest.Issuer) *token.Client {
	return &token.Client{URL: issuer.URL, ID: smtptest.ClientID, Secret: smtptest.ClientSecret, Scope: smtptest.Scope}
}

// clientWithOAuth makes a client for a host's name, whose connections go to addr.
func clientWithOAuth(t *testing.T, issuer *smtptest.Issuer, host, addr string) *Client {
	t.Helper()
	c, err := New(Options{
		URL: "smtp://monitor%40example.com@" + host, OAuth: oauthAt(issuer),
		Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, addr)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	c.Close() // Each mail logs in anew.
	return c
}

func newOAuthStage(t *testing.T) (*Client, *smtptest.Issuer, *smtptest.Inbox) {
	t.Helper()
	issuer := smtptest.NewIssuer(t)
	in := (&smtptest.Inbox{User: mailbox, Issuer: issuer}).Serve(t)
	return clientWithOAuth(t, issuer, "localhost", in.Addr), issuer, in
}

// storm sends many mails at once, and returns the failures.
func storm(t *testing.T, c *Client) (failures []*Failure) {
	t.Helper()
	var mu sync.Mutex
	var all sync.WaitGroup
	for range 100 {
		all.Go(func() {
			if _, f := c.Send(t.Context(), hello); f != nil {
				mu.Lock()
				defer mu.Unlock()
				failures = append(failures, f)
			}
		})
	}
	all.Wait()
	return failures
}

// A storm asks for one token. After that token is revoked, the next storm asks for one more, and loses no mail.
func TestStormAsksForOneToken(t *testing.T) {
	t.Parallel()
	c, issuer, _ := newOAuthStage(t)
	for round := 1; round <= 3; round++ {
		if failures := storm(t, c); len(failures) > 0 || issuer.Asked() != round {
			t.Fatalf("storm %d: %d requests for a token, failures %v", round, issuer.Asked(), failures)
		}
		issuer.Revoke()
	}
}

// If the server refuses a new token, too, the mails fail with a remedy, and neither server is asked again at once.
func TestNewTokenIsRefusedToo(t *testing.T) {
	t.Parallel()
	c, issuer, in := newOAuthStage(t)
	issuer.With(func(s *smtptest.IssuerState) { s.Useless = true })
	failures := storm(t, c)
	if len(failures) != 100 || issuer.Asked() != 2 || in.Auths() > 20 {
		t.Fatalf("%d failures, %d requests for a token, %d logins", len(failures), issuer.Asked(), in.Auths())
	}
	f := failures[0]
	if f.Fault() != Settings || f.Error() != "AUTH: 535 5.7.3 Authentication unsuccessful [hidden] [hidden]" || !strings.Contains(f.Remedy(), "New-ServicePrincipal") {
		t.Errorf("%v: %v. %s", f.Fault(), f, f.Remedy())
	}
}

// Without a token the mail server isn't asked. Only a refusal is a problem at once.
func TestNoToken(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		breaks func(*smtptest.IssuerState)
		fault  Fault
		remedy string
	}{
		"the secret has expired": {func(s *smtptest.IssuerState) { s.Secret = "newer" }, Settings, "The client secret has expired"},
		"the issuer is down":     {func(s *smtptest.IssuerState) { s.Down = true }, Temporary, "tries again"},
	} {
		client, issuer, in := newOAuthStage(t)
		issuer.With(c.breaks)
		failures := storm(t, client)
		if len(failures) != 100 || issuer.Asked() > 5 || in.Conns() > 0 {
			t.Fatalf("%s: %d failures, %d requests for a token, %d connections", name, len(failures), issuer.Asked(), in.Conns())
		}
		p := client.health.Problems("mail", []string{"ops@example.com"}, time.Now().Add(urgentAfter))[serverKey]
		if failures[0].Fault() != c.fault || !p.Urgent || !strings.Contains(p.Remedy, c.remedy) || strings.Contains(p.Text, smtptest.ClientSecret) {
			t.Errorf("%s: %v, %+v", name, failures[0].Fault(), p)
		}
	}
}

func TestTokenIsNotSentInTheClear(t *testing.T) {
	t.Parallel()
	_, issuer, in := newOAuthStage(t)
	_, f := clientWithOAuth(t, issuer, "mail.example.com", in.Addr).Send(t.Context(), hello)
	if f == nil || f.Fault() != Settings || !strings.Contains(f.Text, "not sent in the clear") || in.Auths() > 0 {
		t.Errorf("%d logins: %v", in.Auths(), f)
	}
}

func TestTokenIsSentAfterSTARTTLS(t *testing.T) {
	t.Parallel()
	issuer := smtptest.NewIssuer(t)
	cert, roots := smtptest.Identity(t, "mail.example.com")
	in := (&smtptest.Inbox{User: mailbox, Issuer: issuer, Cert: cert}).Serve(t)
	c := clientWithOAuth(t, issuer, "mail.example.com", in.Addr)
	if _, f := c.Send(t.Context(), hello); f == nil || f.Step != StartTLS || in.Auths() > 0 {
		t.Errorf("with an unknown authority, %d logins: %v", in.Auths(), f)
	}
	c.roots = roots
	if _, f := c.Send(t.Context(), hello); f != nil || !in.All()[0].TLS {
		t.Errorf("with a known one: %v", f)
	}
}

// The client secret is no password, and a password is no token.
func TestServerWantsTheOtherLogin(t *testing.T) {
	t.Parallel()
	_, issuer, byToken := newOAuthStage(t)
	byPassword := (&smtptest.Inbox{User: mailbox, Password: "s3cret"}).Serve(t)
	_, f := clientWithOAuth(t, issuer, "localhost", byPassword.Addr).Send(t.Context(), hello)
	if f == nil || !strings.Contains(f.Remedy(), "use smtp_password") || byPassword.Auths() > 0 {
		t.Errorf("with OAuth: %v", f)
	}
	_, f = clientTo(t, "smtp://me:s3cret@localhost", byToken.Addr).Send(t.Context(), hello)
	if f == nil || !strings.Contains(f.Remedy(), "Log in with smtp_oauth") {
		t.Errorf("with a password: %v", f)
	}
}

// Only a short token fits into the command. A server that asks for ever gets the token once.
func TestBearerAuth(t *testing.T) {
	t.Parallel()
	for length, inCommand := range map[int]bool{372: true, 373: false} {
		a := &bearerAuth{response: make([]byte, length)}
		_, sent, err := a.Start(nil)
		if (sent != nil) != inCommand {
			t.Errorf("%d bytes in the command: %v", length, sent != nil)
		}
		for range 3 {
			var more []byte
			more, err = a.Next(nil, true)
			sent = append(sent, more...)
		}
		if len(sent) != length || err == nil {
			t.Errorf("sent %d of %d bytes: %v", len(sent), length, err)
		}
	}
}
