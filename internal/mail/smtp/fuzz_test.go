package smtp

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"net"
	"net/mail"
	"net/textproto"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
)

// FuzzFailure: whatever the mail server replies becomes one short line without the password. Only a 5xx at or after RCPT TO
// gives up a notice.
func FuzzFailure(f *testing.F) {
	steps := []Step{Connect, Greeting, Hello, StartTLS, Login, MailFrom, RcptTo, Data, EndOfData}
	f.Add(6, 550, "5.1.1 no such user")
	f.Add(6, 550, "relay not permitted")
	f.Add(4, 535, "s3cret is wrong\r\nAHVzZXIAczNjcmV0\x1b[2J")
	f.Add(0, 0, strings.Repeat("\xff", 5000))
	f.Fuzz(func(t *testing.T, at, code int, text string) {
		s := steps[uint(at)%uint(len(steps))]
		var err error = &textproto.Error{Code: code, Msg: text}
		if code == 0 {
			err = errors.New(text)
		}
		got := newFailure(s, err, hider("user", "s3cret"))
		if len(got.Text) > MaxAnswer || !utf8.ValidString(got.Text) || strings.ContainsAny(got.Text, "\r\n") {
			t.Errorf("%q became %q", text, got.Text)
		}
		if strings.Contains(got.Text, "s3cret") || strings.Contains(got.Text, b64("\x00user\x00s3cret")) {
			t.Errorf("the password is in %q", got.Text)
		}
		if (got.Fault() == Recipient || got.Fault() == Content) && (code < 500 || code > 599 || s != RcptTo && s != Data && s != EndOfData) {
			t.Errorf("%s, %d %q: given up", s, code, text)
		}
	})
}

// FuzzServerURL: whatever DMONITOR_SMTP_URL contains, no error and no description of the server repeats the password, and it is
// never sent unencrypted to another host.
func FuzzServerURL(f *testing.F) {
	for _, s := range []string{
		"smtp://localhost", "smtps://ops:s3cretword@mail.example.com", "smtp://ops:s3cretword@mail.example.com:587?tls=required",
		"smtp://ops:s3cretword@mail.example.com?tls=off", "smtp://ops:s3cretword@[::1]:25?tls=off&verify=no", "smtp://:s3cretword@x", "smtp://%zz:s3cretword@x", "smtp://ops:(@localhost",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, raw string) {
		s, err := parseServer(raw, "")
		if err != nil {
			if strings.Contains(err.Error(), "s3cretword") {
				t.Errorf("the password is in %q", err)
			}
			return
		}
		other := s
		other.password += "2"
		if s.password != "" && s.String() != other.String() {
			t.Errorf("the password matters in %q", s.String())
		}
		if s.host == "" || s.port == "" {
			t.Errorf("%q: host %q, port %q", raw, s.host, s.port)
		}
		if s.password != "" && !s.implicit && s.tls == tlsOff && !s.loopback() {
			t.Errorf("%q sends the password in the clear", raw)
		}
	})
}

// FuzzDialogue: whatever a mail server replies, sending a mail ends. It counts as sent only after a 2xx to its content; any
// other result is described in one clean line.
func FuzzDialogue(f *testing.F) {
	const fine = "220 hello\r\n250-me\r\n250 PIPELINING\r\n250 ok\r\n250 ok\r\n354 go\r\n250 taken as 7\r\n"
	f.Add([]byte(fine))
	f.Add([]byte(strings.Replace(fine, "250 taken as 7", "451 later", 1)))
	f.Add([]byte(strings.Replace(fine, "PIPELINING", "STARTTLS", 1)))
	f.Add([]byte("220-" + strings.Repeat("x", 5000) + "\r\n"))
	f.Add([]byte("250 taken\r\n250 taken\r\n250 taken\r\n250 taken\r\n250 taken\r\n250 taken\r\n"))
	f.Add([]byte("220 \x1b[2J\r\n554 \xff\xfe\r\n"))
	f.Fuzz(func(t *testing.T, says []byte) {
		synctest.Test(t, func(t *testing.T) { // Its clock moves only while everything waits.
			tr, err := New(Options{URL: "smtp://mail.example.com?tls=off", Hostname: "mailer-1.example.com"})
			if err != nil {
				t.Fatal(err)
			}
			tr.limits = Limits{Connect: 5 * time.Second, Step: 5 * time.Second, End: 5 * time.Second, Idle: time.Millisecond}
			tr.dial = func(context.Context, string, string) (net.Conn, error) {
				ours, theirs := net.Pipe()
				go func() { // It reads everything, sends its text whatever it reads, and hangs up.
					defer theirs.Close()
					go func() { _, _ = bufio.NewReader(theirs).WriteTo(discard{}) }()
					_, _ = theirs.Write(says)
				}()
				return ours, nil
			}
			began := time.Now()
			answer, failed := tr.Send(t.Context(), hello)
			tr.Close()
			if d := time.Since(began); d > 4*time.Second {
				t.Errorf("it took %v", d)
			}
			if failed == nil && (!strings.HasPrefix(answer, "2") || !bytes.Contains(says, []byte(answer[:3]))) {
				t.Errorf("sent, by the answer %q to %q", answer, says)
			}
			text := answer
			if failed != nil {
				text = failed.Text
			}
			if len(text) > MaxAnswer || !utf8.ValidString(text) || strings.ContainsAny(text, "\r\n") {
				t.Errorf("%q became %q", says, text)
			}
		})
	})
}

type discard struct{}

func (discard) Write(p []byte) (int, error) { return len(p), nil }

// FuzzEncode: whatever a letter contains, the mail has exactly the intended headers, and every line ends as SMTP requires.
func FuzzEncode(f *testing.F) {
	f.Add("DOWN ssh on www.example.com (2 of 3 nodes)", "text\n.\n", "<p>html</p>", "www.example.com/ssh")
	f.Add("a\r\nBcc: eve@example.org", "\r\n.\r\nMAIL FROM:<x>", "", "x\r\n\r\nbody")
	f.Add("\xff\u202e", strings.Repeat("x", 2000), "\x00", "")
	f.Fuzz(func(t *testing.T, subject, text, html, extra string) {
		m, err := Encode(letter.Letter{
			From: "dmonitor@example.com", To: "ops@example.com", Subject: subject, Text: text, HTML: html, MessageID: "<a@dmonitor.invalid>",
			Date: time.Unix(1_800_000_000, 0), Extra: []letter.Header{{Name: "X-Dmonitor-Check", Value: extra}, {Name: "X-Dmonitor-Check", Value: "b/c"}},
		})
		if err != nil {
			return
		}
		got, err := mail.ReadMessage(bytes.NewReader(m.Data))
		if err != nil {
			t.Fatalf("not a mail: %v\n%q", err, m.Data)
		}
		for name := range got.Header {
			switch name {
			case "From", "To", "Subject", "Date", "Message-Id", "Mime-Version", "Content-Type", "Content-Transfer-Encoding", "X-Dmonitor-Check":
			default:
				t.Errorf("the mail has a header %s: %q", name, got.Header[name])
			}
		}
		if to := got.Header["To"]; len(to) != 1 || len(got.Header["Subject"]) > 1 || m.To != "<ops@example.com>" {
			t.Errorf("to %q, subject %q, envelope %s", to, got.Header["Subject"], m.To)
		}
		head, _, _ := bytes.Cut(m.Data, []byte("\r\n\r\n"))
		odd := func(r rune) bool { return unicode.IsControl(r) && r != '\t' }
		if bytes.ContainsFunc(bytes.ReplaceAll(head, []byte("\r\n"), nil), odd) {
			t.Errorf("control characters in the headers: %q", head)
		}
	})
}
