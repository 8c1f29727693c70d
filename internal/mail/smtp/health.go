package smtp

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// When a failure is a problem. A refusal is one at once; what may pass by itself is reported soon, and is urgent when it lasts.
const (
	reportAfter    = 30 * time.Second
	urgentAfter    = 2 * time.Minute  // no connection, or none that accepts a sender
	greylisted     = 10 * time.Minute // a recipient or a mail is put off: some servers do so with every new sender
	shorterFollows = 10 * time.Second // after a rejected text, for the shorter mail
	calmAfter      = time.Hour        // a mail refused at its end: while one waits it is tried more often than that
	forgetAfter    = 24 * time.Hour   // a recipient whom nobody writes to any more
)

// Health decides from the results of mails and logins whether people can be notified. It has no clock of its own. Its zero
// value is ready.
type Health struct {
	mu     sync.Mutex
	server *failing            // nil: the last mail or login went well
	people map[string]*failing // by address, in lower case: those whom mails don't reach although the server accepts others
	last   time.Time           // of the last result of any kind
	slow   time.Time           // when the server was too slow last
	unsent *failing            // mails that the server didn't even begin, since it accepted the last one. A login doesn't end this.
}

// failing is what has gone wrong since the last success.
type failing struct {
	*Failure
	from, to    string // as in the message; empty: it was a login without one
	since, last time.Time
}

// add records one more failure. A refusal outweighs a failure that may pass by itself.
func (t *failing) add(m Message, f *Failure, now time.Time) *failing {
	if t == nil {
		return &failing{Failure: f, from: m.From, to: m.To, since: now, last: now}
	}
	t.last = now
	if f.Fault() != Temporary || t.Fault() == Temporary {
		t.Failure = f
		if m.From != "" {
			t.from, t.to = m.From, m.To
		}
	}
	return t
}

// Mail records the result of sending a mail.
func (h *Health) Mail(m Message, f *Failure, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.result(f, now)
	if f == nil {
		h.server, h.unsent = nil, nil
		delete(h.people, m.address())
		return
	}
	if h.unsent != nil && now.Sub(h.unsent.last) > urgentAfter {
		h.unsent = nil
	}
	if !f.pastSender() {
		h.unsent = h.unsent.add(m, f, now)
	}
	since := now
	if h.unsent != nil { // At whichever step this mail has failed.
		since = h.unsent.since
	}
	if f.Step == RcptTo || f.Step == EndOfData {
		h.refuse(m, f, now)
		if h.server != nil && !h.server.pastSender() {
			since, h.server = moment.Earlier(since, h.server.since), nil // It accepted the login and the sender.
		}
	}
	if f.Fault() != Recipient {
		h.server = h.server.add(m, f, now)
		if since.Before(h.server.since) {
			h.server.since = since // It has accepted no mail in between.
		}
	}
}

// result records when the last result came, and whether the server was too slow.
func (h *Health) result(f *Failure, now time.Time) {
	h.last = now
	if f != nil && f.timedOut {
		h.slow = now
	}
}

// replyTimeout returns how long to wait for a reply: most, or less while the server is fast.
func (h *Health) replyTimeout(most time.Duration, now time.Time) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.slow.IsZero() && now.Sub(h.slow) < patientFor {
		return most
	}
	return min(most, firstStep)
}

// refuse records that a mail didn't reach its recipient.
func (h *Health) refuse(m Message, f *Failure, now time.Time) {
	to := m.address()
	if h.people == nil {
		h.people = map[string]*failing{}
	}
	h.people[to] = h.people[to].add(m, f, now)
}

// address returns the recipient's address in the form that Health uses.
func (m Message) address() string { return strings.ToLower(strings.Trim(m.To, "<>")) }

// Login records the result of a login without a mail. That proves nothing about later steps. It reports whether that ends a
// failure.
func (h *Health) Login(f *Failure, now time.Time) (recovered bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.result(f, now)
	switch {
	case f != nil:
		h.server = h.server.add(Message{}, f, now)
	case h.server != nil && !h.server.pastSender() && h.server.Step != MailFrom:
		h.server, recovered = nil, true
	}
	return recovered
}

// RecordDryRun records the result of a mail that was begun and reset. It reports whether that ends a failure.
func (h *Health) RecordDryRun(m Message, f *Failure, now time.Time) (recovered bool) {
	if f != nil && f.Step != RcptTo {
		return h.Login(f, now)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.result(f, now)
	if f != nil {
		h.refuse(m, f, now)
	} else if t := h.people[m.address()]; t != nil && t.Step == RcptTo {
		delete(h.people, m.address())
		recovered = true
	}
	if f == nil || f.Fault() == Recipient {
		recovered = recovered || h.server != nil
		h.server = nil
	} else if h.server != nil { // Otherwise it accepts other recipients.
		h.server = h.server.add(m, f, now)
	}
	return recovered
}

// DryRunMail returns an envelope that tests whether the server now accepts what it has refused: the sender, or one of these
// recipients. It prefers a recipient who was not refused, since the fault may be one recipient's alone; then the one who was
// refused the longest time ago.
func (h *Health) DryRunMail(recipients []string) (m Message, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	failsAtOtherStep := h.server != nil && h.server.Step != MailFrom && h.server.Step != RcptTo
	if failsAtOtherStep {
		return Message{}, false // An envelope would say nothing about that.
	}
	var chosenRefusedAt time.Time
	for _, recipient := range recipients {
		from, refusedAt := h.refusedEnvelope(recipient)
		if from == "" {
			continue
		}
		to, err := parse(recipient)
		if err != nil || !isASCII(from+path(to)) {
			continue
		}
		// A recipient who was not refused has the zero time, which is before all others.
		if m.To == "" || refusedAt.Before(chosenRefusedAt) {
			m = Message{From: from, To: path(to)}
			chosenRefusedAt = refusedAt
		}
	}
	return m, m.To != ""
}

// refusedEnvelope returns the sender with which to test a recipient; empty if there is nothing to test. refusedAt is when a mail to this
// recipient last failed; the zero time if only mails to others did. The caller holds the lock.
func (h *Health) refusedEnvelope(recipient string) (from string, refusedAt time.Time) {
	serverFails := h.server != nil
	refusal := h.people[strings.ToLower(InDNS(recipient))]
	switch {
	case refusal != nil && (serverFails || refusal.Step == RcptTo):
		return refusal.from, refusal.last
	case serverFails:
		return h.server.from, time.Time{}
	default:
		return "", time.Time{}
	}
}

// mayPass reports whether the recipient's next mail may well be accepted.
func (f *Failure) mayPass() bool {
	return f.Fault() == Temporary || f.Fault() != Recipient && f.Step == EndOfData
}

// pastSender reports whether the server had accepted login and sender before it failed.
func (f *Failure) pastSender() bool { return f.Step == RcptTo || f.Step == Data || f.Step == EndOfData }

// Problems lists what keeps people from being notified, by key. Recipients are those who are to be notified now.
func (h *Health) Problems(server string, recipients []string, now time.Time) map[string]events.Problem {
	out := map[string]events.Problem{}
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(recipients) == 0 {
		return out
	}
	if p, ok := h.server.problem(server, now); ok {
		p.Recipient = events.EverybodyByMail
		out[serverKey] = p
		return out // That explains the rest.
	}
	refused := 0
	for _, to := range recipients {
		t := h.people[strings.ToLower(InDNS(to))]
		if t == nil || now.Sub(t.last) > forgetAfter || t.mayPass() && now.Sub(t.since) < greylisted {
			continue
		}
		refused++
		out["mail to "+to] = problem.New(problem.MailboxRefused, events.Problem{
			Subject: to, Cause: t.Error(),
			Recipient: to, Since: t.since, Text: fmt.Sprintf("%s can't be notified. The mail server's reply to %v", to, t.Failure),
			Remedy: "Correct or remove the address, or free the mailbox",
		})
	}
	for key, p := range out {
		p.Urgent = refused == len(recipients)
		out[key] = p
	}
	return out
}

// problem describes what is wrong with the server, if that is worth a report by now.
func (t *failing) problem(server string, now time.Time) (events.Problem, bool) {
	if t == nil {
		return events.Problem{}, false
	}
	lasts, fault := now.Sub(t.since), t.Fault()
	p := problem.New(problem.MailServerFails, events.Problem{
		Subject: server, Cause: t.Error(),
		Since: t.since, Urgent: true, Text: t.describe(server), Remedy: t.Remedy(),
	})
	switch {
	case fault == Content && now.Sub(t.last) < shorterFollows && lasts < reportAfter:
		return p, false
	case fault == Temporary && lasts < reportAfter:
		return p, false
	case fault == Temporary && t.pastSender():
		p.Urgent = lasts >= greylisted
	case fault == Temporary:
		p.Urgent = lasts >= urgentAfter
	}
	if t.Step == EndOfData && now.Sub(t.last) >= calmAfter {
		p.Urgent = false
	}
	return p, true
}

// describe returns what happens to notifications, with the server's reply.
func (f *Failure) describe(server string) string {
	does := "refuses"
	if f.Fault() == Temporary {
		does = "puts off"
	}
	switch {
	case f.Code != 0 && f.Step == Greeting:
		return fmt.Sprintf("The mail server %s %s all notifications. Its greeting: %d %s", server, does, f.Code, f.Text)
	case f.Code != 0:
		return fmt.Sprintf("The mail server %s %s notifications. Its reply to %v", server, does, f)
	case f.Step == Connect:
		return fmt.Sprintf("No notification can be sent: the mail server %s can't be reached: %s", server, f.Text)
	default:
		return fmt.Sprintf("No notification can be sent through the mail server %s: %v", server, f)
	}
}

// Remedy returns what to do about a failure that isn't the recipient's.
func (f *Failure) Remedy() string {
	if advice := f.Advice(); advice != "" {
		return advice
	}
	switch fault := f.Fault(); {
	case fault == Content:
		return "The mail server's filter rejects even a mail with only host, test and state: have it accept mails from this sender"
	case fault == Temporary && f.Step == Connect:
		return "Start the mail server, let this node connect to it, or correct DMONITOR_SMTP_URL"
	case fault == Temporary:
		return "The log of the mail server says why it puts the mails off; DMONITOR_SMTP_URL can name another server"
	case f.Step == StartTLS:
		return "Use the name in the server's certificate in DMONITOR_SMTP_URL; for an authority of your own set SSL_CERT_FILE, or add ?verify=no to the URL"
	case f.Step == Login:
		return "Correct the user in DMONITOR_SMTP_URL, or the password there or in DMONITOR_SMTP_PASSWORD_FILE"
	case slices.Contains([]Step{Connect, Greeting, Hello}, f.Step):
		return "Have the mail server accept connections from this node, or correct DMONITOR_SMTP_URL"
	default:
		return "Set DMONITOR_MAIL_FROM to a sender that the mail server accepts from this login, have the server accept this one, or raise its sending limit"
	}
}
