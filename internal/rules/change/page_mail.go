package change

import (
	"slices"
	"strconv"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// subscribing returns how people subscribe to a page. A page without mail has only the one setting, so that it keeps the fingerprint that
// the audit has stored.
func subscribing(p *events.StatusPage) []Setting {
	m := p.Mail
	if m == nil {
		return []Setting{{"subscribe", p.Subscribe, ByValue}}
	}
	return append([]Setting{
		{"subscribe", "mail", ByValue},
		{"smtp_url", m.SMTPURL, ByName}, // At some providers the user's name is the token.
		{"the secret of smtp_password", m.Password, ByValue},
		{"mail_from", m.From, ByValue},
		{"mails_per_minute", strconv.Itoa(m.PerMinute), ByValue},
		{"secrets", set(m.Secrets), ByValue},
	}, oauth(&events.Cluster{OAuth: m.OAuth})...)
}

// subscriberEffects says whether a page begins or stops to mail subscribers.
func subscriberEffects(old, next *events.StatusPage) []string {
	switch {
	case old.Mail == nil && next.Mail != nil:
		return []string{"anybody can subscribe by mail"}
	case old.Mail != nil && next.Mail == nil:
		return []string{"its subscribers get no more mail, not even the end of an open incident"}
	}
	return nil
}

// pagesWith returns the mail accounts of status pages that name a secret.
func pagesWith(c *events.Catalog, secret string) (users []string) {
	for _, p := range c.Pages {
		if p.Mail != nil && slices.Contains(p.Mail.Secrets, secret) {
			users = append(users, "the mail to the subscribers of "+p.Name)
		}
	}
	return users
}
