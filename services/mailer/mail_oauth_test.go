package mailer

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The mail about an outage waits while the client secret has expired. It is sent, from the mailbox, as soon as a source has a new secret.
func TestNewClientSecretDuringAnOutage(t *testing.T) {
	t.Parallel()
	b, ring, problems := bustest.New(t, 1).Bus(0), bustest.NewRing(t), &problemtest.List{}
	issuer := smtptest.NewIssuer(t)
	in := (&smtptest.Inbox{User: "monitor@example.com", Issuer: issuer}).Serve(t)
	put := func(secret string) {
		t.Helper()
		sealed, err := ring.Seal([]byte(secret), events.SecretContext("m365"))
		if err != nil {
			t.Fatal(err)
		}
		oauth := &events.MailOAuth{TokenURL: issuer.URL, ClientID: smtptest.ClientID, Scope: smtptest.Scope, Secret: "m365"}
		if err := b.PutContribution(t.Context(), events.Contribution{
			Node: "git", Time: time.Now(), Secrets: []events.Secret{{Name: "m365", Sealed: sealed}},
			Cluster: &events.Cluster{SMTPURL: "smtp://monitor%40example.com@" + in.Addr, OAuth: oauth},
		}); err != nil {
			t.Fatal(err)
		}
	}
	put("hunter2")
	addRecipients(t, b, "ops@example.com")
	slowly := quick()
	slowly.First = time.Hour // Only the change can bring the next attempt.
	slowly.Longest = time.Hour
	slowly.Server = time.Hour
	m, _ := startMailer(t, slowly, b, "fra", transportTo(t, "smtp://localhost", in.Addr), io.Discard, func(o *Options) {
		o.From = ""
		o.Problems = problems
		o.Key = func() *key.Ring { return ring }
		o.Config = t.TempDir()
	})
	testkit.Eventually(t, "the secret is a problem before any outage", func() bool {
		p, _ := problems.Get("mail")
		return p.Urgent && strings.Contains(p.Remedy, "has expired") && !strings.Contains(p.Text, "hunter2")
	})
	opened := time.Now()
	commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
	awaitPostponed(t, m)
	put(smtptest.ClientSecret + " ") // As it may be copied from a web page.
	if got := in.Wait(t, 1)[0]; got.From != "monitor@example.com" {
		t.Errorf("from %s", got.From)
	}
	testkit.Eventually(t, "the problem is over", func() bool { _, still := problems.Get("mail"); return !still })
}

// A node with its own server doesn't use smtp_oauth, so the advice to write that isn't enough there.
func TestVariableWinsOverOAuth(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		m, err := New(Options{Bus: faketime.Member(t).Bus(0), SMTPURL: "smtp://me:s3cret@own"})
		if err != nil {
			t.Fatal(err)
		}
		m.takeCatalog(events.Cluster{SMTPURL: "smtp://me@shared", OAuth: &events.MailOAuth{TokenURL: "https://id.test", ClientID: "id", Secret: "m365"}})
		r := m.mailRoute()
		if remedy := r.words("Log in with smtp_oauth"); r.client != m.routes.own || !strings.Contains(remedy, "remove DMONITOR_SMTP_URL") {
			t.Errorf("%v: %s", r.client, remedy)
		}
	})
}
