package smtp

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"time"
)

// maxRead limits what a mail server may send in one connection, in bytes.
const maxRead = 1 << 20

// session is one SMTP connection after its login.
type session struct {
	conn   net.Conn
	smtp   *conversation
	step   time.Duration // how long the server may take over one reply
	end    time.Duration // how long it may take over a mail's content
	hide   func(string) string
	mails  int
	reused bool        // it has been idle since it was opened: the server may have closed it
	since  time.Time   // when it was taken for a mail; zero while it is idle
	timer  *time.Timer // ends an idle connection

	private bool // nobody else can read it, so a password or a token may be sent
	byToken bool // it logs in with OAuth
}

// open connects, encrypts and logs in.
func (c *Client) open(ctx context.Context, progress func()) (*session, *Failure) {
	if c.tokens != nil {
		return c.openWithToken(ctx, progress)
	}
	password, err := c.server.secret()
	if err != nil {
		return nil, &Failure{Step: Login, self: Settings, Text: err.Error()}
	}
	if f := c.logins.refused(password, time.Now()); f != nil {
		return nil, f
	}
	return c.connect(ctx, progress, hider(c.server.user, password), func(s *session) *Failure { return s.login(c, password) })
}

// connect is open for one password or token. Hide removes that from the server's replies.
func (c *Client) connect(ctx context.Context, progress func(), hide func(string) string, login func(*session) *Failure) (*session, *Failure) {
	s := &session{step: c.health.replyTimeout(c.limits.Step, time.Now()), end: c.limits.End, hide: hide, byToken: c.server.byToken}
	dialCtx, cancel := context.WithTimeout(ctx, c.limits.Connect)
	defer cancel()
	raw, err := c.dial(dialCtx, "tcp", c.server.addr())
	if err != nil {
		return nil, s.fail(Connect, err)
	}
	s.conn = &bounded{Conn: raw, left: maxRead}
	stop := context.AfterFunc(ctx, func() { raw.Close() })
	defer stop()
	f := s.start(c, raw, progress)
	if f == nil && c.server.user != "" {
		encrypted := s.smtp.conn != s.conn
		s.private = encrypted || c.local(raw)
		f = login(s)
	}
	if f != nil {
		s.closeAfter(f)
		return nil, f
	}
	return s, nil
}

// start goes through the conversation up to the login.
func (s *session) start(c *Client, raw net.Conn, progress func()) *Failure {
	config := c.tlsConfig(raw)
	s.smtp = newConversation(s.conn)
	s.smtp.onReply = progress
	s.setDeadline(s.step)
	if c.server.implicit {
		if err := s.encrypt(config); err != nil {
			return s.fail(StartTLS, err)
		}
	}
	if _, _, err := s.smtp.reply(2); err != nil {
		return s.fail(Greeting, err)
	}
	name := heloName(c.hostname, raw.LocalAddr())
	s.setDeadline(s.step)
	asked := time.Now()
	if err := s.smtp.hello(name); err != nil {
		return s.fail(Hello, err)
	}
	c.roundTrip.Store(int64(time.Since(asked)))
	if c.server.implicit || c.server.tls == tlsOff {
		return nil
	}
	must := c.server.tls == tlsRequired
	if !s.smtp.has("STARTTLS") {
		if must {
			return &Failure{Step: StartTLS, self: Settings, Text: "the server offers no STARTTLS, and tls=required"}
		}
		return nil
	}
	s.setDeadline(s.step)
	if _, _, err := s.smtp.command(2, "STARTTLS"); err != nil {
		if isReply(err) && !must && c.server.user == "" {
			return nil // The offer was wrong. Without a password, a notification in the clear is better than none.
		}
		return s.fail(StartTLS, err)
	}
	if err := s.encrypt(config); err != nil {
		return s.fail(StartTLS, err)
	}
	if err := s.smtp.hello(name); err != nil {
		return s.fail(Hello, err)
	}
	return nil
}

// encrypt does the TLS handshake. If that fails, the connection can't be used any more.
func (s *session) encrypt(config *tls.Config) error {
	s.setDeadline(s.step)
	if err := s.smtp.encrypt(config); err != nil {
		s.smtp = nil
		return err
	}
	s.setDeadline(s.step)
	return nil
}

// deliver sends one mail, and returns the text of the server's 250.
func (s *session) deliver(ctx context.Context, m Message) (string, *Failure) {
	stop := context.AfterFunc(ctx, func() { s.conn.Close() })
	defer stop()
	s.mails++
	talk := s.smtp // A failure may end it.
	talk.onReply = m.Progress
	defer func() { talk.onReply = nil }()
	from := "MAIL FROM:" + m.From
	if s.smtp.has("8BITMIME") {
		from += " BODY=8BITMIME"
	}
	if !isASCII(m.From + m.To) { // A mail that doesn't need the extension must not be bounced by a later server without it.
		if !s.smtp.has("SMTPUTF8") {
			return "", &Failure{Step: RcptTo, self: Recipient, Text: "the address is not ASCII, and the server doesn't accept such addresses (it has no SMTPUTF8)"}
		}
		from += " SMTPUTF8"
	}
	if f := s.envelope(from, "RCPT TO:"+m.To); f != nil {
		return "", f
	}
	s.setDeadline(s.end)
	end, err := s.smtp.content(m.Data)
	if err != nil {
		return "", s.fail(EndOfData, err)
	}
	if m.Still != nil && !m.Still() { // Without the end of the content the server doesn't take it.
		return "", &Failure{Step: EndOfData, self: Temporary, aborted: true, Text: "cancelled, because another mailer sends this notification now"}
	}
	code, text, err := end()
	if err != nil {
		return "", s.fail(EndOfData, err)
	}
	return Brief(s.hide(fmt.Sprintf("%d %s", code, text)), MaxAnswer), nil
}

// envelope sends the sender, the recipient and DATA, so that the server waits for the content. With PIPELINING that takes one
// round trip instead of three.
func (s *session) envelope(from, to string) *Failure {
	lines := []string{from, to, "DATA"}
	together := s.smtp.has("PIPELINING")
	if together {
		s.setDeadline(s.step)
		if err := s.smtp.send(lines...); err != nil {
			return s.fail(MailFrom, err)
		}
	}
	for i, x := range []struct {
		step  Step
		class int
	}{{MailFrom, 2}, {RcptTo, 2}, {Data, 3}} {
		s.setDeadline(s.step)
		var err error
		if !together {
			err = s.smtp.send(lines[i])
		}
		if err == nil {
			_, _, err = s.smtp.reply(x.class)
		}
		if err != nil {
			if together && isReply(err) {
				s.skipReplies(len(lines) - 1 - i)
			}
			return s.fail(x.step, err)
		}
	}
	return nil
}

// skipReplies reads the replies to commands that were sent together with a refused one. A server that accepts DATA all the same
// would take QUIT for content, so it gets none.
func (s *session) skipReplies(n int) {
	s.setDeadline(min(s.step, closeTimeout))
	for range n {
		if _, _, err := s.smtp.reply(3); err == nil {
			s.smtp = nil
			return
		} else if !isReply(err) {
			return
		}
	}
}

// setDeadline sets how long the next step may take. An error shows in the step itself.
func (s *session) setDeadline(d time.Duration) { _ = s.conn.SetDeadline(time.Now().Add(d)) }

func (s *session) fail(at Step, err error) *Failure {
	f := newFailure(at, err, s.hide)
	f.byToken = s.byToken
	return f
}

// quit sends QUIT, waits for the reply for a moment, and closes the connection.
func (s *session) quit() {
	s.setDeadline(min(s.step, closeTimeout))
	_, _, _ = s.smtp.command(2, "QUIT")
	s.conn.Close()
}

// closeAfter ends the connection after a failure. It sends QUIT if the server is still there: servers suspect clients that just
// hang up after a refusal of guessing addresses.
func (s *session) closeAfter(f *Failure) {
	if gone := f.Code == 0 && f.self == Temporary || f.Code == 421; gone || s.smtp == nil {
		s.conn.Close()
		return
	}
	s.quit()
}

// bounded is a connection from which only a limited number of bytes can be read.
type bounded struct {
	net.Conn
	left int
}

func (b *bounded) Read(p []byte) (int, error) {
	if b.left <= 0 {
		return 0, fmt.Errorf("the mail server said more than %d bytes", maxRead)
	}
	n, err := b.Conn.Read(p[:min(len(p), b.left)])
	b.left -= n
	return n, err
}

// heloName returns the name with which the mailer introduces itself: the host's name if that is a full one, otherwise the
// address of its end of the connection (RFC 5321, section 4.1.4).
func heloName(hostname string, local net.Addr) string {
	if strings.Contains(strings.Trim(hostname, "."), ".") && !strings.ContainsFunc(hostname, func(r rune) bool {
		return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || r == '-' || r == '.')
	}) {
		return hostname
	}
	tcp, ok := local.(*net.TCPAddr)
	switch {
	case !ok:
		return "localhost"
	case tcp.IP.To4() != nil:
		return "[" + tcp.IP.String() + "]"
	default:
		return "[IPv6:" + tcp.IP.String() + "]"
	}
}

func isASCII(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r > '~' })
}
