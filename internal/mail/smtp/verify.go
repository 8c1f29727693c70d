package smtp

import (
	"context"
	"regexp"
	"sync"
)

// Verify tries whether the server accepts the login and a sender. It sends no mail.
func (c *Client) Verify(ctx context.Context, from string) *Failure {
	sender, err := parse(from)
	if err != nil {
		return NewFailure(MailFrom, Settings, err.Error())
	}
	s, f := c.acquire(ctx, nil)
	if f != nil {
		return f
	}
	if f := s.trySender(ctx, path(sender)); f != nil {
		c.discard(ctx, s, f)
		return f
	}
	s.quit()
	c.pool.remove(s, false)
	return nil
}

// trySender begins a mail from the sender to itself, because Postfix judges a sender only at RCPT TO. The sender needs no mailbox.
// The caller ends the connection.
func (s *session) trySender(ctx context.Context, from string) *Failure {
	stop := context.AfterFunc(ctx, func() { s.conn.Close() })
	defer stop()
	to := from
	if !isASCII(from) {
		from += " SMTPUTF8"
	}
	s.setDeadline(s.step)
	if _, _, err := s.smtp.command(2, "MAIL FROM:"+from); err != nil {
		return s.fail(MailFrom, err)
	}
	if _, _, err := s.smtp.command(2, "RCPT TO:"+to); err != nil {
		if f := s.fail(RcptTo, err); f.failsProbe() {
			return f
		}
	}
	return nil
}

// failsProbe reports whether a failure at RCPT TO would meet other recipients, too. A 4xx may be greylisting.
func (f *Failure) failsProbe() bool {
	if f.Code == 0 {
		return true
	}
	_, words := split(f.Text)
	return f.Code >= 500 && f.BlamesSender() && !aboutDestination().MatchString(words)
}

var aboutDestination = sync.OnceValue(func() *regexp.Regexp {
	return anyOf(`recipient address`, relayDenied)
})
