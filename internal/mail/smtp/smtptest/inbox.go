// Package smtptest has mail servers for tests: a good one, and one that follows a script.
package smtptest

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"io"
	"math/big"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testcert"
)

// Received is one mail that an Inbox has accepted.
type Received struct {
	From string
	To   []string
	TLS  bool
	Helo string
	Data []byte
}

// Inbox is a mail server on loopback. Its hooks are set before it is used.
type Inbox struct {
	Addr     string
	User     string // required login, if not empty
	Password string
	Issuer   *Issuer          // nil, or whose tokens replace the password
	Cert     *tls.Certificate // for STARTTLS, or from the start
	TLS      *tls.Config      // nil: with Cert and all else as usual
	Implicit bool
	OnRcpt   func(to string) error
	OnData   func(nth int) error // after the content, counted from 1 over all mails, taken or not

	OnContent func(to string, data []byte) error // likewise
	DropAfter int                                // so many mails are accepted, but instead of a reply the connection is dropped

	mu    sync.Mutex
	mails []Received
	datas int
	conns int
	auths int
	wake  chan struct{}
	Srv   *smtp.Server
}

// Serve starts the inbox.
func (in *Inbox) Serve(t testing.TB) *Inbox {
	t.Helper()
	in.wake = make(chan struct{}, 1)
	l := memnet.Listen(t)
	in.Addr = l.Addr().String()
	in.Srv = smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.conns++
		s := &inboxSession{in: in, conn: c}
		if in.User == "" {
			return s, nil
		}
		return &loginSession{s}, nil
	}))
	in.Srv.Domain = "inbox.example.com"
	in.Srv.AllowInsecureAuth = true
	in.Srv.ErrorLog = silent{}
	if in.Cert != nil {
		in.Srv.TLSConfig = &tls.Config{Certificates: []tls.Certificate{*in.Cert}}
	}
	if in.TLS != nil {
		in.Srv.TLSConfig = in.TLS
	}
	if in.Implicit {
		l = tls.NewListener(l, in.Srv.TLSConfig)
	}
	done := make(chan struct{})
	go func() { defer close(done); _ = in.Srv.Serve(l) }()
	// Close knows of the listener only once Serve has begun.
	t.Cleanup(func() { in.Srv.Close(); l.Close(); <-done })
	return in
}

// Wait waits until n mails have arrived, and returns them.
func (in *Inbox) Wait(t testing.TB, n int) []Received {
	t.Helper()
	return in.Await(t, 0, n)
}

// Await is Wait for mails that the sender delays by design. The test's patience begins after that time.
func (in *Inbox) Await(t testing.TB, takes time.Duration, n int) []Received {
	t.Helper()
	deadline := time.After(takes + testrun.Patience())
	for {
		if got := in.All(); len(got) >= n {
			return got
		}
		select {
		case <-in.wake:
		case <-deadline:
			t.Fatalf("%d mails came, want %d", len(in.All()), n)
		}
	}
}

// All returns the mails that have arrived so far.
func (in *Inbox) All() []Received {
	in.mu.Lock()
	defer in.mu.Unlock()
	return append([]Received(nil), in.mails...)
}

// Conns returns the number of connections.
func (in *Inbox) Conns() int { return in.count(&in.conns) }

// Auths returns the number of logins, refused ones included.
func (in *Inbox) Auths() int { return in.count(&in.auths) }

// Datas returns the number of mails whose content has arrived, accepted or not.
func (in *Inbox) Datas() int { return in.count(&in.datas) }

func (in *Inbox) count(what *int) int {
	in.mu.Lock()
	defer in.mu.Unlock()
	return *what
}

// silent is a log that nobody reads.
type silent struct{}

func (silent) Printf(string, ...any) {}
func (silent) Println(...any)        {}

type inboxSession struct {
	in   *Inbox
	conn *smtp.Conn
	got  Received
}

func (s *inboxSession) Reset()        { s.got = Received{} }
func (s *inboxSession) Logout() error { return nil }

func (s *inboxSession) Mail(from string, _ *smtp.MailOptions) error {
	s.got.From = from
	return nil
}

func (s *inboxSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	if s.in.OnRcpt != nil {
		if err := s.in.OnRcpt(to); err != nil {
			return err
		}
	}
	s.got.To = append(s.got.To, to)
	return nil
}

func (s *inboxSession) Data(r io.Reader) error {
	data, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	s.in.mu.Lock()
	s.in.datas++
	n := s.in.datas
	s.in.mu.Unlock()
	if s.in.OnData != nil {
		if err := s.in.OnData(n); err != nil {
			return err
		}
	}
	if s.in.OnContent != nil {
		if err := s.in.OnContent(s.got.To[0], data); err != nil {
			return err
		}
	}
	if n <= s.in.DropAfter {
		defer s.conn.Close()
	}
	s.got.Data = data
	_, s.got.TLS = s.conn.TLSConnectionState()
	s.got.Helo = s.conn.Hostname()
	s.in.mu.Lock()
	s.in.mails = append(s.in.mails, s.got)
	s.in.mu.Unlock()
	select {
	case s.in.wake <- struct{}{}:
	default:
	}
	return nil
}

// loginSession is a session that requires a login.
type loginSession struct{ *inboxSession }

func (s *loginSession) AuthMechanisms() []string {
	if s.in.Issuer != nil {
		return []string{"XOAUTH2"}
	}
	return []string{sasl.Plain}
}

func (s *loginSession) Auth(string) (sasl.Server, error) {
	if s.in.Issuer != nil {
		return &tokenLogin{in: s.in}, nil
	}
	return sasl.NewPlainServer(func(_, user, password string) error {
		s.in.mu.Lock()
		defer s.in.mu.Unlock()
		s.in.auths++
		if user != s.in.User || password != s.in.Password {
			return &smtp.SMTPError{Code: 535, EnhancedCode: smtp.EnhancedCode{5, 7, 8}, Message: "no such login: " + user + " " + password}
		}
		return nil
	}), nil
}

// Says returns a server's reply.
func Says(code int, text string) error {
	return &smtp.SMTPError{Code: code, EnhancedCode: smtp.NoEnhancedCode, Message: text}
}

// Script is a mail server that follows a script, for behaviour that a correct one doesn't have. say sends a line, hear reads one.
func Script(t testing.TB, play func(say func(string), hear func() string, conn net.Conn)) (addr string) {
	t.Helper()
	l := memnet.Listen(t)
	var all sync.WaitGroup
	all.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			all.Go(func() {
				defer conn.Close()
				stop := context.AfterFunc(t.Context(), func() { conn.Close() })
				defer stop()
				var one [1]byte
				say := func(s string) { _, _ = io.WriteString(conn, s+"\r\n") }
				hear := func() string {
					var b strings.Builder
					for !strings.HasSuffix(b.String(), "\n") {
						if _, err := io.ReadFull(conn, one[:]); err != nil {
							return ""
						}
						b.WriteByte(one[0])
					}
					return strings.TrimRight(b.String(), "\r\n")
				}
				play(say, hear, conn)
			})
		}
	})
	t.Cleanup(func() { l.Close(); all.Wait() })
	return l.Addr().String()
}

// Identity makes a self-signed certificate for a name, and the pool that trusts it.
func Identity(t testing.TB, name string) (*tls.Certificate, *x509.CertPool) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	cert := IdentityOf(t, name, key)
	pool := x509.NewCertPool()
	pool.AddCert(cert.Leaf)
	return cert, pool
}

// IdentityOf makes a self-signed certificate for a name and a key.
func IdentityOf(t testing.TB, name string, key crypto.Signer) *tls.Certificate {
	t.Helper()
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, DNSNames: []string{name},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true,
	}
	return new(testcert.WithKey(template, key, nil).TLS())
}

// Parsed is a mail that was parsed.
type Parsed struct {
	Header     mail.Header
	Text, HTML string
	Pictures   []string // the Content-IDs of those that it embeds
}

// Get returns a decoded header.
func (p Parsed) Get(t testing.TB, name string) string {
	t.Helper()
	v, err := new(mime.WordDecoder).DecodeHeader(p.Header.Get(name))
	if err != nil {
		t.Errorf("header %s: %v", name, err)
	}
	return v
}

// Parse parses a mail, and fails the test if it isn't one text and one HTML alternative, perhaps with pictures.
func Parse(t testing.TB, data []byte) Parsed {
	t.Helper()
	m, err := mail.ReadMessage(bytes.NewReader(data))
	if err != nil {
		t.Fatalf("read the mail: %v\n%s", err, data)
	}
	p := Parsed{Header: m.Header}
	p.readParts(t, m.Header.Get("Content-Type"), m.Body)
	return p
}

func (p *Parsed) readParts(t testing.TB, contentType string, all io.Reader) {
	t.Helper()
	kind, params, err := mime.ParseMediaType(contentType)
	if err != nil || kind != "multipart/alternative" && kind != "multipart/related" {
		t.Fatalf("content type %q: %v", kind, err)
	}
	parts := multipart.NewReader(all, params["boundary"])
	for {
		part, err := parts.NextRawPart()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		if id := part.Header.Get("Content-ID"); id != "" {
			p.Pictures = append(p.Pictures, id)
			continue
		}
		if kind == "multipart/related" {
			p.readParts(t, part.Header.Get("Content-Type"), part)
			continue
		}
		body, err := io.ReadAll(quotedprintable.NewReader(part))
		if err != nil {
			t.Fatal(err)
		}
		text := strings.ReplaceAll(string(body), "\r\n", "\n")
		switch part.Header.Get("Content-Type") {
		case "text/plain; charset=UTF-8":
			p.Text = text
		case "text/html; charset=UTF-8":
			p.HTML = text
		default:
			t.Errorf("part of type %q", part.Header.Get("Content-Type"))
		}
	}
}
