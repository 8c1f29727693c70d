package smtp

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	gosmtp "github.com/wneessen/go-mail/smtp"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/token"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const xoauth2 = "XOAUTH2"

// anyToken stands for the password in logins: after a refusal there is a pause, whichever token comes next.
const anyToken = ""

// openWithToken is open for OAuth. A token may have been revoked, so after a refusal it tries once more with a new one.
func (c *Client) openWithToken(ctx context.Context, progress func()) (*session, *Failure) {
	if f := c.logins.refused(anyToken, time.Now()); f != nil {
		return nil, f
	}
	s, tryAnother, f := c.tryToken(ctx, progress)
	if tryAnother {
		s, _, f = c.tryToken(ctx, progress)
	}
	switch {
	case f == nil:
		c.logins.accepted()
	case f.Step == Login:
		c.logins.exhausted(anyToken, f, time.Now())
	}
	return s, f
}

func (c *Client) tryToken(ctx context.Context, progress func()) (s *session, tryAnother bool, f *Failure) {
	bearer, none := c.tokens.Get(ctx)
	if none != nil {
		return nil, false, tokenFailure(none)
	}
	response := "user=" + c.server.user + "\x01auth=Bearer " + bearer + "\x01\x01"
	secrets := []string{bearer, b64(response)}
	hide := func(text string) string { return key.HideAnswers(token.Hide(text, secrets...)) }
	s, f = c.connect(ctx, progress, hide, func(s *session) *Failure { return s.loginWithToken(c.server.host, response) })
	switch {
	case f == nil:
		c.tokens.Accepted(bearer)
	case f.Step == Login && f.Code/100 == 5:
		tryAnother = c.tokens.Refused(bearer)
	}
	return s, tryAnother, f
}

func tokenFailure(f *token.Failure) *Failure {
	fault := Settings
	if f.Temporary {
		fault = Temporary
	}
	out := NewFailure(Token, fault, f.Text)
	out.advice = f.Remedy
	return out
}

func (s *session) loginWithToken(host, response string) *Failure {
	if !s.private {
		f := NewFailure(Login, Settings, "the server offers no STARTTLS, and the token is not sent in the clear")
		f.advice = "Name a server and port with TLS in DMONITOR_SMTP_URL, or find what removes STARTTLS between this node and the server"
		return f
	}
	if !slices.Contains(strings.Fields(s.smtp.ext["AUTH"]), xoauth2) {
		f := NewFailure(Login, Settings, "the server doesn't offer XOAUTH2")
		f.advice = "Correct DMONITOR_SMTP_URL; at Microsoft the server is smtp.office365.com:587. Or use smtp_password instead of smtp_oauth"
		return f
	}
	s.setDeadline(s.step)
	if err := s.smtp.auth(&bearerAuth{response: []byte(response)}, host); err != nil {
		return s.fail(Login, err)
	}
	return nil
}

// maxCommand is the longest command that every server takes, without its line break (RFC 5321, section 4.5.3.1.4).
const maxCommand = 510

// bearerAuth is the mechanism XOAUTH2. Unlike that of go-mail, it sends a long token on a line of its own, as RFC 4954 demands.
type bearerAuth struct {
	response []byte // nil once it is sent
	refused  bool
}

func (a *bearerAuth) Start(*gosmtp.ServerInfo) (string, []byte, error) {
	if len("AUTH "+xoauth2+" "+b64(string(a.response))) > maxCommand {
		return xoauth2, nil, nil
	}
	response := a.response
	a.response = nil
	return xoauth2, response, nil
}

// Next answers a challenge. One that follows the token is a refusal, and the server sends its code after an empty line.
func (a *bearerAuth) Next([]byte, bool) ([]byte, error) {
	if a.refused {
		return nil, errors.New("the server neither accepts nor refuses the token")
	}
	response := a.response
	a.response = nil
	a.refused = response == nil
	return response, nil
}

// renewalKey is the key of the problem that mails still work, but only until the token expires.
const renewalKey = "mail token"

// renewalProblem describes a token that can't be renewed. A refusal is urgent, so that the operators hear of it while mail still reaches them.
func (c *Client) renewalProblem(now time.Time) (events.Problem, bool) {
	if c.tokens == nil {
		return events.Problem{}, false
	}
	f, since := c.tokens.Endangered()
	if f == nil || f.Temporary && now.Sub(since) < reportAfter {
		return events.Problem{}, false
	}
	recipient := ""
	means := "This node gets no new OAuth token, so its mails stop when the last token expires: "
	if !f.Temporary {
		recipient = events.EverybodyByMail
		means = "This node gets no new OAuth token. All nodes share smtp_oauth, so expect all mail to stop when their tokens expire: "
	}
	answer := Brief(f.Text, MaxAnswer)
	return problem.New(problem.TokenUnrenewed, events.Problem{
		Cause: answer, Recipient: recipient, Since: since, Urgent: !f.Temporary, Text: means + answer, Remedy: f.Remedy,
	}), true
}

// addRenewalProblem adds that problem to the others. Once mails have stopped, the server's problem continues it, and keeps its age: the
// operators are notified only of a problem that has lasted.
func (c *Client) addRenewalProblem(found map[string]events.Problem, now time.Time) {
	renewal, endangered := c.renewalProblem(now)
	server, stopped := found[serverKey]
	switch {
	case !endangered:
	case !stopped:
		found[renewalKey] = renewal
	case renewal.Since.Before(server.Since):
		server.Since = renewal.Since
		found[serverKey] = server
	}
}
