package confdir

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var providerKeys = []string{"issuer", "client_id", "client_secret", "name", "scopes", "groups_claim", "trust_claim"}

// provider reads login.yaml. Its client secret becomes one of the node's secrets, and so is published only encrypted.
func (r *reader) provider() {
	if _, err := fs.Stat(r.fsys, LoginFile); errors.Is(err, fs.ErrNotExist) && !r.dangling(LoginFile) {
		return
	}
	data, edited, ok := r.read(LoginFile)
	if !ok {
		return
	}
	p, secret, problems := parseProvider(data, r.mode(LoginFile), edited)
	r.problems = append(r.problems, problems...)
	if len(problems) > 0 {
		return
	}
	if !p.HasSecret || r.ownSecret(LoginFile, secret, edited) {
		r.snapshot.Logins.Provider = &p
	}
}

// ownSecret adds the secret that stands in login.yaml or cluster.yaml, under its reserved name. It reports whether there was room.
func (r *reader) ownSecret(name string, value events.SecretValue, edited time.Time) bool {
	if len(r.snapshot.Secrets) == events.MaxSecrets {
		r.report(SecretFile(name), "this node has too many secrets", "move the file to another node")
		return false
	}
	if r.snapshot.Values == nil {
		r.snapshot.Values = map[string]events.SecretValue{}
	}
	r.snapshot.Secrets, r.snapshot.Values[name] = append(r.snapshot.Secrets, events.Secret{Name: name, Edited: edited}), value
	return true
}

// SecretFile returns the file that has a secret.
func SecretFile(name string) string {
	switch name {
	case events.ProviderSecret:
		return LoginFile
	case events.ClusterSecret, events.HeartbeatSecret:
		return ClusterFile
	default:
		return SecretsDir + "/" + name
	}
}

// reservedSecret reports whether a name is that of a secret which stands in login.yaml or cluster.yaml.
func reservedSecret(name string) bool { return !strings.HasPrefix(SecretFile(name), SecretsDir+"/") }

// parseProvider reads login.yaml. No problem quotes a value.
func parseProvider(data []byte, mode fs.FileMode, edited time.Time) (events.Provider, events.SecretValue, Problems) {
	l := &lines{file: LoginFile, secret: true}
	p, secret := events.Provider{Edited: edited}, ""
	for _, f := range l.fields(data, providerKeys) {
		switch f.key {
		case "issuer":
			p.Issuer = l.issuer(f)
		case "client_id":
			p.ClientID = l.word(f)
		case "client_secret":
			secret = l.word(f)
			p.Secrets = l.named(nil, f.key, f.line, secret)
			if strings.Contains(withoutNames(secret), "{{") {
				l.report(f.line, "client_secret: this placeholder doesn't work here", "write {{secret.NAME}}, or the secret itself")
			} else if !byName.MatchString(secret) && mode.Perm()&tooOpen != 0 {
				l.report(f.line, fmt.Sprintf("mode %#o is too open for a secret", mode.Perm()), orByName)
			}
		case "name":
			p.Name = l.word(f)
		case "groups_claim":
			p.GroupsClaim = l.word(f)
		case "trust_claim":
			p.TrustClaim = l.word(f)
			if slices.Contains([]string{"true", "false", "yes", "no", "on", "off"}, strings.ToLower(p.TrustClaim)) {
				l.report(f.line, "trust_claim: want the name of a claim", "write trust_claim: email, or remove the line to accept only verified addresses")
			}
		case "scopes":
			for _, s := range f.vals {
				p.Scopes = append(p.Scopes, strings.Fields(s.text)...)
			}
		}
	}
	p.HasSecret = secret != ""
	switch {
	case len(l.problems) > 0:
	case p.Issuer == "":
		l.report(0, "issuer is missing", "write the address of the identity provider, such as issuer: https://id.example.com")
	case p.ClientID == "":
		l.report(0, "client_id is missing", "register dmonitor at the identity provider, and write the id that it gets there")
	case p.Validate() != nil:
		l.report(0, "scopes: too long, or has control characters", "write for example scopes: [groups]")
	}
	return p, events.NewSecretValue(secret), l.problems
}

func (l *lines) issuer(f field) string {
	text := l.word(f)
	switch u, err := url.Parse(text); {
	case text == "":
	case err != nil || u.Hostname() == "" || u.User != nil || strings.ContainsAny(text, "?#"):
		l.report(f.line, "issuer: want an address without a login, ? and #", "write for example https://id.example.com")
	case !SafeForSecrets(u):
		l.report(f.line, "issuer: want https", "only a provider on this machine may use http")
	case strings.Contains(u.Path, "/.well-known/"):
		l.report(f.line, "issuer: this is the address of the provider's description", "remove /.well-known/openid-configuration")
	}
	return text
}

// SafeForSecrets reports whether nobody on the network can read a request to an address.
func SafeForSecrets(u *url.URL) bool {
	ip, _ := netip.ParseAddr(u.Hostname()) // zero for a name
	return u.Scheme == "https" || u.Scheme == "http" && (ip.IsLoopback() || u.Hostname() == "localhost")
}
