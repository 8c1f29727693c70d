package smtp

import (
	"net/mail"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/token"
)

// Mailbox returns the address that OAuth logs in to. It is empty for another login, and for a user's name that is no address or is secret.
func (c *Client) Mailbox() string {
	if a, err := mail.ParseAddress(c.server.user); err != nil || a.Address != c.server.user || !c.server.byToken || c.server.secretUser {
		return ""
	}
	return c.server.user
}

// Notes returns what is valid in the options, but what Microsoft would refuse. From is the sender that people have set, if any. The notes
// contain no values.
func Notes(o Options, from string) (notes []string) {
	c, err := New(o)
	if err != nil || c.server.user == "" {
		return nil
	}
	if o.OAuth != nil {
		notes = notesOnEntra(*o.OAuth)
	}
	if !slices.Contains(microsoftServers, strings.ToLower(strings.TrimSuffix(c.server.host, "."))) {
		return notes
	}
	if o.OAuth == nil {
		notes = append(notes, "DMONITOR_SMTP_URL logs in with a password. "+useOAuth)
	}
	if a, err := mail.ParseAddress(from); err == nil && !strings.EqualFold(a.Address, c.server.user) {
		notes = append(notes, "the sender is not the mailbox in DMONITOR_SMTP_URL; Microsoft refuses that, unless Add-RecipientPermission allows it")
	}
	return notes
}

// microsoftServers are the names at which Exchange Online and Outlook.com take mail from a login.
var microsoftServers = []string{"smtp.office365.com", "smtp-legacy.office365.com", "outlook.office365.com", "smtp.office365.us", "smtp-mail.outlook.com", "smtp.outlook.com"}

// notesOnEntra returns the usual mistakes in a client of Microsoft Entra.
func notesOnEntra(c token.Client) (notes []string) {
	u, err := url.Parse(c.URL)
	if err != nil || !strings.EqualFold(u.Hostname(), "login.microsoftonline.com") {
		return nil
	}
	tenant, rest, _ := strings.Cut(strings.ToLower(strings.Trim(u.Path, "/")), "/")
	if slices.Contains([]string{"tenant", "common", "organizations", "consumers"}, tenant) || rest != "oauth2/v2.0/token" {
		notes = append(notes, "token_url: Microsoft needs https://login.microsoftonline.com/TENANT/oauth2/v2.0/token, with your Directory (tenant) ID for TENANT")
	}
	if !slices.Contains([]string{"https://outlook.office365.com/.default", "https://outlook.office.com/.default"}, c.Scope) {
		notes = append(notes, "scope: Microsoft's mail server needs https://outlook.office365.com/.default")
	}
	if isGUID(c.Secret) {
		notes = append(notes, "client_secret looks like the Secret ID; Microsoft needs the secret's Value")
	}
	return notes
}

func isGUID(s string) bool {
	return len(s) == 36 && strings.Count(s, "-") == 4 && strings.Trim(s, "0123456789abcdefABCDEF-") == ""
}
