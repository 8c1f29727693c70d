package confdir

import (
	"net/mail"
	"strings"
)

// The names that remedies suggest for the secret of a mail account. They differ, so that nobody overwrites the one with the other.
const (
	clusterMailSecret = "smtp"
	pageMailSecret    = "status-mail"
)

// mailAccount is how cluster.yaml or a status page logs in to a mail server.
type mailAccount struct {
	url    string   // without a password
	secret scalar   // the password or the client secret, as written
	names  []string // the secrets that the settings name, sorted
}

// mailAccount checks smtp_url, smtp_password and smtp_oauth together. Suggested is the name of a secret, for remedies.
func (l *lines) mailAccount(server, password scalar, oauth *oauthLogin, suggested string) (a mailAccount) {
	secretKey := "smtp_password"
	if oauth == nil {
		a.url, a.secret = l.mailServer(server, password, suggested)
	} else {
		secretKey = "client_secret"
		a = mailAccount{url: l.oauthServer(server, password, oauth), secret: oauth.secret, names: oauth.names}
	}
	a.names = l.named(a.names, "smtp_url", server.line, a.url)
	a.names = l.named(a.names, secretKey, a.secret.line, a.secret.text)
	return a
}

// mailFrom checks the value of mail_from, unless it is empty.
func (l *lines) mailFrom(from scalar, examples string) string {
	_, err := mail.ParseAddress(from.text)
	switch {
	case from.text == "":
	case strings.Contains(from.text, "{{"):
		l.report(from.line, "mail_from: placeholders don't work here", "write the value itself; it is no secret")
	case err != nil:
		l.report(from.line, "mail_from: want one mail address", "write for example "+examples)
	}
	return from.text
}
