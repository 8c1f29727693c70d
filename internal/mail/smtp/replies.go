package smtp

import (
	"regexp"
	"strings"
	"sync"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// What happens on a 451? The answer to this question, for any reply, is here. Fault classifies a failure, and the fault decides
// what becomes of the notification (package mailer, settle.go):
//
//	reply                          fault      what happens
//	4xx, no reply, no connection   Temporary  another attempt after 5 s, then after twice as long each time, at most 15 min; for a day or more
//	5xx for sender, login, quota;  Settings   the same, and dmonitor status reports the problem at once
//	a certificate that doesn't fit
//	5xx for the text               Content    a shorter mail at once, then one with only host, test and state; if that fails, as for Settings
//	5xx for the recipient          Recipient  given up: logged, and recorded as failed
//
// A 451 is Temporary at every step. The step decides what else may bring the next attempt forward: see WaitsFor. While the
// server refuses everybody, the pause is a minute at most. A 4xx before RCPT TO may only mean that the server has too many
// connections, so Send first tries again by itself for Limits.Busy.

// Fault returns what is at fault. Only a reply about the recipient is final; when in doubt the mail is tried again, since a late
// mail is better than a lost one.
//
//   - No reply, and any reply but 5xx: Temporary, unless the certificate or a setting is at fault.
//   - 5xx up to MAIL FROM, and to DATA itself: Settings. Nothing there depends on the recipient or the text.
//   - 5xx to RCPT TO, and to the end of DATA: many servers use these for what they think of the sender, of how much it sends, or
//     of a full mailbox. The enhanced status code (RFC 3463) says which; where it is missing or says nothing, the words do.
func (f *Failure) Fault() Fault {
	if f.Code == 0 {
		return f.self
	}
	if f.Code < 500 || f.Code > 599 {
		return Temporary
	}
	if f.Step != RcptTo && f.Step != EndOfData {
		return Settings
	}
	status, words := split(f.Text)
	if fault, ok := byStatus(status, f.Step); ok {
		return fault
	}
	for _, p := range phrases() {
		if p.words.MatchString(words) && (p.only == "" || p.only == f.Step) {
			return p.fault
		}
	}
	return f.byCode(status)
}

// WaitsFor returns what may bring the next attempt forward: the server accepts another mail to this recipient or, if this one
// failed before the server considered the recipient, a mail to anybody.
func (f *Failure) WaitsFor() events.WaitsFor {
	if f.Code != 0 && f.pastSender() {
		return events.ForRecipient
	}
	return events.ForServer
}

// Unclear reports whether the server may have accepted the mail all the same: it has the whole text, and its reply was lost.
func (f *Failure) Unclear() bool { return f.Step == EndOfData && f.Code == 0 && !f.aborted }

// NoMailbox reports whether the server says with a status code that the recipient doesn't exist.
func (f *Failure) NoMailbox() bool {
	status, _ := split(f.Text)
	return f.Fault() == Recipient && (status == "1.1" || status == "1.10")
}

// OfAnyMail reports whether the mail has failed before the server looked at its recipient.
func (f *Failure) OfAnyMail() bool { return !f.pastSender() }

// BlamesSender reports whether the reply says that our sender, login or quota is at fault. Fault also returns Settings when it is in doubt.
func (f *Failure) BlamesSender() bool {
	status, words := split(f.Text)
	if fault, ok := statuses[status]; ok {
		return fault == Settings
	}
	return f.Fault() != Recipient && aboutSender().MatchString(words)
}

const relayDenied = `relay(ing)? (access )?(denied|not permitted)|unable to relay`

var aboutSender = sync.OnceValue(func() *regexp.Regexp {
	return anyOf(`(daily|hourly|monthly|sending|submission) (\w+ ){0,3}(limit|quota)`, `credits`, `sender (address|identity)`, `send-?as-?denied`,
		`client host`, `authentication required`, relayDenied, `(address|domain) is not verified`)
})

// BlamesAddress reports whether the reply begins with a status code for a wrong recipient. Postfix only puts off a mail to an unknown domain.
func (f *Failure) BlamesAddress() bool {
	code, _, _ := strings.Cut(f.Text, " ")
	_, status, _ := strings.Cut(code, ".")
	fault, ok := statuses[status]
	return ok && fault == Recipient
}

// RejectsText reports whether the server may accept a shorter mail about the same.
func (f *Failure) RejectsText() bool { return f.Fault() == Content }

var (
	// enhanced finds the enhanced status codes in a reply: one begins each line, and qmail writes it as (#5.7.1) at the end.
	enhanced = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\(?#?\b5\.\d{1,3}\.\d{1,3}\b\)?`) })
	// address finds what could pass for words about a sender or a recipient.
	address = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`<[^<>]*>|[^\s<>]+@[^\s<>]+`) })
)

// split returns the subject and detail of a reply's enhanced status code, such as 7.1, and its words.
func split(text string) (status, words string) {
	status = strings.TrimPrefix(strings.Trim(enhanced().FindString(text), "(#)"), "5.")
	words = address().ReplaceAllString(enhanced().ReplaceAllString(text, " "), " ")
	return status, strings.Join(strings.Fields(words), " ")
}

// statuses are the enhanced status codes that say by themselves what is at fault, whatever the words.
var statuses = map[string]Fault{
	"1.1": Recipient, "1.2": Recipient, "1.3": Recipient, "1.4": Recipient, "1.5": Recipient, "1.6": Recipient, "1.10": Recipient,
	"1.7": Settings, "1.8": Settings, "1.90": Settings, // the sender's address; with Microsoft, the recipients of a day
	"2.252": Settings, "4.5": Settings, // Microsoft: not this sender; Gmail: the mails of a day
	"2.251": Settings, "2.253": Settings, "2.254": Settings, "2.255": Settings, // Microsoft throttles a sender after many errors
	"3.1": Temporary, "3.2": Temporary, "4.6": Temporary, "4.7": Temporary, // a full or closed system, a loop, too old
}

// byStatus returns the fault that an enhanced status code stands for, if it stands for one.
func byStatus(status string, at Step) (Fault, bool) {
	if fault, ok := statuses[status]; ok {
		return fault, true
	}
	subject, detail, _ := strings.Cut(status, ".")
	switch {
	case subject == "6" && at == EndOfData:
		return Content, true
	case subject == "7" && (len(detail) > 1 || detail > "2"): // 7.0 to 7.2 are said of everything that a policy forbids.
		return Settings, true
	}
	return 0, false
}

// phrase is a pattern for the words of a reply, and the fault that they mean. The first that matches counts.
type phrase struct {
	fault Fault
	only  Step // empty: at both steps
	words *regexp.Regexp
}

// They are compiled for the first reply that needs them: this program is also every plugin, and plugins start often.
var phrases = sync.OnceValue(func() []phrase {
	return []phrase{
		{Temporary, "", anyOf(`receiving (e?mail|messages) (too quickly|at a rate)`, `try (again )?later`, `temporar(y|ily)`)},
		{Settings, "", anyOf(
			`(daily|hourly|monthly|sending|outgoing|outbound|submission|relay|rate|recipients?) (\w+ ){0,3}(limit|quota)`,
			`(limit|quota) (\w+ ){0,3}(per|for|in) (the |this |an? )?(day|hour|minute|month|today|24)`, `(e?mails|messages|recipients) per (day|hour|minute|month)`, `credits?`, `too many (e?mails|messages|recipients)( \w+)? sent`,
			`submission`, `send-?as-?denied`)},
		{Content, EndOfData, anyOf(`(too (big|large|long)|(size|length) (\w+ ){0,3}(exceed|limit)\w*|exceed\w* (\w+ ){0,4}(size|length))`)},
		{Temporary, "", anyOf(
			`(over|exceed\w*|exhausted) (\w+ ){0,3}(quota|storage|space|allocation)`, `quota (\w+ ){0,2}(exceeded|full|reached)`, `(mailbox|inbox|disk|storage) (\w+ ){0,2}full`,
			`insufficient (\w+ ){0,2}(storage|space)`, `too many messages on the server`)},
		{Settings, "", anyOf(
			`not (yet |been )?(verified|confirmed|validated)`, `unverified`, `verified sender`, `sender verif\w+`, `(send|sending) (as|from|on behalf)`,
			`not (allowed|authori[sz]ed|permitted) to (send|relay|use)`, `relay(ing)?`, `authenticat\w+`, `must (log ?in|auth)`, `suspended`, `administrative prohibition`)},
		{Settings, RcptTo, anyOf(
			`sender`, `client host`, `block(ed|list|ing)`, `black-?list\w*`, `denylist`, `banned`, `reputation`, `reverse dns`, `ptr`, `spf`, `dkim`, `dmarc`, `rcpthosts`, `helo`)},
		{Recipient, "", anyOf(
			`(user|recipient|mailbox|account|address|local part)( \w+){0,5} (unknown|not found|unavailable|disabled|inactive|closed|discontinued|invalid|rejected user unknown)`,
			`(unknown|invalid|no such|inactive|disabled) (\w+ ){0,2}(user|recipient|mailbox|account|address|alias|local part|person)`,
			`(does not|doesn.t) (exist|have)`, `no mailbox`, `unrouteable`, `not listed`, `nicht bekannt`)},
	}
})

func anyOf(list ...string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)\b(` + strings.Join(list, "|") + `)\b`)
}

// byCode returns the fault of a reply whose status code and words say nothing.
func (f *Failure) byCode(status string) Fault {
	subject, _, _ := strings.Cut(status, ".")
	switch {
	case f.Step == EndOfData && f.Code >= 550:
		return Content
	case f.Step == EndOfData:
		return Settings // The dialogue itself is wrong.
	case subject == "2" && status != "2.2", subject == "4":
		return Recipient
	case status == "2.2", f.Code == 552:
		return Temporary
	case subject == "5" || subject == "7" || f.Code < 550 || f.Code == 554:
		return Settings
	default:
		return Recipient
	}
}
