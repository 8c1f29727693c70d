//go:build mta

package mta

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const oauthMailbox = "monitor@example.com"

// introspection returns an address that says whether a token of the issuer is good.
func introspection(t *testing.T, issuer *smtptest.Issuer) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		issuer.With(func(s *smtptest.IssuerState) {
			token := r.PostFormValue("token")
			active := s.Valid[token] && time.Now().Before(s.Expires[token])
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(map[string]any{"active": active, "email": oauthMailbox}) // Dovecot may have gone.
		})
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// allExpired reports whether the time of all tokens is over.
func allExpired(issuer *smtptest.Issuer) bool {
	all := true
	issuer.With(func(s *smtptest.IssuerState) {
		for _, expires := range s.Expires {
			all = all && time.Now().After(expires)
		}
	})
	return all
}

// A real server accepts our login by XOAUTH2, over STARTTLS. After the token has expired, and after it was revoked, the next mail comes with a
// new one. An expired client secret shows wherever people and programs look, and a new one works without a restart.
func TestOAuth(t *testing.T) {
	t.Parallel()
	issuer, inbox := smtptest.NewIssuer(t), (&smtptest.Inbox{}).Serve(t)
	mta := newDovecot(t, introspection(t, issuer), inbox.Addr)
	w := newWatch(t, "", filepath.Join(mta.dir, "ca.pem"), "", "ops@example.com")
	writeSecret := func(secret string) {
		file := filepath.Join(w.Etc(), "secrets.d/m365")
		rig.Write(t, file, secret+"\n")
		if err := os.Chmod(file, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	writeSecret("the one of two years ago")
	rig.Write(t, filepath.Join(w.Etc(), "cluster.yaml"), fmt.Sprintf(`smtp_url: smtp://monitor%%40example.com@%s:%d
smtp_oauth:
  token_url: %s
  client_id: %s
  client_secret: "{{secret.m365}}"
  scope: %s
`, address, mta.port, issuer.URL, smtptest.ClientID, smtptest.Scope))
	w.Start()
	for _, command := range [][]string{{"status"}, {"notify", "--test"}} {
		rig.Until(t, command[0]+" has the remedy", func() bool {
			out, code := w.Run(command...)
			return code != 0 && strings.Contains(flat(out), "The client secret has expired")
		})
	}

	const metric = `dmonitor_problems{kind="mail",urgent="true"} 1`
	rig.Until(t, "/readyz and the metric have the expired secret", func() bool {
		status, ready := w.Get("/readyz")
		_, metrics := w.Get("/metrics")
		return status == http.StatusServiceUnavailable && strings.Contains(ready, "AADSTS7000222") && strings.Contains(metrics, metric)
	})

	issuer.With(func(s *smtptest.IssuerState) { s.ExpiresIn = 10 })
	writeSecret(smtptest.ClientSecret)
	w.setOutput("FAIL no answer")
	inbox.Wait(t, 1)
	rig.Until(t, "/readyz and the metric are well again", func() bool {
		status, _ := w.Get("/readyz")
		_, metrics := w.Get("/metrics")
		return status == http.StatusOK && !strings.Contains(metrics, metric)
	})

	for i, c := range []struct {
		name, output, subject string
		endToken              func()
		refused               bool // The node can't know that the token has ended.
	}{
		{"expired", "OK back", "UP queue", func() { rig.Until(t, "the token has expired", func() bool { return allExpired(issuer) }) }, false},
		{"revoked", "FAIL again", "DOWN queue", issuer.Revoke, true},
	} {
		rig.Until(t, "all connections have ended", func() bool {
			return strings.Count(mta.log(), "Login: user=<"+oauthMailbox+">, method=XOAUTH2") == strings.Count(mta.log(), "Disconnected")
		})
		c.endToken()
		issuer.With(func(s *smtptest.IssuerState) { s.ExpiresIn = 3599 })
		asked := issuer.Asked()
		refusals := strings.Count(mta.log(), "oauth2 failed")
		w.setOutput(c.output)
		if subject := smtptest.Parse(t, inbox.Wait(t, i+2)[i+1].Data).Get(t, "Subject"); !strings.HasPrefix(subject, c.subject) {
			t.Errorf("%s: the next mail is %q", c.name, subject)
		}
		refused := strings.Count(mta.log(), "oauth2 failed") > refusals
		if more := issuer.Asked() - asked; more != 1 || refused != c.refused {
			t.Errorf("%s: %d more tokens, want one; Dovecot has refused the old one: %v", c.name, more, refused)
		}
	}
	for _, secret := range []string{"eyJ", smtptest.ClientSecret, "two years ago"} {
		if strings.Contains(w.Log(), secret) {
			t.Errorf("the log has a secret: %s", w.line(secret))
		}
	}
}
