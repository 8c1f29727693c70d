package confdir

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mailServer checks smtp_url and smtp_password. It returns the address without a password, and the password from either of them.
func (l *lines) mailServer(server, password scalar, suggested string) (string, scalar) {
	if server.text == "" {
		if password.text != "" {
			l.report(password.line, "smtp_password: there is no smtp_url", "write the server that it is for, such as smtp_url: smtp://USER@mail.example.com:587")
		}
		return "", scalar{}
	}
	if isOneSecret(server.text) {
		return server.text, password
	}
	u := l.serverURL(server)
	if u == nil {
		return "", scalar{}
	}
	address := server.text
	if _, inside := u.User.Password(); inside {
		if password.text != "" {
			l.report(password.line, "smtp_password: smtp_url has a password, too", "leave one out")
		}
		address, password.text = cutPassword(address)
		password.line = server.line
	}
	switch user, named := u.User.Username(), byName.MatchString(address); {
	case user == "" && password.text != "" && !(named && u.User == nil):
		l.report(server.line, "smtp_url: names no user for the password", "write smtp://USER@HOST:587")
	case u.User != nil && password.text == "" && !named:
		l.report(server.line, "smtp_url: names a user, but there is no password",
			`add smtp_password: "{{secret.`+suggested+`}}", and write the password to `+SecretFile(suggested))
	case user != "" && u.Query().Get("tls") == "off" && !isLoopback(u.Hostname()):
		l.report(server.line, "smtp_url: tls=off would send the password in the clear", "leave it out, or use smtps://")
	}
	return address, password
}

// isOneSecret reports whether a value is only {{secret.NAME}}. Only a node that has the secret can check such a value.
func isOneSecret(text string) bool { return byName.FindString(text) == text }

// serverURL parses smtp_url, with a digit for each secret. It reports a mistake, and then returns nil.
func (l *lines) serverURL(server scalar) *url.URL {
	u, err := url.Parse(withoutNames(server.text))
	if err != nil {
		u = &url.URL{}
	}
	if message, remedy := mailServerMistake(u); message != "" {
		l.report(server.line, "smtp_url: "+message, remedy)
		return nil
	}
	return u
}

// mailServerMistake returns what is wrong with the form of a mail server's address. The mailer has the same rules for DMONITOR_SMTP_URL.
func mailServerMistake(u *url.URL) (message, remedy string) {
	if u.Scheme != "smtp" && u.Scheme != "smtps" || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" || u.Fragment != "" {
		return "not the address of a mail server", "write smtp://HOST:25, smtps://HOST:465 or smtp://USER@HOST:587, and the password as smtp_password"
	}
	if err := setting.ValidatePort(u); err != nil {
		return err.Error(), "most servers have 587, or 465 with smtps://"
	}
	known := []string{"tls=required", "verify=yes", "verify=no"}
	if u.Scheme == "smtp" {
		known = append(known, "tls=offered", "tls=off")
	}
	seen := map[string]bool{}
	for option := range strings.SplitSeq(u.RawQuery, "&") {
		name, _, _ := strings.Cut(option, "=")
		if option != "" && (seen[name] || !slices.Contains(known, option)) {
			return "an option is not known, or is there twice", "there are " + strings.Join(known, ", ")
		}
		seen[name] = true
	}
	return "", ""
}

// cutPassword takes the password out of a valid address that has one.
func cutPassword(address string) (without, password string) {
	start, end := strings.Index(address, "://")+len("://"), strings.LastIndexByte(address, '@')
	user, encoded, _ := strings.Cut(address[start:end], ":")
	password, _ = url.PathUnescape(encoded) // The address is valid.
	return address[:start] + user + address[end:], password
}

func isLoopback(host string) bool {
	ip, _ := netip.ParseAddr(host) // zero for a name
	return ip.Unmap().IsLoopback() || strings.EqualFold(host, "localhost")
}

// maxPageURL leaves room for the names of host and test in a line of a mail.
const maxPageURL = 300

// PageURL checks the address of the page, and returns it without a slash at its end. An empty one stays empty.
func PageURL(s string) (string, error) {
	return baseURL(s, "the address at which people open the page, such as https://monitor.example.com")
}

// baseURL is PageURL for any address to which paths are added. wanted describes it.
func baseURL(s, wanted string) (string, error) {
	if s == "" {
		return "", nil
	}
	u, err := url.Parse(s)
	valid := err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != ""
	switch {
	case valid && u.User != nil, !valid && strings.Contains(s, "@"):
		return "", errors.New("an address with a login would be in every notification; remove it")
	case !valid:
		return "", fmt.Errorf("%q: want %s", s, wanted)
	case u.RawQuery != "" || u.Fragment != "" || u.ForceQuery:
		return "", fmt.Errorf("%q: want the address of the first page, without ? and #", s)
	case len(s) > maxPageURL:
		return "", fmt.Errorf("%d bytes: at most %d are allowed", len(s), maxPageURL)
	}
	if err := setting.ValidatePort(u); err != nil {
		return "", fmt.Errorf("%q: %w", s, err)
	}
	if ascii, ok := ASCIIHost(u.Hostname()); ok {
		u.Host = strings.Replace(u.Host, u.Hostname(), ascii, 1)
	}
	if err := events.ValidateHost(u.Hostname()); err != nil {
		return "", err
	}
	return strings.TrimRight(u.String(), "/"), nil
}
