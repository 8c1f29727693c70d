package sim

import (
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// serverFault is a time in which a mail server or the service of a channel is slow, refuses messages or loses its replies.
type serverFault struct {
	span
	node      *node  // only its mail server; nil: that of each node
	recipient string // only for this one; empty: for all with a mail address

	refusal  *refusal
	share    float64       // of the messages that it refuses
	shortest letter.Detail // a mail that is so short is accepted all the same; Full: none is
	slow     time.Duration // until the end of the text, at most
	stalls   time.Duration // and at least
	thinks   time.Duration // from then until its reply, at most
	mute     bool          // its reply never arrives
}

// refusal is a failure, and what package smtp makes of it. That takes too long to find out each time.
type refusal struct {
	reply   *smtp.Failure
	failure outbox.Failure
}

func refusalOf(step smtp.Step, code int, text string) *refusal {
	f := &smtp.Failure{Step: step, Code: code, Text: text}
	faults := map[smtp.Fault]outbox.Fault{smtp.Settings: outbox.BadSettings, smtp.Recipient: outbox.BadAddress, smtp.Content: outbox.BadText}
	return &refusal{f, outbox.Failure{Fault: faults[f.Fault()], Text: f.Error(), Waits: f.WaitsFor(), Unclear: step == smtp.EndOfData && code == 0}}
}

var (
	unreachable = refusalOf(smtp.Connect, 0, "connection refused")
	noReply     = refusalOf(smtp.EndOfData, 0, "connection reset by peer")
	mailboxFull = refusalOf(smtp.RcptTo, 452, "4.2.2 Mailbox full")
	noSuchUser  = refusalOf(smtp.RcptTo, 550, "5.1.1 User unknown")

	// refusals are replies of mail servers because of the amount of mail, its text or its sender.
	refusals = []*refusal{
		refusalOf(smtp.MailFrom, 421, "4.7.0 Too many messages, try again later"),
		refusalOf(smtp.EndOfData, 451, "4.7.1 Rate limit reached"),
		refusalOf(smtp.EndOfData, 550, "5.4.5 Daily user sending limit exceeded"),
		refusalOf(smtp.EndOfData, 554, "5.6.0 Message looks like spam"),
		refusalOf(smtp.MailFrom, 553, "5.7.1 Sender address rejected: not owned by user"),
		refusalOf(smtp.EndOfData, 550, "5.7.60 SendAsDenied; not allowed to send as this sender"),
	}
)

func (w *World) planServers() {
	w.relays = w.chance(0.5)
	for range pick(w, 0, 0, 1, 1, 2, 3) {
		f := serverFault{span: w.sometime(5*time.Second, 4*time.Minute), share: pick(w, 1, 1, 0.5)}
		switch w.rng.IntN(7) {
		case 0, 1:
			f.refusal = unreachable
		case 2:
			f.refusal, f.shortest = pick(w, refusals...), pick(w, letter.Details...)
		case 3:
			f.refusal, f.recipient = mailboxFull, w.anybody()
		case 4:
			f.slow = pick(w, 3*time.Second, 45*time.Second)
		case 5:
			f.thinks = pick(w, 3*time.Second, 12*time.Second, 40*time.Second)
		case 6:
			f.mute, f.share = true, 0.5
		}
		if f.recipient == "" && w.chance(0.25) {
			f.recipient = w.anybody()
		} else if f.recipient == "" && w.relays && w.chance(0.4) {
			f.node = pick(w, w.nodes...)
		}
		if byMail(f.recipient) && f.refusal != nil { // No mail server is away for one address.
			f.refusal = mailboxFull
		}
		w.servers = append(w.servers, f)
	}
	if w.chance(0.08) {
		w.servers = append(w.servers, serverFault{span: always[0], recipient: w.anybody(), refusal: pick(w, noSuchUser, mailboxFull), share: 1})
	}
}

// anybody returns somebody who is notified when the story begins.
func (w *World) anybody() string {
	if to := pick(w, w.teams[0].entries...).Address; to != rota {
		return to
	}
	if c := w.teams[0].crew; c != nil {
		return pick(w, c.members[c.turnOf(start.Add(w.upTo(faulty)))].steps...).To
	}
	return inRota[w.teams[0].onCall(start.Add(w.upTo(faulty)))]
}

func (f *serverFault) concerns(recipient string) bool {
	return f.recipient == recipient || f.recipient == "" && byMail(recipient)
}

func (r *refusal) String() string { return r.failure.Text }

// server returns the name of the node's mail server.
func (n *node) server() string {
	if n.w.relays {
		return "mail on " + n.name
	}
	return "mail"
}

// behaviour returns what happens to a message that the node sends now.
func (n *node) behaviour(recipient string) (b serverFault) {
	w := n.w
	for _, f := range w.servers {
		if !f.contains(w.now, w.now) || !f.concerns(recipient) || f.node != nil && f.node != n || !w.chance(f.share) {
			continue
		}
		b.slow, b.thinks, b.mute = max(b.slow, f.slow), max(b.thinks, f.thinks), b.mute || f.mute
		b.stalls = max(b.stalls, f.stalls)
		if f.refusal != nil && (f.refusal.failure.Fault != outbox.BadText || f.shortest == letter.Full) {
			b.refusal = f.refusal
		}
	}
	return b
}

// attempt is a Send that is under way.
type attempt struct {
	*message
	outbox.Send
	id   uint64
	done reply
	how  serverFault
}

// send makes one attempt to send a message.
func (n *node) send(id uint64, s outbox.Send, done reply) {
	w := n.w
	a := &attempt{message: w.newMessage(n, s), Send: s, id: id, done: done}
	a.how = n.behaviour(a.to)
	takes := w.between(2*time.Millisecond, 80*time.Millisecond) + a.how.stalls + w.upTo(a.how.slow)
	if r := a.how.refusal; r != nil && r.reply.Step != smtp.EndOfData {
		n.later(takes, func() { a.end(r) })
		return
	}
	if s.Turn {
		n.later(takes/2, func() { n.step(outbox.Progress{}) })
	}
	n.later(takes, a.lastCheck)
}

// lastCheck asks whether the message may still be sent, just before that can't be undone.
func (a *attempt) lastCheck() {
	n := a.by
	ok := n.outbox.Permitted(a.id, n.reading())
	for _, task := range a.Tasks {
		ok = ok && n.holds[task].held()
	}
	if !ok {
		n.w.count("withdrawn")
		a.done(outbox.Result{Outcome: outbox.Refused, Failure: &outbox.Failure{Fault: outbox.Withdrawn, Text: "the permit has ended"}})
		return
	}
	a.checked = n.w.now
	n.pass(atLastCheck, a.endText)
}

// endText ends the text. From now on the server doesn't need the sender: it delivers the message some time before its reply.
func (a *attempt) endText() {
	n, w := a.by, a.by.w
	thinks, result := w.between(time.Millisecond, 30*time.Millisecond)+w.upTo(a.how.thinks), a.how.refusal
	if result == nil && a.how.mute {
		result, a.unclear = noReply, true
		w.count("lost replies")
	}
	if w.sabotage != dropsMessages && (result == nil || a.unclear && w.chance(0.7)) {
		w.after(pick(w, 0, thinks), func() { w.deliver(a.message) })
	}
	n.later(thinks+time.Microsecond, func() { a.end(result) })
	n.pass(atEndOfText, func() {})
}

func (a *attempt) end(r *refusal) {
	n, w := a.by, a.by.w
	a.replied, a.noDisk = w.now, n.diskFails
	var reply *smtp.Failure
	result := outbox.Result{Outcome: outbox.Done, Answer: "250 OK"}
	if r != nil {
		w.count("failed attempts")
		reply, a.refused = r.reply, r
		result = outbox.Result{Outcome: outbox.Refused, Error: r.failure.Text, Failure: new(r.failure)}
		if r.failure.Unclear {
			result.Outcome = outbox.Unknown
		}
		if !byMail(a.to) {
			result.Failure.Waits = events.ForRecipient
		}
	}
	if byMail(a.to) {
		n.health.Mail(smtp.Message{From: "<dmonitor@example.com>", To: "<" + a.to + ">"}, reply, w.now)
	}
	a.done(result)
}

// probe tests the mail server without a mail, if that is due.
func (n *node) probe() {
	w := n.w
	if len(w.servers) == 0 || !n.up || !n.health.IsDue(smtp.DefaultLimits.Probe, w.now) {
		return
	}
	m, begun := n.health.DryRunMail(w.mailAddresses())
	to := strings.Trim(m.To, "<>")
	if !begun {
		to = "nobody@example.com"
	}
	var f *smtp.Failure
	if r := n.behaviour(to).refusal; r == unreachable || begun && r != nil && r.reply.Step != smtp.EndOfData {
		f = r.reply
	}
	switch {
	case !begun && n.health.Login(f, w.now):
		n.step(outbox.Recovered{})
	case begun && n.health.RecordDryRun(m, f, w.now):
		n.step(outbox.Recovered{Recipient: to})
	}
}

// mailAddresses returns those that the configuration has now.
func (w *World) mailAddresses() (some []string) {
	for _, p := range everybody {
		if byMail(p) && w.team(w.now).entry(p) != nil {
			some = append(some, p)
		}
	}
	return some
}
