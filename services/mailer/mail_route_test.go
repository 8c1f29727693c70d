package mailer

import (
	"io"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// awaitPostponed waits until one mail waits for its next attempt. The bus has its record a moment before the mailer knows that.
func awaitPostponed(t *testing.T, m *Mailer) {
	t.Helper()
	testkit.Eventually(t, "the mail waits", func() bool { return waitingRecords(t, m.bus) == 1 })
	testkit.Eventually(t, "the mailer knows that", func() (idle bool) {
		m.ask(func(s *outbox.State, _ time.Time) { idle = s.Idle() })
		return idle
	})
}

// The mail about an outage waits while the password is missing, and is sent when another source brings it. After the file is removed, the
// end of the outage goes through the default server.
func TestServerChangesDuringAnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring, problems := faketime.Member(t).Bus(0), bustest.NewRing(t), &problemtest.List{}
		standard, shared := (&smtptest.Inbox{}).Serve(t), (&smtptest.Inbox{User: "me", Password: "hunter2"}).Serve(t)
		put := func(c events.Contribution) {
			t.Helper()
			if c.Time = time.Now(); b.PutContribution(t.Context(), c) != nil {
				t.Fatal("can't publish")
			}
		}
		put(events.Contribution{Node: "git", Cluster: &events.Cluster{
			SMTPURL: "smtp://me@" + shared.Addr, Password: "smtp", MailFrom: "shared@example.com", URL: "https://monitor.example.com",
		}})
		addRecipients(t, b, "ops@example.com")
		slowly := defaultTiming
		slowly.First, slowly.Longest, slowly.Server = time.Hour, time.Hour, time.Hour // Only the change can bring the next attempt.
		m, _ := startMailer(t, slowly, b, "fra", transportTo(t, "smtp://localhost", standard.Addr), io.Discard, func(o *Options) {
			o.From, o.Problems, o.Key, o.Config = "", problems, func() *key.Ring { return ring }, t.TempDir()
		})
		opened := time.Now()
		seq := commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
		testkit.Eventually(t, "the missing password is urgent", func() bool {
			p, _ := problems.Get(routeProblem)
			return p.Urgent && strings.Contains(p.Remedy, "secrets.d/smtp")
		})
		awaitPostponed(t, m)
		sealed, err := ring.Seal([]byte("hunter2"), events.SecretContext("smtp"))
		if err != nil {
			t.Fatal(err)
		}
		put(events.Contribution{Node: "nyc", Secrets: []events.Secret{{Name: "smtp", Sealed: sealed}}})
		got := shared.Wait(t, 1)[0]
		if got.From != "shared@example.com" || !strings.Contains(smtptest.Parse(t, got.Data).Text, "https://monitor.example.com/check/") {
			t.Errorf("from %s:\n%s", got.From, got.Data)
		}
		testkit.Eventually(t, "the problem is over", func() bool { _, still := problems.Get(routeProblem); return !still })
		if standard.Conns() > 0 {
			t.Error("the default server was asked")
		}
		put(events.Contribution{Node: "git"})
		testkit.Eventually(t, "the file is gone", func() bool { return m.mailRoute().client == m.routes.own })
		commit(t, b, outageOf(ssh, "r1", events.Closed, opened, opened.Add(time.Minute)), seq)
		if got := standard.Wait(t, 1)[0]; got.From == "shared@example.com" || strings.Contains(string(got.Data), "monitor.example.com") {
			t.Errorf("from %s:\n%s", got.From, got.Data)
		}
	})
}

// A variable wins, and its server never gets the password in the file.
func TestVariablesWin(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		m, err := New(Options{Bus: b, SMTPURL: "smtp://own", From: "own@example.com", Page: "https://own"})
		if err != nil {
			t.Fatal(err)
		}
		m.takeCatalog(events.Cluster{SMTPURL: "smtp://me@shared", Password: "smtp", MailFrom: "shared@example.com", URL: "https://shared"})
		if r, o := m.mailRoute(), m.letterOptions(); r.client != m.routes.own || r.secret != "" || o.From != "own@example.com" || o.Page != "https://own" {
			t.Errorf("%+v with %+v", r, o)
		}
		if _, err := New(Options{Bus: b, PasswordFile: "/etc/hostname"}); err == nil || !strings.Contains(err.Error(), "smtp_password") {
			t.Errorf("a password without a server: %v", err)
		}
	})
}

func (m *Mailer) takeCatalog(c events.Cluster) { m.catalog.Store(&events.Catalog{Cluster: &c}) }

// A node that has no configuration yet doesn't know its server, so it doesn't try the default one.
func TestNoMailBeforeTheConfiguration(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		in := (&smtptest.Inbox{}).Serve(t)
		m, _ := idle(t, faketime.Member(t).Bus(0), in.Addr)
		_, f := m.sendMail(t.Context(), m.awaitSettings(t.Context()), []letter.Item{{}}, m.letterOptions(), hold{})
		if f == nil || f.Fault != outbox.Temporary || in.Conns() > 0 {
			t.Errorf("%d connections: %v", in.Conns(), f)
		}
	})
}

// The reader of cluster.yaml accepts no server that the mailer refuses.
func FuzzServerInClusterFile(f *testing.F) {
	for _, s := range []string{"smtp://mail", "smtps://a:b%40@mail:465?verify=no", "smtp://a:b@localhost?tls=off", "smtp://a:b@mail?tls=off", "smtp://:b@mail", "smtp://@mail"} {
		f.Add(s)
		f.Add(s + "\nsmtp_oauth: {token_url: https://a.test/token, client_id: a, client_secret: b}")
	}
	f.Add("smtp://a@mail\nsmtp_oauth:\n  token_url: http://localhost/token\n  client_id: a\n  client_secret: b\n  scope: c")
	f.Fuzz(func(t *testing.T, address string) {
		s, _ := confdir.ReadCluster(fstest.MapFS{confdir.ClusterFile: {Data: []byte("smtp_url: " + address), Mode: 0o600}})
		if s.Cluster == nil || s.Cluster.SMTPURL == "" || len(s.Cluster.Secrets) > 0 {
			return
		}
		server := named.MailServerAsWritten(s.Cluster)
		server.Secret = s.Values[events.ClusterSecret]
		if err := CheckServer(server); err != nil {
			t.Errorf("%q: %v", address, err)
		}
	})
}

func TestUnusableServerIsNamedByATestMail(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		m, _ := idle(t, faketime.Member(t).Bus(0), "")
		m.takeCatalog(events.Cluster{SMTPURL: "gopher://127.0.0.1"})
		f, remedy := m.sendTestMail(t.Context(), letter.Letter{})
		if f == nil || f.Fault != outbox.BadSettings || !strings.Contains(remedy, confdir.ClusterFile) {
			t.Errorf("the failure is %+v, and the remedy %q", f, remedy)
		}
	})
}
