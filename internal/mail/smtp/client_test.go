package smtp

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

var hello = Message{From: "<dmonitor@example.com>", To: "<ops@example.com>", Data: []byte("Subject: x\r\n\r\n.dots\r\n")}

func TestSendPlain(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	answer, f := clientTo(t, "smtp://localhost", in.Addr).Send(t.Context(), hello)
	if f != nil {
		t.Fatal(f)
	}
	got := in.Wait(t, 1)[0]
	if got.From != "dmonitor@example.com" || got.To[0] != "ops@example.com" || string(got.Data) != string(hello.Data) || got.TLS {
		t.Errorf("got %+v", got)
	}
	if got.Helo != "mailer-1.example.com" {
		t.Errorf("said EHLO %s", got.Helo)
	}
	if !strings.HasPrefix(answer, "250 ") {
		t.Errorf("answer %q", answer)
	}
}

// TestTLS: which connections are encrypted, and which certificates are accepted.
func TestTLS(t *testing.T) {
	t.Parallel()
	good, roots := smtptest.Identity(t, "mail.example.com")
	other, _ := smtptest.Identity(t, "mail.example.com")
	wrongName, wrongRoots := smtptest.Identity(t, "other.example.com")
	for _, c := range []struct {
		name string
		url  string
		in   *smtptest.Inbox
		want string // in the failure; empty: sent
		tls  bool
	}{
		{"STARTTLS is used if offered", "smtp://mail.example.com", &smtptest.Inbox{Cert: good}, "", true},
		{"and not if not", "smtp://mail.example.com", &smtptest.Inbox{}, "", false},
		{"unless it is required", "smtp://mail.example.com?tls=required", &smtptest.Inbox{}, "TLS: the server offers no STARTTLS", false},
		{"off is off", "smtp://mail.example.com?tls=off", &smtptest.Inbox{Cert: good}, "", false},
		{"smtps", "smtps://mail.example.com", &smtptest.Inbox{Cert: good, Implicit: true}, "", true},
		{"a relay's own certificate", "smtp://mail.example.com", &smtptest.Inbox{Cert: other}, "", true},
		{"also for another name", "smtp://mail.example.com?tls=offered", &smtptest.Inbox{Cert: wrongName}, "", true},
		{"not with a login", "smtp://ops:x@mail.example.com", &smtptest.Inbox{Cert: other}, "TLS: tls: failed to verify certificate", false},
		{"not if TLS is required", "smtp://mail.example.com?tls=required", &smtptest.Inbox{Cert: other}, "TLS: tls: failed to verify certificate", false},
		{"not with verify=yes", "smtp://mail.example.com?verify=yes", &smtptest.Inbox{Cert: other}, "TLS: tls: failed to verify certificate", false},
		{"a stranger's certificate, smtps", "smtps://mail.example.com", &smtptest.Inbox{Cert: other, Implicit: true}, "TLS: tls: failed to verify certificate", false},
		{"another name", "smtps://mail.example.com", &smtptest.Inbox{Cert: wrongName, Implicit: true}, "TLS: tls: failed to verify certificate", false},
		{"any certificate, with verify=no", "smtp://mail.example.com?tls=required&verify=no", &smtptest.Inbox{Cert: other}, "", true},
		{"any certificate on this host", "smtp://localhost?tls=required", &smtptest.Inbox{Cert: other}, "", true},
		{"smtps to a plain server", "smtps://mail.example.com", &smtptest.Inbox{}, "TLS: tls: first record does not look like a TLS handshake", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			in := c.in.Serve(t)
			tr := clientTo(t, c.url, in.Addr)
			tr.roots = roots
			if c.in.Cert == wrongName {
				tr.roots = wrongRoots
			}
			_, f := tr.Send(t.Context(), hello)
			if c.want == "" {
				if f != nil {
					t.Fatal(f)
				}
				if got := in.Wait(t, 1)[0]; got.TLS != c.tls {
					t.Errorf("encrypted: %v, want %v", got.TLS, c.tls)
				}
				return
			}
			if f == nil || !strings.Contains(f.Error(), c.want) {
				t.Fatalf("got %v, want %q", f, c.want)
			}
			if f.Fault() != Settings {
				t.Errorf("fault %v", f.Fault())
			}
			if n := len(in.All()); n != 0 {
				t.Errorf("%d mails came nevertheless", n)
			}
		})
	}
}

// TestOldTLS: a mail server that supports only the key exchange by RSA gets its mail.
func TestOldTLS(t *testing.T) {
	t.Parallel()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	cert := smtptest.IdentityOf(t, "mail.example.com", key)
	config := &tls.Config{Certificates: []tls.Certificate{*cert}, MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{tls.TLS_RSA_WITH_AES_256_GCM_SHA384}}
	in := (&smtptest.Inbox{Cert: cert, TLS: config}).Serve(t)
	if _, f := clientTo(t, "smtp://localhost?tls=required", in.Addr).Send(t.Context(), hello); f != nil {
		t.Fatal(f)
	}

	// TLS 1.0 is good enough only where no TLS would be, too.
	config = &tls.Config{Certificates: []tls.Certificate{*cert}, MinVersion: tls.VersionTLS10, MaxVersion: tls.VersionTLS10}
	in = (&smtptest.Inbox{Cert: cert, TLS: config}).Serve(t)
	for url, isSent := range map[string]bool{"smtp://localhost": true, "smtp://localhost?tls=required": false} {
		if _, f := clientTo(t, url, in.Addr).Send(t.Context(), hello); (f == nil) != isSent {
			t.Errorf("%s with TLS 1.0: %v", url, f)
		}
	}
}

// TestLogin: the password is sent over TLS or to this host only.
func TestLogin(t *testing.T) {
	t.Parallel()
	cert, roots := smtptest.Identity(t, "mail.example.com")
	with := func(in *smtptest.Inbox) *smtptest.Inbox { in.User, in.Password = "ops", "s3cret"; return in }
	for _, c := range []struct {
		name, url string
		in        *smtptest.Inbox
		want      string
		auths     int
	}{
		{"over STARTTLS", "smtp://ops:s3cret@mail.example.com", with(&smtptest.Inbox{Cert: cert}), "", 1},
		{"over smtps", "smtps://ops:s3cret@mail.example.com", with(&smtptest.Inbox{Cert: cert, Implicit: true}), "", 1},
		{"on this host in the clear", "smtp://ops:s3cret@localhost", with(&smtptest.Inbox{}), "", 1},
		{"never in the clear elsewhere", "smtp://ops:s3cret@mail.example.com", with(&smtptest.Inbox{}), "AUTH: the server offers no STARTTLS", 0},
		{"a wrong password", "smtp://ops:wr0ng@mail.example.com", with(&smtptest.Inbox{Cert: cert}), "AUTH: 535", 1},
		{"no login wanted", "smtp://ops:s3cret@localhost", &smtptest.Inbox{}, "AUTH: the server offers none of", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			in := c.in.Serve(t)
			tr := clientTo(t, c.url, in.Addr)
			tr.roots = roots
			_, f := tr.Send(t.Context(), hello)
			if (f == nil) != (c.want == "") || f != nil && !strings.Contains(f.Error(), c.want) {
				t.Fatalf("got %v, want %q", f, c.want)
			}
			if f != nil && f.Fault() != Settings {
				t.Errorf("fault %v", f.Fault())
			}
			if f != nil && (strings.Contains(f.Error(), "s3cret") || strings.Contains(f.Error(), "wr0ng")) {
				t.Errorf("the failure contains the password: %v", f)
			}
			if n := in.Auths(); n != c.auths {
				t.Errorf("%d logins, want %d", n, c.auths)
			}
		})
	}
}

// TestPasswordIsHidden: if a server repeats the password, the error still doesn't contain it.
func TestPasswordIsHidden(t *testing.T) {
	t.Parallel()
	var mechanism atomic.Value
	addr := smtptest.Script(t, func(say func(string), hear func() string, _ net.Conn) {
		say("220 hi")
		hear()
		say("250-hi")
		say("250 AUTH " + mechanism.Load().(string))
		line := hear()
		for range 2 {
			if strings.HasPrefix(line, "AUTH LOGIN") || mechanism.Load() == "LOGIN" {
				say("334 " + b64("?"))
				line += " " + hear()
			}
		}
		say("535 5.7.8 I don't like " + line + " that is s3cret")
		hear()
	})
	for _, m := range []string{"PLAIN", "LOGIN"} {
		mechanism.Store(m)
		_, f := clientTo(t, "smtp://ops:s3cret@localhost", addr).Send(t.Context(), hello)
		if f == nil || f.Code != 535 || !strings.Contains(f.Error(), "[hidden]") {
			t.Fatalf("%s: got %v", m, f)
		}
		for _, secret := range []string{"s3cret", b64("s3cret"), b64("\x00ops\x00s3cret")} {
			if strings.Contains(f.Error(), secret) {
				t.Errorf("%s: the failure contains the password: %v", m, f)
			}
		}
	}
}

// TestMisbehaviour: what a misbehaving server means for the notice.
func TestMisbehaviour(t *testing.T) {
	t.Parallel()
	upTo := func(say func(string), hear func() string, last string) {
		say("220 hi")
		for {
			switch line := hear(); {
			case line == "", strings.HasPrefix(line, last):
				return
			case line == "DATA":
				say("354 go")
			case strings.Contains(line, ":") || strings.HasPrefix(line, "EHLO"):
				say("250 fine")
			}
		}
	}
	for _, c := range []struct {
		name  string
		play  func(say func(string), hear func() string, conn net.Conn)
		want  string
		fault Fault
	}{
		{"greets with 554", func(say func(string), _ func() string, _ net.Conn) { say("554 5.7.1 go away") }, "greeting: 554 5.7.1 go away", Settings},
		{"greets with 421", func(say func(string), _ func() string, _ net.Conn) { say("421 busy") }, "greeting: 421 busy", Temporary},
		{"closes at once", func(func(string), func() string, net.Conn) {}, "greeting: EOF", Temporary},
		{"talks rubbish", func(say func(string), _ func() string, _ net.Conn) { say("rubbish") }, "greeting: ", Temporary},
		{"never stops talking", func(say func(string), hear func() string, conn net.Conn) {
			junk := []byte(strings.Repeat("220-and another thing\r\n", 1000))
			for {
				if _, err := conn.Write(junk); err != nil {
					return
				}
			}
		}, "greeting: the mail server said more than", Temporary},
		{"drops the connection at RCPT TO", func(say func(string), hear func() string, _ net.Conn) { upTo(say, hear, "RCPT") }, "RCPT TO: EOF", Temporary},
		{"drops it after the mail's content", func(say func(string), hear func() string, _ net.Conn) { upTo(say, hear, ".") }, "end of DATA: EOF", Temporary},
		{"answers 451 to the content", func(say func(string), hear func() string, _ net.Conn) {
			upTo(say, hear, ".")
			say("451 4.3.0 disk")
			hear()
		}, "end of DATA: 451 4.3.0 disk", Temporary},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			_, f := clientTo(t, "smtp://localhost", smtptest.Script(t, c.play)).Send(t.Context(), Message{From: "<a@b.c>", To: "<d@e.f>", Data: []byte("x\r\n")})
			if f == nil || !strings.HasPrefix(f.Error(), c.want) || f.Fault() != c.fault {
				t.Errorf("got %v, want %q and %v", f, c.want, c.fault)
			}
		})
	}
}

// TestSentEvenIfDroppedAfterwards: after a 250 the mail counts as sent, whatever happens to the connection then.
func TestSentEvenIfDroppedAfterwards(t *testing.T) {
	t.Parallel()
	addr := smtptest.Script(t, func(say func(string), hear func() string, conn net.Conn) {
		say("220 hi")
		for {
			switch line := hear(); {
			case line == "DATA":
				say("354 go")
			case line == ".":
				say("250 queued as 42")
				return
			case strings.Contains(line, ":") || strings.HasPrefix(line, "EHLO"):
				say("250 fine")
			}
		}
	})
	tr := clientTo(t, "smtp://localhost", addr)
	for range 3 { // The idle connection is dead each time.
		answer, f := tr.Send(t.Context(), Message{From: "<a@b.c>", To: "<d@e.f>", Data: []byte("x\r\n")})
		if f != nil || answer != "250 queued as 42" {
			t.Fatalf("got %q, %v", answer, f)
		}
	}
}

// TestStalls: every step has a time limit.
func TestStalls(t *testing.T) {
	t.Parallel()
	addr := smtptest.Script(t, func(_ func(string), hear func() string, _ net.Conn) { hear() })
	tr := clientTo(t, "smtp://localhost", addr)
	tr.limits.Step = 10 * time.Millisecond
	_, f := tr.Send(t.Context(), hello)
	if f == nil || f.Step != Greeting || !strings.Contains(f.Text, "timeout") || f.Fault() != Temporary {
		t.Errorf("got %v", f)
	}
}

// TestStopWhileStalled: the end of the context ends a step that hangs.
func TestStopWhileStalled(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	addr := smtptest.Script(t, func(say func(string), hear func() string, _ net.Conn) {
		say("220 hi")
		hear()
		cancel()
		hear()
	})
	if _, f := clientTo(t, "smtp://localhost", addr).Send(ctx, hello); f == nil || f.Step != Hello {
		t.Errorf("got %v", f)
	}
}

func TestNobodyListens(t *testing.T) {
	t.Parallel()
	addr := testkit.FreeAddr(t)
	if _, f := clientTo(t, "smtp://localhost", addr).Send(t.Context(), hello); f == nil || f.Step != Connect || f.Fault() != Temporary {
		t.Errorf("got %v", f)
	}
}

// TestConnectionIsKept: mails in a row share a connection. It ends when it is idle for too long, or has carried maxMails.
func TestConnectionIsKept(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	tr := clientTo(t, "smtp://localhost", in.Addr)
	send := func(n int) {
		t.Helper()
		for range n {
			if _, f := tr.Send(t.Context(), hello); f != nil {
				t.Fatal(f)
			}
		}
	}
	send(maxMails)
	if n := in.Conns(); n != 1 {
		t.Errorf("%d mails took %d connections", maxMails, n)
	}
	send(1)
	if n := in.Conns(); n != 2 {
		t.Errorf("%d connections after one mail more", n)
	}
	tr.limits.Idle = time.Nanosecond
	send(1)
	for deadline := time.Now().Add(testrun.Patience()); ; time.Sleep(time.Millisecond) {
		tr.pool.mu.Lock()
		n := len(tr.pool.all)
		tr.pool.mu.Unlock()
		if n == 0 {
			break
		}
		if time.Now().After(deadline) {
			t.Fatal("an idle connection is never closed")
		}
	}
	send(1)
	if n := in.Conns(); n != 3 {
		t.Errorf("%d connections after an idle one ended", n)
	}
}

// TestRejection: how the server's reply about one recipient is classified.
func TestRejection(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{OnRcpt: func(to string) error {
		if to == "gone@example.com" {
			return smtptest.Says(550, "no such user")
		}
		return nil
	}}).Serve(t)
	tr := clientTo(t, "smtp://localhost", in.Addr)
	gone := hello
	gone.To = "<gone@example.com>"
	for range 2 {
		if _, f := tr.Send(t.Context(), gone); f == nil || f.Error() != "RCPT TO: 550 no such user" || f.Fault() != Recipient {
			t.Fatalf("got %v", f)
		}
		if _, f := tr.Send(t.Context(), hello); f != nil {
			t.Fatalf("the next mail: %v", f)
		}
	}
}

// TestLeave: a server that refuses something gets a QUIT, on a new connection as on a reused one. One that hangs up causes no
// delay.
func TestLeave(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, url, no, want string // want is the last line that the server receives
		to                  string
	}{
		{"no such recipient", "smtp://localhost", "RCPT", "QUIT", "<gone@example.com>"},
		{"no such sender", "smtp://localhost", "MAIL", "QUIT", "<gone@example.com>"},
		{"not the content", "smtp://localhost", ".", "QUIT", "<gone@example.com>"},
		{"no STARTTLS", "smtp://localhost?tls=required", "", "QUIT", "<gone@example.com>"},
		{"no way to log in", "smtp://ops:s3cret@localhost", "", "QUIT", "<gone@example.com>"},
		{"no SMTPUTF8", "smtp://localhost", "", "QUIT", "<jürgen@example.com>"},
		{"shutting down", "smtp://localhost", "421", "", "<gone@example.com>"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			last := make(chan string, 10)
			addr := smtptest.Script(t, func(say func(string), hear func() string, _ net.Conn) {
				say("220 hi")
				for {
					switch line := hear(); {
					case c.no == "421" && strings.HasPrefix(line, "RCPT"):
						say("421 4.3.2 shutting down")
						last <- hear()
						return
					case c.no != "" && strings.HasPrefix(line, c.no):
						say("550 no")
						last <- hear()
						return
					case line == "QUIT", line == "":
						last <- line
						return
					case line == "DATA":
						say("354 go")
					case strings.Contains(line, ":") || strings.HasPrefix(line, "EHLO"):
						say("250 fine")
					}
				}
			})
			tr := clientTo(t, c.url, addr)
			tr.limits.Idle = testrun.Patience()
			m := hello
			m.To, m.Data = c.to, []byte("x\r\n")
			if _, f := tr.Send(t.Context(), m); f == nil {
				t.Fatal("it was sent")
			}
			if got := <-last; got != c.want {
				t.Errorf("the last line that the server received is %q, want %q", got, c.want)
			}
		})
	}
}

// TestAddressesBeyondASCII: a server that doesn't support such an address is not tried again.
func TestAddressesBeyondASCII(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	m := hello
	m.To = "<jürgen@example.com>"
	if _, f := clientTo(t, "smtp://localhost", in.Addr).Send(t.Context(), m); f == nil || f.Fault() != Recipient {
		t.Errorf("got %v", f)
	}
	in.Srv.EnableSMTPUTF8 = true
	if _, f := clientTo(t, "smtp://localhost", in.Addr).Send(t.Context(), m); f != nil {
		t.Errorf("with SMTPUTF8: %v", f)
	}
}

func TestHeloName(t *testing.T) {
	v4, v6 := &net.TCPAddr{IP: net.IPv4(192, 0, 2, 7)}, &net.TCPAddr{IP: net.ParseIP("2001:db8::7")}
	for _, c := range []struct {
		host string
		addr net.Addr
		want string
	}{
		{"mon1.example.com", v4, "mon1.example.com"},
		{"mon1", v4, "[192.0.2.7]"},
		{"mon1", v6, "[IPv6:2001:db8::7]"},
		{"bad name.example.com", v4, "[192.0.2.7]"},
		{"a.b\r\nMAIL", v4, "[192.0.2.7]"},
		{"mon1", &net.UnixAddr{}, "localhost"},
	} {
		if got := heloName(c.host, c.addr); got != c.want {
			t.Errorf("%q at %v: %s, want %s", c.host, c.addr, got, c.want)
		}
	}
}

// TestPasswordFileGone: if the password file is missing for a while, no notification is lost.
func TestPasswordFileGone(t *testing.T) {
	t.Parallel()
	tr := clientTo(t, "smtp://localhost", "127.0.0.1:1")
	tr.server.user, tr.server.passwordFile = "ops", "/nonexistent/password"
	_, f := tr.Send(t.Context(), hello)
	if f == nil || f.Fault() != Settings || !strings.Contains(f.Error(), "DMONITOR_SMTP_PASSWORD_FILE") {
		t.Errorf("got %v", f)
	}
}
