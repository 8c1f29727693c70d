package smtp

import (
	"context"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Watch renews the token while no mail is sent. If that fails, it reports so while the old token still works, and without a gap after that.
func TestWatchRenewsTheToken(t *testing.T) {
	for name, c := range map[string]struct {
		breaks func(*smtptest.IssuerState)
		urgent bool
	}{
		"the secret expires": {func(s *smtptest.IssuerState) { s.Secret = "newer" }, true},
		"the issuer is down": {func(s *smtptest.IssuerState) { s.Down = true }, false},
	} {
		t.Run(name, func(t *testing.T) {
			issuer := smtptest.NewIssuer(t)
			in := (&smtptest.Inbox{User: mailbox, Issuer: issuer}).Serve(t)
			synctest.Test(t, func(t *testing.T) {
				problems := &problemtest.List{}
				_, port, _ := net.SplitHostPort(in.Addr)
				client, err := New(Options{URL: "smtp://monitor%40example.com@127.0.0.1:" + port, OAuth: oauthAt(issuer), Problems: problems})
				if err != nil {
					t.Fatal(err)
				}
				client.Close() // An idle connection would keep the test's clock from running.
				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				go client.Watch(ctx, mailbox, func() []string { return []string{"ops@example.com"} }, func(string) {})
				after := func(d time.Duration) {
					time.Sleep(d)
					synctest.Wait()
				}

				after(61 * time.Minute)
				if issuer.Asked() != 3 {
					t.Fatalf("%d tokens in an hour, want one every 30 minutes", issuer.Asked())
				}
				issuer.With(c.breaks)
				after(31 * time.Minute)
				p := problems.At(renewalKey)
				if !strings.Contains(p.Text, "no new OAuth token") || p.Urgent != c.urgent || (p.Recipient == events.EverybodyByMail) != c.urgent {
					t.Errorf("while the token lasts: %+v", p)
				}
				if strings.Contains(p.Text, "All nodes share") != c.urgent {
					t.Errorf("only a refusal is likely to stop the other nodes, too: %s", p.Text)
				}
				if _, f := client.Send(ctx, hello); f != nil {
					t.Errorf("the old token isn't used: %v", f)
				}
				for range 40 {
					after(time.Minute)
					if problems.At(renewalKey).Text+problems.At(serverKey).Text == "" {
						t.Fatal("the problem has a gap")
					}
				}
				if !problems.At(serverKey).Urgent || problems.At(renewalKey).Text != "" {
					t.Errorf("after the token has expired: %+v and %+v", problems.At(serverKey), problems.At(renewalKey))
				}
				if since := problems.At(serverKey).Since; !since.Equal(p.Since) {
					t.Errorf("the problem began at %v, and now at %v", p.Since, since)
				}
				issuer.With(func(s *smtptest.IssuerState) {
					s.Secret = smtptest.ClientSecret
					s.Down = false
				})
				after(2 * time.Minute)
				for _, p := range problems.All() {
					t.Errorf("after the repair: %+v", p)
				}
			})
		})
	}
}
