package confdir

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// byMail is the value of subscribe with which a page sends mail to its own subscribers.
const byMail = "mail"

// defaultMailsPerMinute is what Microsoft 365 allows a mailbox.
const defaultMailsPerMinute = 30

// pageMailKeys describe the account through which a page sends that mail.
var pageMailKeys = []string{"smtp_url", "smtp_password", oauthKey, "mail_from", "mails_per_minute"}

// namesMailAccount finds the keys after which somebody may have written a password.
var namesMailAccount = regexp.MustCompile(`(?m)^\s*smtp_`)

// subscribe reads that key. It returns a link, or else the line that asks for mail.
func (l *lines) subscribe(f field) (link string, mailLine int) {
	s, ok := l.one(f)
	if !ok {
		return "", 0
	}
	if strings.EqualFold(s.text, byMail) {
		return "", f.line
	}
	l.fitsPage(s.line, "or write subscribe: mail, and dmonitor keeps the list", events.StatusPage{Subscribe: s.text})
	return s.text, 0
}

// noPageMail reports a mail account in the file of a page that has no subscribers.
func (l *lines) noPageMail(fields []field) {
	at := slices.IndexFunc(fields, func(f field) bool { return slices.Contains(pageMailKeys, f.key) })
	if at >= 0 {
		l.report(fields[at].line, fields[at].key+": is only for mail to subscribers, but the page doesn't have subscribe: mail",
			"add that line, or remove the mail settings; the page's recipients get their mail through the server in "+ClusterFile)
	}
}

// pageMail reads the mail account of a page that has subscribe: mail in a line.
func (l *lines) pageMail(fields []field, line int) *events.PageMail {
	m := &events.PageMail{PerMinute: defaultMailsPerMinute}
	var server, password scalar
	for _, f := range fields {
		switch f.key {
		case "smtp_url":
			server = scalar{strings.TrimSpace(l.word(f)), f.line}
		case "smtp_password":
			password = scalar{strings.TrimSpace(l.word(f)), f.line}
		case "mail_from":
			m.From = l.mailFrom(scalar{strings.TrimSpace(l.word(f)), f.line}, "status@example.com, or Shop status <status@example.com>")
		case "mails_per_minute":
			m.PerMinute = l.mailsPerMinute(f)
		}
	}
	oauth := l.oauth(fields, pageMailSecret)
	if len(l.problems) > 0 { // What follows would miss the lines that are wrong.
		return nil
	}
	if m.From == "" {
		l.report(line, "subscribe: mail needs mail_from", "write the sender, such as mail_from: Shop status <status@example.com>")
	}
	if server.text == "" {
		l.report(line, "subscribe: mail needs smtp_url", "give the page a mail account of its own, such as smtp_url: smtp://status@mail.example.com:587")
		return nil
	}
	account := l.mailAccount(server, password, oauth, pageMailSecret)
	m.SMTPURL = account.url
	m.Secrets = account.names
	if oauth == nil {
		m.Password = l.onlyByName("smtp_password", account.secret)
	} else {
		m.OAuth = &oauth.MailOAuth
		m.OAuth.Secret = l.onlyByName("client_secret", account.secret)
	}
	if len(l.problems) == 0 {
		l.fitsPage(line, "", events.StatusPage{Mail: m})
	}
	return m
}

// onlyByName returns the name of the secret that a value is. A page is published as it is, so its file may have no secret itself.
func (l *lines) onlyByName(key string, value scalar) (name string) {
	switch {
	case value.text == "":
	case isOneSecret(value.text):
		name, _ = nameIn(value.text) // mailAccount has reported a mistake.
	default:
		l.report(value.line, "the file of a page can't have a password or a client secret, only the name of a secret",
			fmt.Sprintf(`write %s: "{{secret.%s}}", and move the value to %s`, key, pageMailSecret, SecretFile(pageMailSecret)))
	}
	return name
}

func (l *lines) mailsPerMinute(f field) int {
	s, ok := l.one(f)
	if !ok {
		return 0
	}
	n, err := strconv.Atoi(s.text)
	if err != nil || n < 1 || n > events.MaxMailsPerMinute {
		l.report(s.line, fmt.Sprintf("%s: %s: want a whole number from 1 to %d", f.key, quoted(s.text), events.MaxMailsPerMinute),
			fmt.Sprintf("write what your mail provider allows, or remove the line for %d", defaultMailsPerMinute))
	}
	return n
}
