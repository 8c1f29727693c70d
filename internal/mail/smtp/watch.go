package smtp

import (
	"context"
	"fmt"
	"maps"
	"net/mail"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// How often Watch updates its problems, and how often it tests a server that has failed.
const (
	watchEvery = time.Second
	probeAgain = 30 * time.Second // while the last result was a failure
)

// serverKey is the key of the problem that nobody gets mail.
const serverKey = "mail"

// senderKey is the key of the problem that the sender's address isn't valid elsewhere.
const senderKey = "mail sender"

// Watch reports whether people can be notified, until ctx ends. It goes by the mails that are sent; while there are none, it
// tries now and then to log in, and never sends a mail for that. Recipients returns who is to be notified by mail. While that
// is nobody, no mail server is needed, and none is asked. When the server accepts again what it had refused, recovered is
// called, with the recipient if it is known.
func (c *Client) Watch(ctx context.Context, from string, recipients func() []string, recovered func(recipient string)) {
	reported := map[string]events.Problem{}
	defer func() { // Another client may take over.
		for key := range reported {
			if c.problems != nil {
				c.problems.Resolve(key)
			}
		}
	}()
	var probing, renewing atomic.Bool
	tick := proc.NewTicker(watchEvery)
	defer tick.Stop()
	for {
		now := time.Now()
		people := recipients()
		if len(people) > 0 && c.health.IsDue(c.limits.Probe, now) && !probing.Swap(true) {
			c.probes.Go(func() { defer probing.Store(false); c.probe(ctx, people, recovered) })
		}
		if len(people) > 0 && c.tokens != nil && c.tokens.IsDue(now) && !renewing.Swap(true) {
			c.probes.Go(func() { defer renewing.Store(false); c.tokens.Renew(ctx) })
		}
		found := c.health.Problems(c.server.addr(), people, now)
		if p, ok := badSender(from, people); ok {
			found[senderKey] = p
		}
		if len(people) > 0 {
			c.addRenewalProblem(found, now)
		}
		for key, p := range found {
			if reported[key] != p && c.problems != nil {
				p.Remedy = c.words(p)
				// The remedy names the file or variable to correct. Problems that need different edits must not share a line.
				p.Cause = problem.Facts(p.Cause, problem.Gist(p.Remedy, p.Subject))
				c.problems.Report(key, p)
			}
		}
		for key := range reported {
			if _, still := found[key]; !still && c.problems != nil {
				c.problems.Resolve(key)
			}
		}
		reported = maps.Clone(found)
		select {
		case <-tick.C:
		case <-ctx.Done():
			c.probes.Wait()
			return
		}
	}
}

// Reword makes the next call of Watch take the remedy of each problem from a function. Its own remedies name variables, and no files.
func (c *Client) Reword(words func(events.Problem) string) { c.words = words }

// badSender describes a sender without a domain that other mail servers know. It matters if there is a recipient elsewhere.
func badSender(from string, recipients []string) (events.Problem, bool) {
	elsewhere := func(address string) bool {
		return strings.Contains(address[strings.LastIndexByte(address, '@')+1:], ".")
	}
	a, err := mail.ParseAddress(from)
	if err != nil || elsewhere(a.Address) || !slices.ContainsFunc(recipients, elsewhere) {
		return events.Problem{}, false
	}
	return problem.New(problem.MailFromInvalid, events.Problem{
		Subject: a.Address,
		Text:    fmt.Sprintf("The sender of the mails is %s, and many mail servers refuse a domain without a dot", a.Address),
		Remedy:  "Set DMONITOR_MAIL_FROM, or write this machine's mail domain to /etc/mailname",
	}), true
}

// IsDue reports whether it is time to test the server without a mail.
func (h *Health) IsDue(every time.Duration, now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.server != nil {
		every = min(every, probeAgain)
	}
	return every > 0 && (h.last.IsZero() || now.Sub(h.last) >= every)
}

// probe tests the server as far as the login. Only after a sender or a recipient was refused does it also test whether they are
// accepted now, and then resets the mail. The connection stays open for a moment: a mail may need it.
func (c *Client) probe(ctx context.Context, recipients []string, recovered func(recipient string)) {
	s, f := c.acquire(ctx, nil)
	var mail Message
	isDryRun := false
	if f == nil {
		if mail, isDryRun = c.health.DryRunMail(recipients); isDryRun {
			f = s.dryRun(ctx, mail.From, mail.To)
		}
		if f == nil {
			c.release(s)
		} else {
			c.discard(ctx, s, f)
		}
	}
	switch {
	case ctx.Err() != nil:
	case isDryRun && c.health.RecordDryRun(mail, f, time.Now()):
		recovered(mail.address())
	case !isDryRun && c.health.Login(f, time.Now()):
		recovered("")
	}
}

// dryRun begins a mail and resets it.
func (s *session) dryRun(ctx context.Context, from, to string) *Failure {
	stop := context.AfterFunc(ctx, func() { s.conn.Close() })
	defer stop()
	for _, x := range []struct {
		step Step
		line string
	}{{MailFrom, "MAIL FROM:" + from}, {RcptTo, "RCPT TO:" + to}, {RcptTo, "RSET"}} {
		s.setDeadline(s.step)
		if _, _, err := s.smtp.command(2, x.line); err != nil {
			return s.fail(x.step, err)
		}
	}
	return nil
}
