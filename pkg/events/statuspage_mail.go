package events

import (
	"cmp"
	"errors"
	"fmt"
)

// MaxMailsPerMinute is the highest pace at which a status page sends mail to its subscribers.
const MaxMailsPerMinute = 6000

// PageMail is the account through which a status page sends mail to its subscribers.
type PageMail struct {
	SMTPURL   string     `json:"smtp_url"`                  // without a password; it may name secrets
	Password  string     `json:"password_secret,omitempty"` // the name of the secret that has the password
	OAuth     *MailOAuth `json:"smtp_oauth,omitempty"`      // instead of Password
	From      string     `json:"mail_from"`
	PerMinute int        `json:"mails_per_minute"`
	Secrets   []string   `json:"secrets,omitempty"` // all that the account names, sorted
}

// validateMail checks the page's mail account, and whether the page may have one.
func (p *StatusPage) validateMail() error {
	m := p.Mail
	switch {
	case m == nil:
		return nil
	case p.Login:
		return errors.New("mail: a page with a login has no subscribers")
	case p.Subscribe != "":
		return errors.New("mail: the page has a link to subscribe, too")
	case m.PerMinute < 1 || m.PerMinute > MaxMailsPerMinute:
		return fmt.Errorf("mails_per_minute: want 1 to %d", MaxMailsPerMinute)
	}
	return cmp.Or(ValidateLine("smtp_url", m.SMTPURL, maxGlob), ValidateLine("mail_from", m.From, maxGlob), validateNamed(m.Secrets), m.validateLogin())
}

func (m *PageMail) validateLogin() error {
	switch {
	case m.Password == "":
		return m.OAuth.validate()
	case m.OAuth != nil:
		return errors.New("mail: has both a password and smtp_oauth")
	}
	return ValidateSecret(m.Password)
}

// tidied returns a copy as a reader gets it.
func (m *PageMail) tidied() *PageMail {
	if m == nil {
		return nil
	}
	out := *m
	out.Secrets = asSet(m.Secrets)
	if m.OAuth != nil {
		out.OAuth = new(*m.OAuth)
	}
	return &out
}
