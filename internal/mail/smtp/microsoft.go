package smtp

import (
	"cmp"
	"strings"
)

// Guide is the page of the manual about OAuth and Microsoft 365.
const Guide = "docs/guides/microsoft-365.md"

const (
	useOAuth     = "Microsoft is turning off passwords for SMTP. Log in with smtp_oauth in cluster.yaml instead: see " + Guide
	allowMailbox = "run New-ServicePrincipal with the Object ID from Enterprise applications, and Add-MailboxPermission for the mailbox in DMONITOR_SMTP_URL"
)

// Advice returns the remedy if the failure has one of its own, which says more than its step and fault do; otherwise nothing.
func (f *Failure) Advice() string {
	if f.Code == 0 {
		return f.advice
	}
	if f.Step == Login && f.Fault() == Settings {
		return f.adviceOnLogin()
	}
	return cmp.Or(f.adviceOnPassword(), f.adviceOnMailbox())
}

// says reports whether the reply has one of some texts. They are those of Exchange Online, and don't depend on the server's name, because
// a relay may pass them on.
func (f *Failure) says(texts ...string) bool {
	for _, text := range texts {
		if strings.Contains(f.Text, text) {
			return true
		}
	}
	return false
}

func (f *Failure) adviceOnPassword() string {
	switch {
	case f.byToken:
		return ""
	case f.says("5.7.139") && f.says("credentials were incorrect"):
		return "Correct the user in DMONITOR_SMTP_URL, or the password. " + useOAuth
	case f.says("5.7.139", "5.7.30 Basic authentication"):
		return useOAuth
	}
	return ""
}

func (f *Failure) adviceOnLogin() string {
	switch {
	case !f.byToken:
		return f.adviceOnPassword()
	case f.says("SmtpClientAuthentication is disabled"):
		return "SMTP AUTH is off, and OAuth needs it, too. Run Set-CASMailbox MAILBOX -SmtpClientAuthenticationDisabled $false in Exchange Online"
	case f.says("5.7.139"):
		return "A policy of your Microsoft tenant blocks this login. Check its security defaults, Conditional Access, and SMTP AUTH for the mailbox: see " + Guide
	case f.says("5.7.3 "):
		return "Microsoft issues the token, but doesn't accept it for this mailbox. Check scope, grant admin consent for SMTP.SendAsApp, " + allowMailbox + ": see " + Guide
	}
	return "The mail server refuses a new token, too. Correct the mailbox in DMONITOR_SMTP_URL or scope in smtp_oauth, or allow the client to send from that mailbox"
}

func (f *Failure) adviceOnMailbox() string {
	switch {
	case f.says("SendAsDenied", "5.7.60 ", "5.2.252 "):
		return "The mailbox may not send as this sender. Set DMONITOR_MAIL_FROM to the mailbox in DMONITOR_SMTP_URL, or allow the sender with Add-RecipientPermission"
	case f.says("mailbox logon failure") && f.byToken:
		return "The application may not open the mailbox. In Exchange Online, " + allowMailbox + ": see " + Guide
	case f.says("SubmissionQuotaExceeded"):
		return "The mailbox has reached Microsoft's limit of 10,000 recipients a day. Wait, or give dmonitor a mailbox of its own"
	case f.says("ShutoffQuotaExceeded", "5.2.251 "):
		return "The sender's mailbox is full, because Microsoft keeps each mail in Sent Items. Empty that folder"
	case f.says("Message submission rate", "sender thread limit", "4.3.2 Concurrent connection"):
		return "Microsoft takes 30 mails a minute from a mailbox, through three connections. dmonitor sends the rest later. If that lasts, give it a mailbox of its own"
	}
	return ""
}
