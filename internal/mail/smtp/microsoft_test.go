package smtp

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/token"
)

// The replies are from Microsoft's documents and from public bug reports. None may count against the recipient or the text.
func TestRemediesForMicrosoft(t *testing.T) {
	t.Parallel()
	const unsuccessful = "5.7.139 Authentication unsuccessful, "
	for _, c := range []struct {
		Failure
		fault  Fault
		remedy string
	}{
		{Failure{Step: Login, Code: 535, Text: unsuccessful + "basic authentication is disabled."}, Settings, "Log in with smtp_oauth"},
		{Failure{Step: Login, Code: 535, Text: unsuccessful + "SmtpClientAuthentication is disabled for the Tenant."}, Settings, "Log in with smtp_oauth"},
		{Failure{Step: Login, Code: 535, Text: unsuccessful + "the user credentials were incorrect."}, Settings, "or the password. Microsoft"},
		{Failure{Step: MailFrom, Code: 550, Text: "5.7.30 Basic authentication is not supported for Client Submission."}, Settings, "Log in with smtp_oauth"},
		{Failure{Step: Login, Code: 535, Text: "5.7.8 no"}, Settings, "DMONITOR_SMTP_PASSWORD_FILE"},

		{Failure{byToken: true, Step: Login, Code: 535, Text: unsuccessful + "SmtpClientAuthentication is disabled for the Mailbox."}, Settings, "Set-CASMailbox"},
		{Failure{byToken: true, Step: Login, Code: 535, Text: unsuccessful + "the request did not meet the criteria"}, Settings, "Conditional Access"},
		{Failure{byToken: true, Step: Login, Code: 535, Text: "5.7.3 Authentication unsuccessful [FR0P281CA0001]"}, Settings, "SMTP.SendAsApp"},
		{Failure{byToken: true, Step: Login, Code: 535, Text: "5.7.8 no"}, Settings, "refuses a new token, too"},
		{Failure{byToken: true, Step: Login, Code: 451, Text: "4.7.0 Temporary server error."}, Temporary, "The log of the mail server"},
		{Failure{byToken: true, Step: EndOfData, Code: 430, Text: "4.2.0 STOREDRV; mailbox logon failure; STOREDRV.Submission.Exception"}, Temporary, "Add-MailboxPermission"},

		{Failure{Step: EndOfData, Code: 554, Text: "5.2.252 SendAsDenied; a@example.com not allowed to send as b@example.com;"}, Settings, "Add-RecipientPermission"},
		{Failure{Step: EndOfData, Code: 550, Text: "5.7.60 SMTP; Client does not have permissions to send as this sender"}, Settings, "Add-RecipientPermission"},
		{Failure{Step: EndOfData, Code: 554, Text: "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException"}, Settings, "10,000 recipients"},
		{Failure{Step: EndOfData, Code: 554, Text: "5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException.MapiExceptionShutoffQuotaExceeded"}, Settings, "Sent Items"},
		{Failure{Step: EndOfData, Code: 550, Text: "5.2.251 Sender throttled due to continuous mailbox full errors."}, Settings, "Sent Items"},
		{Failure{Step: RcptTo, Code: 550, Text: "5.2.255 Sender throttled due to continuous invalid recipients errors."}, Settings, "sending limit"},
		{Failure{Step: MailFrom, Code: 421, Text: "4.4.2 Message submission rate for this client has exceeded the configured limit"}, Temporary, "30 mails a minute"},
		{Failure{Step: EndOfData, Code: 432, Text: "4.3.2 Concurrent connections limit exceeded."}, Temporary, "three connections"},
	} {
		if c.Fault() != c.fault || !strings.Contains(c.Remedy(), c.remedy) {
			t.Errorf("%v: %v. %s", &c.Failure, c.Fault(), c.Remedy())
		}
	}
	if f := (&Failure{Step: EndOfData, Code: 432}); !f.isBusy() {
		t.Error("the pool doesn't learn Microsoft's limit of connections")
	}
}

func TestNotes(t *testing.T) {
	t.Parallel()
	const (
		server = "smtp://monitor%40example.com@SMTP.office365.com:587"
		entra  = "https://login.microsoftonline.com/"
		scope  = "https://outlook.office365.com/.default"
		good   = entra + "example.com/oauth2/v2.0/token"
	)
	with := func(address, secret, scope string) Options {
		return Options{URL: server, OAuth: &token.Client{URL: address, ID: "id", Secret: secret, Scope: scope}}
	}
	for _, c := range []struct {
		o          Options
		from, want string
	}{
		{with(good, "s3cret", scope), "Monitoring <Monitor@example.com>", ""},
		{with("https://id.example.com/token", "s3cret", ""), "", ""},
		{Options{URL: "smtp://me@mail.example.com", Password: "s3cret"}, "other@example.com", ""},
		{Options{URL: "smtp://smtp.office365.com"}, "", ""},
		{Options{URL: server, Password: "s3cret"}, "", "logs in with a password"},
		{with(good, "s3cret", scope), "other@example.com", "the sender is not the mailbox"},
		{with(entra+"TENANT/oauth2/v2.0/token", "s3cret", scope), "", "token_url:"},
		{with(entra+"example.com/oauth2/v2.0/authorize", "s3cret", scope), "", "token_url:"},
		{with(good, "s3cret", "https://graph.microsoft.com/.default"), "", "scope:"},
		{with(good, "6f1d0c5e-9a7b-42d3-b8e0-a4c7d2f95e13", scope), "", "Secret ID"},
	} {
		notes := Notes(c.o, c.from)
		if len(notes) != min(len(c.want), 1) || !strings.Contains(strings.Join(notes, ""), c.want) {
			t.Errorf("%+v: %q, want %q", c.o, notes, c.want)
		}
	}
}
