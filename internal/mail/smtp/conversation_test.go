package smtp

import (
	"net"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
)

// TestRepliesWithoutText: a reply may be a bare code, at every step, with or without a space after it, and any 2xx means yes.
func TestRepliesWithoutText(t *testing.T) {
	t.Parallel()
	for name, form := range map[string]func(code string) string{
		"bare":        func(code string) string { return code },
		"a space":     func(code string) string { return code + " " },
		"empty lines": func(code string) string { return code + "-\r\n" + code + "-\r\n" + code },
	} {
		for _, yes := range []string{"250", "251"} {
			t.Run(name+", "+yes, func(t *testing.T) {
				t.Parallel()
				mails := make(chan string, 1)
				addr := smtptest.Script(t, func(say func(string), hear func() string, _ net.Conn) {
					say(form("220"))
					for line := hear(); line != ""; line = hear() {
						switch line {
						case "DATA":
							say(form("354"))
							for line != "." {
								line = hear()
							}
							mails <- line
							say(form(yes))
						case "QUIT":
							say(form("221"))
							return
						default:
							say(form(yes))
						}
					}
				})
				answer, f := clientTo(t, "smtp://localhost", addr).Send(t.Context(), hello)
				if f != nil || answer != yes {
					t.Errorf("got %q, %v", answer, f)
				}
				<-mails
			})
		}
	}
}

// TestRefusalsWithoutText: a refusal may be a bare code, too.
func TestRefusalsWithoutText(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		at, code string
		want     string
		fault    Fault
	}{
		{"RCPT", "550", "RCPT TO: 550 ", Recipient},
		{"RCPT", "552", "RCPT TO: 552 ", Temporary},
		{"RCPT", "450", "RCPT TO: 450 ", Temporary},
		{"MAIL", "550", "MAIL FROM: 550 ", Settings},
		{".", "554", "end of DATA: 554 ", Content},
		{"DATA", "250", "DATA: 250 ", Temporary},
	} {
		t.Run(c.at+" "+c.code, func(t *testing.T) {
			t.Parallel()
			addr := smtptest.Script(t, func(say func(string), hear func() string, _ net.Conn) {
				say("220")
				for line := hear(); line != ""; line = hear() {
					switch {
					case line == "QUIT":
						say("221")
					case strings.HasPrefix(line, c.at):
						say(c.code)
					case line == "DATA":
						say("354")
					case strings.Contains(line, ":") && !strings.HasPrefix(line, "Subject") || strings.HasPrefix(line, "EHLO"):
						say("250")
					}
				}
			})
			_, f := clientTo(t, "smtp://localhost", addr).Send(t.Context(), Message{From: "<a@b.c>", To: "<d@e.f>", Data: []byte("x\r\n")})
			if f == nil || f.Error() != c.want || f.Fault() != c.fault {
				t.Errorf("got %v", f)
			}
		})
	}
}

// TestRefusedWhileWriting: if a server refuses a long mail and hangs up in the middle, the failure contains its reply.
func TestRefusedWhileWriting(t *testing.T) {
	t.Parallel()
	addr := smtptest.Script(t, func(say func(string), hear func() string, conn net.Conn) {
		say("220 hi")
		for line := hear(); line != ""; line = hear() {
			if line == "DATA" {
				say("354 go")
				hear()
				say("552 5.3.4 too big")
				_ = conn.(*net.TCPConn).CloseWrite()
				for hear() != "" {
				}
				return
			}
			say("250 ok")
		}
	})
	m := hello
	m.Data = []byte(strings.Repeat("a long line\r\n", 1000))
	if _, f := clientTo(t, "smtp://localhost", addr).Send(t.Context(), m); f == nil || f.Code != 552 || f.Fault() != Content {
		t.Errorf("got %v", f)
	}
}

// TestTLSNotAvailable: a server that offers STARTTLS and then refuses it gets the mail unencrypted, unless TLS is required or
// there is a password.
func TestTLSNotAvailable(t *testing.T) {
	t.Parallel()
	for url, want := range map[string]string{
		"smtp://localhost":                   "",
		"smtp://localhost?tls=required":      "TLS: 454 no TLS now",
		"smtp://ops:s3cret@localhost":        "TLS: 454 no TLS now",
		"smtp://localhost?tls=off&verify=no": "",
	} {
		addr := smtptest.Script(t, func(say func(string), hear func() string, _ net.Conn) {
			say("220 hi")
			for line := hear(); line != ""; line = hear() {
				switch line, _, _ := strings.Cut(line, " "); line {
				case "EHLO":
					say("250-hi")
					say("250 STARTTLS")
				case "STARTTLS":
					say("454 no TLS now")
				case "DATA":
					say("354 go")
					for hear() != "." {
					}
					say("250 taken")
				default:
					say("250 ok")
				}
			}
		})
		_, f := clientTo(t, url, addr).Send(t.Context(), hello)
		if (f == nil) != (want == "") || f != nil && f.Error() != want {
			t.Errorf("%s: %v, want %q", url, f, want)
		}
	}
}
