package smtp

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/token"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxMails is how many mails go through one connection; many servers end one after a hundred.
const maxMails = 50

// Limits bound each part of the conversation with a mail server. For replies they are those of RFC 5321 (section 4.5.3.2): a
// server that looks up names or asks other servers first may need minutes, and a client that gives up after the text may send a
// mail twice.
type Limits struct {
	Connect time.Duration // for the TCP connection
	Step    time.Duration // for the reply to one command
	End     time.Duration // for the content and the reply to it
	Idle    time.Duration // how long a connection stays open for the next mail
	Busy    time.Duration // how long Send waits for a server that accepts no connection now
	Probe   time.Duration // how often Watch tries the server while no mail is sent; 0: never
}

// DefaultLimits are the limits of a client that gets none.
var DefaultLimits = Limits{Connect: 30 * time.Second, Step: 5 * time.Minute, End: 10 * time.Minute, Idle: 5 * time.Second, Busy: 15 * time.Second, Probe: 5 * time.Minute}

// A server may hang while that of another mailer works. So the first mails wait for each reply for firstStep at most. Once the
// server was slower than that, it may take as long as Limits.Step for each, until it was fast for patientFor.
const (
	firstStep  = 45 * time.Second
	patientFor = time.Hour
)

// Options set up a client.
type Options struct {
	URL          string // the mail server, as DMONITOR_SMTP_URL describes it
	PasswordFile string // holds the password, if the URL doesn't: its first line; it is read again for each connection
	Password     string // the password, if neither the URL nor a file has it
	SecretUser   bool   // the user's name is from a secret, so nothing shows it
	Hostname     string // this host's name, for EHLO

	OAuth *token.Client // nil, or how to get tokens, which replace the password

	Limits   Limits                                                            // zero: DefaultLimits
	Dial     func(ctx context.Context, network, addr string) (net.Conn, error) // nil: net.Dialer
	Problems problem.Reporter                                                  // nil: what Watch finds is reported nowhere
	Roots    *x509.CertPool                                                    // nil: those of the system
}

// WithServer returns the options with the server that a file names, and its login.
func (o Options) WithServer(server named.MailServer) Options {
	o.URL = server.URL
	if server.ByToken {
		o.OAuth = &token.Client{URL: server.TokenURL, ID: server.ClientID, Secret: server.Secret.Reveal(), Scope: server.Scope}
	} else {
		o.Password = server.Secret.Reveal()
	}
	return o
}

// Client sends mails through one server. It decides itself how many connections it uses: see pool. It is safe for concurrent use.
type Client struct {
	server   server
	hostname string
	limits   Limits
	dial     func(ctx context.Context, network, addr string) (net.Conn, error)
	roots    *x509.CertPool
	tokens   *token.Source // nil without OAuth
	logins   logins
	pool     pool
	health   Health
	problems problem.Reporter
	words    func(events.Problem) string // see Reword
	probes   sync.WaitGroup

	roundTrip atomic.Int64 // a time.Duration
}

// New makes a client. Errors name the setting that is wrong, and the remedy.
func New(o Options) (*Client, error) {
	s, err := server{password: o.Password, passwordFile: o.PasswordFile, secretUser: o.SecretUser, byToken: o.OAuth != nil}.parse(o.URL)
	if err != nil {
		return nil, err
	}
	c := &Client{server: s, hostname: o.Hostname, limits: o.Limits, dial: o.Dial, roots: o.Roots, problems: o.Problems}
	c.words = func(p events.Problem) string { return p.Remedy }
	if o.OAuth != nil {
		if c.tokens, err = token.New(*o.OAuth, o.Roots); err != nil {
			return nil, err
		}
	}
	if c.limits == (Limits{}) {
		c.limits = DefaultLimits
	}
	if c.dial == nil {
		c.dial = new(net.Dialer).DialContext
	}
	return c, nil
}

// String describes the server for the log, without its password.
func (c *Client) String() string { return c.server.String() }

// RoundTrip returns how long the server took to answer EHLO in the latest connection; 0 before the first one. works is false while the
// server is known to accept no mail.
func (c *Client) RoundTrip() (took time.Duration, works bool) {
	c.health.mu.Lock()
	defer c.health.mu.Unlock()
	return time.Duration(c.roundTrip.Load()), c.health.server == nil
}

// Send sends one mail and returns the server's reply. It may be called for any number of mails at once; those for which there
// is no connection wait.
func (c *Client) Send(ctx context.Context, m Message) (string, *Failure) {
	answer, f := c.send(ctx, m)
	if f == nil || ctx.Err() == nil && !f.aborted || errors.Is(ctx.Err(), context.DeadlineExceeded) {
		c.health.Mail(m, f, time.Now())
	}
	return answer, f
}

func (c *Client) send(ctx context.Context, m Message) (string, *Failure) {
	wait := busyWait{until: time.Now().Add(c.limits.Busy)}
	for {
		s, f := c.acquire(ctx, m.Progress)
		if f == nil {
			var answer string
			s.step = c.health.replyTimeout(c.limits.Step, time.Now())
			if answer, f = s.deliver(ctx, m); f == nil {
				c.release(s)
				return answer, nil
			}
			reused := s.reused
			c.discard(ctx, s, f)
			if reused && f.endsConnection() && ctx.Err() == nil {
				continue // The server has ended it between two mails, or accepts no more of them through it.
			}
		}
		if !f.isBusy() || ctx.Err() != nil {
			return "", f
		}
		if !c.pool.another(ctx) && !(f.Code/100 == 4 && wait.more(ctx)) {
			return "", f
		}
	}
}

// busyWait is how long a mail waits for a server that accepts no connection.
type busyWait struct {
	until time.Time
	pause time.Duration
}

// more waits a little longer than before, and reports whether to try again.
func (p *busyWait) more(ctx context.Context) bool {
	p.pause = max(2*p.pause, time.Second)
	if time.Now().Add(p.pause).After(p.until) {
		return false
	}
	select {
	case <-ctx.Done():
		return false
	case <-time.After(p.pause):
		return true
	}
}

// local reports whether a connection stays within this host, by the server's name and by its address.
func (c *Client) local(conn net.Conn) bool {
	tcp, ok := conn.RemoteAddr().(*net.TCPAddr)
	return ok && tcp.IP.IsLoopback() && c.server.loopback()
}

// tlsConfig requires a certificate for the server's name, unless the server is on this host, or the settings allow any
// certificate.
func (c *Client) tlsConfig(conn net.Conn) *tls.Config {
	config := &tls.Config{
		ServerName: c.server.host, RootCAs: c.roots, MinVersion: tls.VersionTLS12, CipherSuites: suites(),
		InsecureSkipVerify: c.server.acceptsAnyCertificate() || c.local(conn),
	}
	if !c.server.needsTLS() { // The mail would be sent without any TLS, too.
		config.MinVersion = tls.VersionTLS10
	}
	return config
}

// suites adds to the usual cipher suites those that old mail servers are limited to: a key exchange by RSA alone. If somebody
// steals the server's key, they can decipher such a connection later. That is better than a notification that isn't sent.
func suites() (ids []uint16) {
	for _, s := range tls.CipherSuites() {
		ids = append(ids, s.ID)
	}
	for _, s := range tls.InsecureCipherSuites() {
		if strings.HasPrefix(s.Name, "TLS_RSA_WITH_AES_") {
			ids = append(ids, s.ID)
		}
	}
	return ids
}
