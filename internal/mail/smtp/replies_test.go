package smtp

import "testing"

// TestReplies: what the replies of common mail servers mean. Only a reply about the recipient is final. The wording is ours; the
// codes, and the words that matter, are those that the servers use.
func TestReplies(t *testing.T) {
	for _, c := range []struct {
		server string
		step   Step
		code   int
		text   string
		want   Fault
	}{
		// Before anybody is named, nothing can be the recipient's fault.
		{"any", Connect, 0, "connection refused", Temporary},
		{"any", Greeting, 421, "4.3.2 closing", Temporary},
		{"any", Greeting, 554, "5.7.1 no service for this address", Settings},
		{"any", Hello, 550, "odd name", Settings},
		{"any", StartTLS, 454, "4.7.0 no TLS now", Temporary},
		{"any", Login, 454, "4.7.0 can't check passwords now", Temporary},
		{"any", Login, 535, "5.7.8 wrong password", Settings},
		{"Gmail", Login, 534, "5.7.9 an application password is needed", Settings},
		{"Microsoft 365", Login, 535, "5.7.139 basic authentication is disabled", Settings},
		{"SendGrid", Login, 451, "Authentication failed: no credits left", Temporary},
		{"any", MailFrom, 451, "later", Temporary},
		{"any", MailFrom, 530, "5.7.0 log in first", Settings},
		{"any", MailFrom, 550, "5.7.1 this login doesn't own that address", Settings},
		{"Postfix", MailFrom, 553, "5.1.8 no such domain", Settings},
		{"SendGrid", MailFrom, 550, "Unauthenticated senders are refused", Settings},
		{"any", Data, 554, "5.5.1 nobody to send to", Settings},
		{"any", Data, 503, "not now", Settings},

		// The recipient.
		{"Postfix", RcptTo, 450, "4.2.0 greylisted", Temporary},
		{"Postfix", RcptTo, 550, "5.1.1 <gone@example.com>: not in the table of users", Recipient},
		{"Postfix", RcptTo, 550, "5.1.1 <sender@example.com>: no such user", Recipient},
		{"Postfix", RcptTo, 554, "5.7.1 <gone@example.com>: Recipient address rejected: user unknown", Recipient},
		{"Exim", RcptTo, 550, "Unknown user", Recipient},
		{"Exim", RcptTo, 550, "Unrouteable address", Recipient},
		{"Exim", RcptTo, 550, "no", Recipient},
		{"qmail", RcptTo, 550, "we have no mailbox by that name (#5.1.1)", Recipient},
		{"Microsoft 365", RcptTo, 550, "5.4.1 Recipient address rejected: access denied", Recipient},
		{"Microsoft 365", RcptTo, 550, "5.1.10 recipient not found", Recipient},
		{"Outlook", RcptTo, 550, "5.5.0 not done: mailbox unavailable", Recipient},
		{"Gmail", RcptTo, 550, "5.2.1 The account of this person is inactive", Recipient},
		{"Yahoo", RcptTo, 554, "delivery error: this user doesn't have an account here", Recipient},
		{"IONOS", RcptTo, 550, "not done: mailbox unavailable", Recipient},
		{"null MX", RcptTo, 556, "5.1.10 the domain takes no mail", Recipient},
		{"any", RcptTo, 501, "5.1.3 that is no address", Recipient},
		{"a relay", EndOfData, 550, "5.1.1 no such mailbox", Recipient},

		// The recipient's mailbox, but not for ever.
		{"Postfix", RcptTo, 452, "4.2.2 mailbox is full", Temporary},
		{"Dovecot", RcptTo, 552, "5.2.2 <ops@example.com> quota exceeded (mailbox for user is full)", Temporary},
		{"Gmail", RcptTo, 552, "5.2.2 The recipient's inbox is out of storage space", Temporary},
		{"Gmail", RcptTo, 550, "5.2.1 This person is receiving mail at a rate 5.2.1 that prevents more of it", Temporary},
		{"IONOS", RcptTo, 550, "Quota exceeded", Temporary},
		{"web.de", RcptTo, 550, "this user has exhausted the allowed storage space", Temporary},
		{"Exim", RcptTo, 552, "over the limit", Temporary},
		{"any", EndOfData, 552, "5.2.2 mailbox full", Temporary},
		{"any", EndOfData, 554, "5.3.1 the disk is full", Temporary},
		{"any", EndOfData, 554, "insufficient system storage", Temporary},

		// Our sender, our login or our quota, said to RCPT TO.
		{"any", RcptTo, 501, "syntax", Settings},
		{"any", RcptTo, 503, "5.5.1 MAIL first", Settings},
		{"any", RcptTo, 530, "log in first", Settings},
		{"Postfix", RcptTo, 554, "5.7.1 <ops@example.com>: relay access denied", Settings},
		{"Postfix", RcptTo, 550, "5.1.8 <dmonitor@mon1>: Sender address rejected: no such domain", Settings},
		{"Postfix", RcptTo, 554, "5.7.1 Service unavailable; Client host [192.0.2.1] blocked using a list", Settings},
		{"Exim", RcptTo, 550, "relay not permitted", Settings},
		{"Exim", RcptTo, 550, "Verification failed for <dmonitor@mon1> Unrouteable address Sender verify failed", Settings},
		{"Exim", RcptTo, 550, "Administrative prohibition", Settings},
		{"Exim", RcptTo, 550, "Authentication required", Settings},
		{"sendmail", RcptTo, 550, "Relaying denied", Settings},
		{"qmail", RcptTo, 553, "not in the list of rcpthosts (#5.7.1)", Settings},
		{"Exchange", RcptTo, 550, "5.7.54 can't relay to strangers", Settings},
		{"OVH", RcptTo, 550, "5.7.1 the sending quota of this account is used up", Settings},
		{"cPanel", RcptTo, 550, "Domain example.com has exceeded the max emails per hour limit", Settings},

		// The same, said only after the text.
		{"Microsoft 365", EndOfData, 550, "5.7.60 this client may not send as that sender", Settings},
		{"Microsoft 365", EndOfData, 554, "5.2.252 SendAsDenied; ops@example.com not allowed", Settings},
		{"Microsoft 365", EndOfData, 554, "5.2.0 STOREDRV.Submission.Exception:SendAsDeniedException", Settings},
		{"Microsoft 365", EndOfData, 554, "5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceeded", Settings},
		{"Microsoft 365", EndOfData, 550, "5.7.708 no traffic accepted from this tenant", Settings},
		{"Microsoft 365", EndOfData, 550, "5.1.90 too many recipients today", Settings},
		{"Gmail", EndOfData, 550, "5.4.5 Daily sending quota exceeded", Settings},
		{"Gmail", EndOfData, 550, "5.7.26 this mail has no valid SPF or DKIM", Settings},
		{"Amazon SES", EndOfData, 554, "Message rejected: the address is not verified in region X: dmonitor@example.com", Settings},
		{"Amazon SES", EndOfData, 454, "Throttling failure: daily message quota exceeded", Temporary},
		{"Amazon SES", EndOfData, 554, "Access denied: this user is not authorized to send", Settings},
		{"Postmark", EndOfData, 550, "5.7.1 the From address is no confirmed sender signature: not confirmed", Settings},
		{"SendGrid", EndOfData, 550, "The from address does not match a verified Sender Identity", Settings},
		{"Mailgun", EndOfData, 550, "5.7.1 Sandbox: add the address to the authorized recipients; not allowed to send", Settings},
		{"Mailjet", EndOfData, 550, "the account is suspended", Settings},
		{"any", EndOfData, 503, "what?", Settings},

		// The text.
		{"rspamd", EndOfData, 554, "5.7.1 spam message rejected", Content},
		{"a filter", EndOfData, 550, "5.7.1 one of the links is on a list", Content},
		{"a filter", EndOfData, 554, "I don't like h002", Content},
		{"Gmail", EndOfData, 552, "5.7.0 the content is a security issue", Content},
		{"Gmail", EndOfData, 550, "5.7.1 this is likely unsolicited mail", Content},
		{"Postfix", EndOfData, 552, "5.3.4 message size exceeds the limit", Content},
		{"Exchange", EndOfData, 550, "5.6.0 invalid content", Content},

		// No verdict at all.
		{"any", EndOfData, 451, "4.3.0 disk", Temporary},
		{"any", EndOfData, 0, "EOF", Temporary},
		{"any", EndOfData, 354, "what?", Temporary},
		{"any", EndOfData, 554, "5.7.1 try again later", Temporary},
	} {
		f := &Failure{Step: c.step, Code: c.code, Text: c.text}
		if got := f.Fault(); got != c.want {
			t.Errorf("%s, %v: %v, want %v", c.server, f, got, c.want)
		}
	}
}
