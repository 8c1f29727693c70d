// Package letter writes the mail that notifies one recipient of an event of an outage, of a trouble of dmonitor itself, or of
// many outages at once. It also makes mails of bulletins. It is pure: the same notices and options give the same letter, byte for byte.
//
// Guarantees, whatever a plugin, a note or a mail server has said:
//
//   - The first 80 bytes of the subject say what happened, where, and how many nodes report it. The subject is shortened to
//     them; the body has the full names. Only the title of an alert may make it longer.
//   - No value of a header holds a line break or another control character. Everything is valid UTF-8.
//   - Control characters and those that reorder or hide text are shown as marks and have no effect.
//   - No line of the text is longer than 998 bytes (RFC 5322, section 2.1.1), and text from outside is indented, so that
//     it can't pass for the letter's own words.
//   - The HTML says the same as the text, loads nothing, and doesn't rely on colour.
//   - The Message-ID depends only on the notice's id. So mail programs can recognise a mail that was sent twice, even by two
//     mailers, and the closing mail refers to the opening one.
package letter

import (
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Domain is the right-hand side of every Message-ID. It is the same for all mailers, although their senders' addresses may
// differ: a mailer that takes over from another must send the same Message-ID. The top-level domain is reserved for names that
// belong to nobody (RFC 2606, section 2).
const Domain = "dmonitor.invalid"

// LateAfter is how old a decision may be before its letter says that it is late, and why.
const LateAfter = time.Minute

// Options are what a letter depends on, besides its notice.
type Options struct {
	From    string    // as the header will show it; the caller has checked it
	Now     time.Time // when the letter is written: its Date, from which its delay follows
	Attempt int       // of sending this notice, 1 for the first
	Failure string    // why the last attempt failed; empty if that isn't known
	Closed  time.Time // when the outage or trouble has ended since; zero: not yet, as far as is known
	Removed bool      // it ended because the check was removed, not because it was up
	Warned  Warned    // the warning that came before the outage; zero: there was none
	// Uncommitted is the node whose mailer sends this letter although the event could not be committed; empty if it is committed.
	Uncommitted string
	Lone        bool   // the node is the only one, so the letter blames its disk, and never speaks of a majority
	HasProber   bool   // a remote prober is known, even if it is down
	Detail      Detail // how much the letter says
	Page        string // the address of dmonitor's page, to which the letter links; empty: none
	Channel     bool   // the text goes to a notification channel, not by mail
	Host        *Host  // how the host is that the letter is about; nil: that isn't known, or it is about several
	// Answer returns the token with which the recipient of some notices can acknowledge all their outages on the page, or in a channel,
	// without a login; empty: there is none. The same notices must have the same token. It may be nil.
	Answer  func(...events.Notice) string
	Query   func(token string) string // returns the query of the token's address; may be nil
	Extent  string                    // see Extent.Sentence
	Open    []Open                    // all open outages
	Earlier []Open                    // set if the button opens no page: then it is also for the recipient's other outages

	// MayAnswer reports whether the recipient may acknowledge an outage. If not, the letter doesn't offer it. It may be nil: she may.
	MayAnswer func(*events.Outage) bool

	StatusPages []events.StatusPage // for the logo and the colours of their reports

	StillDown string // see the function of that name

	acknowledged *events.Remark // as in Item
	correction   bool           // likewise
	caveat       string         // see caveatOf
	paused       bool           // with Removed: the check was only paused
	whyRemoved   string         // the reason in the event that ended the outage; empty if that isn't known

	readerZone *time.Location // see For
	rotas      map[string]events.Rota
}

// message is what the letter calls itself.
func (o Options) message() string {
	if o.Channel {
		return "message"
	}
	return "mail"
}

// server is what the letter calls the server that accepts it.
func (o Options) server() string {
	if o.Channel {
		return "service"
	}
	return "mail server"
}

// Letter is a mail before it is encoded. Header values are unencoded UTF-8 of one line.
type Letter struct {
	From, To, Subject    string
	Date                 time.Time
	MessageID, InReplyTo string   // with angle brackets; InReplyTo is also what References says; empty on an opening
	References           []string // of a letter about many outages
	Extra                []Header // further headers, in the order they shall have
	Text, HTML           string   // lines end in \n
	Logo                 Picture  // that the HTML shows; zero: none
}

// Header is one header field.
type Header struct{ Name, Value string }

// Write writes the letter for a notice.
func Write(n events.Notice, o Options) Letter {
	if o.Detail != Full {
		n, o.Failure = withoutOutput(n), ""
	}
	l := blank(n.ID, n.Recipient, o)
	if n.Bulletin != nil {
		return writeBulletin(l, *n.Bulletin, o)
	}
	if n.Trouble != nil {
		return writeTrouble(l, n, o)
	}
	event := string(n.Outage.Event)
	first := n.Outage.Outage // of the thread
	if n.Outage.Event == events.Opened {
		first = o.Host.Thread(first, n.Outage.Opened)
	}
	if first != n.Outage.Outage || n.Outage.Event.Ends() || o.correction {
		l.InReplyTo = messageID(events.NoticeID(first, events.Opened, n.Recipient))
	}
	if n.Remark != nil {
		event = string(n.Remark.Kind)
		l.InReplyTo = messageID(events.NoticeID(n.Remark.Outage, events.Opened, n.Recipient))
	}
	l.Extra = append(l.Extra, Header{headerCheck, line(n.Outage.Check.String())}, Header{headerEvent, line(event)})
	if n.Outage.Alert != nil {
		l.Extra = append(l.Extra, Header{headerSender, sender(&n.Outage)})
	}
	v := newView(n, o)
	if o.Detail == Bare {
		news := v.State + " " + cleanName(n.Outage.Test) + " on " + v.Host
		return l.bare(news, news)
	}
	l.Subject = v.subject()
	l.Text = v.text()
	l.HTML = v.html()
	return l
}

// Headers for filters. There is no Precedence header: "bulk" makes some servers deliver later.
const (
	headerCheck   = "X-Dmonitor-Check"
	headerEvent   = "X-Dmonitor-Event"
	headerSender  = "X-Dmonitor-Reported-By"
	headerTrouble = "X-Dmonitor-Trouble"
)

// blank returns what all letters have.
func blank(id, recipient string, o Options) Letter {
	return Letter{
		From: line(o.From), To: line(recipient), Date: o.Now.UTC(), MessageID: messageID(id),
		Extra: []Header{
			// RFC 3834: nobody's holiday notice should reply. Exchange obeys only its own header.
			{"Auto-Submitted", "auto-generated"},
			{"X-Auto-Response-Suppress", "OOF, AutoReply"},
		},
	}
}

// messageID makes a Message-ID from a notice's id, which is hexadecimal. It drops all characters that may not be between the
// brackets.
func messageID(notice string) string {
	id := strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' || 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' {
			return r
		}
		return -1
	}, notice)
	return "<" + id + "@" + Domain + ">"
}

// Decided returns when the event of the notice was decided.
func Decided(n events.Notice) time.Time {
	if n.Bulletin != nil {
		return n.Bulletin.Time
	}
	if n.Trouble != nil {
		return n.Trouble.Time
	}
	if n.Remark != nil {
		return n.Remark.Time
	}
	return n.Outage.Time
}

// Due returns when it was time to notify the recipient: at the event, or later.
func Due(n events.Notice) time.Time {
	if at := Decided(n); !n.Due.After(at) {
		return at
	}
	return n.Due
}

// IsLate reports whether the letter will say that it is late: it is written more than LateAfter after it was due.
func IsLate(n events.Notice, now time.Time) bool { return now.Sub(Due(n)) > LateAfter }
