package smtp

import (
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	gosmtp "github.com/wneessen/go-mail/smtp"
)

// login logs in by the first of our mechanisms that the server offers and that works.
func (s *session) login(c *Client, password string) *Failure {
	if !s.private {
		return &Failure{Step: Login, self: Settings, Text: "the server offers no STARTTLS, and the password is not sent in the clear"}
	}
	offered := strings.Fields(s.smtp.ext["AUTH"])
	var worst *Failure
	for _, m := range mechanisms(c.server, password) {
		if !slices.Contains(offered, m.name) || !c.logins.mayTry(m.name) {
			continue
		}
		s.setDeadline(s.step)
		err := s.smtp.auth(m.auth, c.server.host)
		if err == nil {
			c.logins.accepted()
			return nil
		}
		f := s.fail(Login, err)
		gone := f.Code == 421 || isNetwork(err)
		if gone && worst != nil {
			worst.tryNext = true // The server hung up after the refusal before. The next connection begins here.
			return worst
		}
		if f.Code == 0 && !gone {
			f.self = Settings // The mechanism itself said no: a wrong answer to its challenge.
		}
		if worst == nil || f.Code == 535 { // That is about the password. Others may only be about a mechanism.
			worst = f
		}
		c.logins.failed(m.name, worst)
		if gone {
			worst.tryNext = slices.ContainsFunc(offered, c.logins.mayTry)
			if !worst.tryNext {
				c.logins.exhausted(password, worst, time.Now())
			}
			return worst
		}
	}
	if worst == nil {
		worst = c.logins.last()
	}
	if worst == nil {
		worst = &Failure{Step: Login, self: Settings, Text: "the server offers none of SCRAM, PLAIN, LOGIN, CRAM-MD5 to log in by"}
		if slices.Contains(offered, xoauth2) {
			worst.advice = "The server takes no password. Log in with smtp_oauth in cluster.yaml instead: see " + Guide
		}
	}
	c.logins.exhausted(password, worst, time.Now())
	return worst
}

type mechanism struct {
	name string
	auth gosmtp.Auth
}

// supported lists the names of the mechanisms that mechanisms returns.
var supported = []string{"SCRAM-SHA-256", "SCRAM-SHA-1", "PLAIN", "LOGIN", "CRAM-MD5"}

// mechanisms lists the ways to log in that we support, the best first. The caller has made sure that no password is sent in the
// clear.
func mechanisms(s server, password string) []mechanism {
	return []mechanism{
		{"SCRAM-SHA-256", gosmtp.ScramSHA256Auth(s.user, password)},
		{"SCRAM-SHA-1", gosmtp.ScramSHA1Auth(s.user, password)},
		{"PLAIN", gosmtp.PlainAuth("", s.user, password, s.host, true)},
		{"LOGIN", gosmtp.LoginAuth(s.user, password, s.host, true)},
		{"CRAM-MD5", gosmtp.CRAMMD5Auth(s.user, password)},
	}
}

// A refused login is repeated after firstPause at the earliest, and then after twice as long each time: many servers lock out
// clients that fail often, and a hundred notifications may be waiting. A new password is tried at once.
const (
	firstPause   = 4 * time.Second
	longestPause = 5 * time.Minute
)

// logins remembers which logins went wrong. Its zero value is ready.
type logins struct {
	mu       sync.Mutex
	skip     []string // mechanisms that don't work, while another one may
	why      *Failure // of the last of them
	password string   // the one that was refused
	failure  *Failure // how; nil: it wasn't
	pause    time.Duration
	until    time.Time
}

// mayTry reports whether we know a mechanism that has not failed.
func (l *logins) mayTry(name string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Contains(supported, name) && !slices.Contains(l.skip, name)
}

func (l *logins) failed(name string, f *Failure) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.why = f
	if !slices.Contains(l.skip, name) {
		l.skip = append(l.skip, name)
	}
}

func (l *logins) last() *Failure {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.why
}

func (l *logins) accepted() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failure, l.pause = nil, 0
}

// exhausted records that no mechanism works with this password. A temporary failure costs no pause.
func (l *logins) exhausted(password string, f *Failure, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.skip, l.why = nil, nil
	if f.Fault() == Temporary {
		return
	}
	l.pause = min(max(2*l.pause, firstPause), longestPause)
	l.password, l.failure, l.until = password, f, now.Add(l.pause)
}

// refused returns the failure of the last login if it would only be repeated.
func (l *logins) refused(password string, now time.Time) *Failure {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failure == nil || password != l.password || !now.Before(l.until) {
		return nil
	}
	f := *l.failure
	return &f
}

func isNetwork(err error) bool {
	_, ok := errors.AsType[net.Error](err)
	return ok || strings.Contains(err.Error(), "EOF")
}
