package named

import (
	"os"
	"reflect"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MailServer is the mail server in cluster.yaml or of a status page, with its secrets.
type MailServer struct {
	URL    string
	Secret events.SecretValue // the password, or the client secret

	TokenURL, ClientID, Scope string // of smtp_oauth
	ByToken                   bool   // the file has smtp_oauth
}

// MailServerAsWritten returns the mail server of a cluster.yaml without its Secret. The other fields may still name secrets.
func MailServerAsWritten(c *events.Cluster) MailServer {
	if o := c.OAuth; o != nil {
		return MailServer{URL: c.SMTPURL, TokenURL: o.TokenURL, ClientID: o.ClientID, Scope: o.Scope, ByToken: true}
	}
	return MailServer{URL: c.SMTPURL}
}

// MailServer returns the mail server of the cluster.yaml in force. The error is an Error if a secret can't be read.
func (s Secrets) MailServer() (MailServer, error) {
	c := s.Catalog.Cluster
	m := MailServerAsWritten(c)
	name := c.Password
	what := "password"
	if m.ByToken {
		name = c.OAuth.Secret
		what = "client secret"
	}
	secret, err := s.mailSecretAsWritten(name, what)
	if err != nil {
		return MailServer{}, err
	}
	return s.fillMailServer(m, secret)
}

// PageMailServerAsWritten is MailServerAsWritten for a status page.
func PageMailServerAsWritten(m *events.PageMail) MailServer {
	return MailServerAsWritten(&events.Cluster{SMTPURL: m.SMTPURL, OAuth: m.OAuth})
}

// PageMailServer returns the mail server of a status page. The error is an Error if a secret can't be read.
func (s Secrets) PageMailServer(m *events.PageMail) (MailServer, error) {
	secret := "" // As a placeholder, it can't name the password that stands in cluster.yaml.
	switch {
	case m.OAuth != nil:
		secret = "{{secret." + m.OAuth.Secret + "}}"
	case m.Password != "":
		secret = "{{secret." + m.Password + "}}"
	}
	return s.fillMailServer(PageMailServerAsWritten(m), secret)
}

// fillMailServer puts the secrets into a mail server and its secret, both as written.
func (s Secrets) fillMailServer(m MailServer, secret string) (MailServer, error) {
	var err error
	for _, text := range []*string{&m.URL, &secret, &m.TokenURL, &m.ClientID, &m.Scope} {
		if *text, err = s.Text(*text); err != nil {
			return MailServer{}, err
		}
	}
	if m.ByToken { // People copy it from a web page. Unlike a password, it never begins or ends with a space.
		secret = strings.TrimSpace(secret)
	}
	m.Secret = events.NewSecretValue(secret)
	return m, nil
}

// mailSecretAsWritten returns the value of smtp_password or client_secret. If the cluster can't carry it, this node's own copy of the file
// counts, but only if that would send it to the same place.
func (s Secrets) mailSecretAsWritten(name, what string) (string, error) {
	if name == "" {
		return "", nil
	}
	if name != events.ClusterSecret {
		return "{{secret." + name + "}}", nil
	}
	c := s.Catalog.Cluster
	text, why := s.openOwn(c.Sealed, name, what)
	if why == nil {
		return text, nil
	}
	own, _ := confdir.ReadCluster(os.DirFS(s.Config)) // The scheduler reports its problems.
	if secret, ok := own.Values[name]; ok && own.Cluster.SMTPURL == c.SMTPURL && reflect.DeepEqual(own.Cluster.OAuth, c.OAuth) {
		return secret.Reveal(), nil
	}
	return "", why
}
