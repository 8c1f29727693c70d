package smtp

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/textproto"
	"os"
	"strings"

	"github.com/dmonitor/dmonitor/internal/key"
)

// MaxAnswer limits what is stored of a mail server's reply, in bytes.
const MaxAnswer = 1000

// Step is how far the sending of a mail had come.
type Step string

// The steps, in their order.
const (
	Token     Step = "OAuth"
	Connect   Step = "connect"
	Greeting  Step = "greeting"
	Hello     Step = "EHLO"
	StartTLS  Step = "TLS"
	Login     Step = "AUTH"
	MailFrom  Step = "MAIL FROM"
	RcptTo    Step = "RCPT TO"
	Data      Step = "DATA"
	EndOfData Step = "end of DATA"
)

// Fault is what has to change before a mail can be sent.
type Fault int

// The faults.
const (
	Temporary Fault = iota // nothing: it may pass by itself
	Settings               // our settings or our sender, or what the mail server thinks of them
	Recipient              // the recipient: this server will never accept a mail for this address
	Content                // the mail's content
)

var faults = [...]string{"temporary", "settings", "recipient", "content"}

func (f Fault) String() string { return faults[f] }

// Failure is why a mail could not be sent. Its text holds no password and no token.
type Failure struct { //nolint:errname // It is a result, with its evidence.
	Step     Step
	Code     int    // the server's answer; 0: it gave none
	Text     string // the server's words, or what went wrong; one line
	self     Fault  // what is at fault, if Code is 0
	aborted  bool   // by us
	timedOut bool   // no reply came in time
	tryNext  bool   // another connection may succeed at once: there is one more way to log in
	byToken  bool   // the login was with OAuth
	advice   string // see Advice
}

// NewFailure returns a failure without a reply of the server.
func NewFailure(at Step, fault Fault, text string) *Failure {
	return &Failure{Step: at, self: fault, Text: Brief(text, MaxAnswer)}
}

// Error returns the step and what happened there.
func (f *Failure) Error() string {
	if f.Code != 0 {
		return fmt.Sprintf("%s: %d %s", f.Step, f.Code, f.Text)
	}
	return fmt.Sprintf("%s: %s", f.Step, f.Text)
}

// newFailure makes a failure from an error of the SMTP client. A certificate that doesn't fit is a fault of the settings, and
// so is a server without TLS where TLS is needed.
func newFailure(at Step, err error, hide func(string) string) *Failure {
	f := &Failure{Step: at}
	var answer *textproto.Error
	var cert *tls.CertificateVerificationError
	var record tls.RecordHeaderError
	var alert tls.AlertError
	switch {
	case errors.As(err, &answer):
		f.Code, f.Text = answer.Code, answer.Msg
	case errors.As(err, &cert), errors.As(err, &record), errors.As(err, &alert), isX509(err):
		f.self, f.Text = Settings, err.Error()
	default:
		f.Text, f.timedOut = err.Error(), errors.Is(err, os.ErrDeadlineExceeded)
	}
	f.Text = Brief(hide(f.Text), MaxAnswer)
	return f
}

func isX509(err error) bool {
	var (
		host    x509.HostnameError
		unknown x509.UnknownAuthorityError
		invalid x509.CertificateInvalidError
	)
	return errors.As(err, &host) || errors.As(err, &unknown) || errors.As(err, &invalid)
}

// endsConnection reports whether the server only wants another connection. The caller knows that this one worked before.
func (f *Failure) endsConnection() bool {
	return f.Step != EndOfData && (f.Code == 0 && f.self == Temporary || f.Code == 421) || f.Step == MailFrom && f.Code/100 == 4
}

// isBusy reports whether the server may only have too many connections. Servers report that in different ways: they don't
// answer, hang up, or refuse the greeting, the login or the sender.
func (f *Failure) isBusy() bool {
	switch f.Step {
	case Connect, Greeting:
		return f.Code != 0 || f.self == Temporary
	case Hello, StartTLS, Login, MailFrom:
		return f.Fault() == Temporary
	}
	return f.Code == 421 || f.Code == 432 // Microsoft counts a mailbox's connections only when it has the whole mail.
}

// hider returns a function that removes the password from a text, in all forms in which it is sent, and the tokens in the mail: a server may
// repeat what it got.
func hider(user, password string) func(string) string {
	if password == "" {
		return key.HideAnswers
	}
	r := strings.NewReplacer(
		b64("\x00"+user+"\x00"+password), "[hidden]",
		b64(password), "[hidden]",
		password, "[hidden]",
	)
	return func(s string) string { return key.HideAnswers(r.Replace(s)) }
}

// Brief makes a text from outside fit for a record or a log: one line of UTF-8, at most n bytes.
func Brief(s string, n int) string {
	s = strings.Join(strings.Fields(strings.ToValidUTF8(s, "\ufffd")), " ")
	if len(s) > n {
		s = strings.ToValidUTF8(s[:n-len("…")], "") + "…"
	}
	return s
}
