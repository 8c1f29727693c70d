package smtp

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"os"
	"strings"
)

// Values of the tls= option.
const (
	tlsOffered  = "offered"  // STARTTLS if the server has it
	tlsRequired = "required" // STARTTLS or nothing
	tlsOff      = "off"      // no STARTTLS
)

// maxPassword limits the size of a password file, in bytes.
const maxPassword = 4096

// server is a mail server, as DMONITOR_SMTP_URL describes it.
type server struct {
	host, port   string
	implicit     bool   // TLS from the first byte
	tls          string // one of the values above; ignored with implicit
	verify       string // "yes" or "no"; empty if the address doesn't say
	user         string // empty: no login
	password     string
	passwordFile string // used instead of password, if set
	secretUser   bool
	byToken      bool // OAuth replaces the password
}

const smtpURLHint = "want smtp://HOST:25, smtps://HOST:465 or smtp://USER:PASSWORD@HOST:587, special characters in user and password percent-encoded"

// parse returns the server with what DMONITOR_SMTP_URL says. No error quotes the URL, or the standard library's error about it, because the
// password may be in there.
func (s server) parse(raw string) (server, error) {
	u, err := url.Parse(raw)
	if err != nil {
		return server{}, errors.New("DMONITOR_SMTP_URL: not a URL; " + smtpURLHint + " (or the password in DMONITOR_SMTP_PASSWORD_FILE)")
	}
	s.host, s.port, s.tls = u.Hostname(), u.Port(), tlsOffered
	switch u.Scheme {
	case "smtp":
		s.port = cmp.Or(s.port, "25")
	case "smtps":
		s.port, s.implicit = cmp.Or(s.port, "465"), true
	default:
		return server{}, errors.New("DMONITOR_SMTP_URL: neither smtp:// nor smtps://; " + smtpURLHint)
	}
	if s.host == "" {
		return server{}, errors.New("DMONITOR_SMTP_URL: no host; " + smtpURLHint)
	}
	if strings.Trim(u.Path, "/") != "" || u.Fragment != "" {
		return server{}, errors.New("DMONITOR_SMTP_URL: something follows the host; " + smtpURLHint)
	}
	if err := s.options(u); err != nil {
		return server{}, err
	}
	return s, s.login(u)
}

// options reads the part after the question mark. It refuses unknown options, because a misspelt one would be less safe than it
// looks.
func (s *server) options(u *url.URL) error {
	values, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return errors.New("DMONITOR_SMTP_URL: options can't be read; want ?tls=required and the like")
	}
	for name, all := range values {
		value := all[len(all)-1]
		switch {
		case name == "tls" && (value == tlsOffered || value == tlsRequired || value == tlsOff) && !s.implicit:
			s.tls = value
		case name == "tls" && value == tlsRequired && s.implicit: // smtps always uses TLS.
		case name == "verify" && (value == "yes" || value == "no"):
			s.verify = value
		default:
			return errors.New("DMONITOR_SMTP_URL: an option is not known; there are tls=offered, tls=required, tls=off (smtp:// only), verify=yes and verify=no")
		}
	}
	return nil
}

// login reads user and password.
func (s *server) login(u *url.URL) error {
	s.user = u.User.Username()
	apart := s.passwordFile != "" || s.password != ""
	inside, given := u.User.Password()
	if s.byToken {
		return s.checkForToken(given || apart)
	}
	if given {
		s.password = inside
	}
	switch {
	case s.user == "" && given:
		return errors.New("DMONITOR_SMTP_URL: a password without a user; " + smtpURLHint)
	case s.user == "" && apart:
		return errors.New("DMONITOR_SMTP_PASSWORD_FILE is set, but DMONITOR_SMTP_URL names no user; want smtp://USER@HOST:587")
	case s.user == "":
		return nil
	case given && apart:
		return errors.New("there is a password in DMONITOR_SMTP_URL and another in DMONITOR_SMTP_PASSWORD_FILE; leave one out")
	case !given && !apart:
		return errors.New("DMONITOR_SMTP_URL names a user, but no password; put it in the file that DMONITOR_SMTP_PASSWORD_FILE names")
	case s.tls == tlsOff && !s.implicit && !s.loopback():
		return errors.New("DMONITOR_SMTP_URL: tls=off would send the password in the clear; leave it out, or use smtps://")
	}
	_, err := s.secret()
	return err
}

// checkForToken returns what keeps a token from being used.
func (s *server) checkForToken(hasPassword bool) error {
	switch {
	case hasPassword:
		return errors.New("DMONITOR_SMTP_URL has a password, but smtp_oauth logs in without one; leave one out")
	case s.user == "":
		return errors.New("DMONITOR_SMTP_URL names no mailbox for smtp_oauth; want smtp://monitor%40example.com@HOST:587")
	case s.tls == tlsOff && !s.implicit && !s.loopback():
		return errors.New("DMONITOR_SMTP_URL: tls=off would send the token in the clear; leave it out, or use smtps://")
	}
	return nil
}

// secret returns the password. It is read from its file each time, so that it can be changed without a restart.
func (s *server) secret() (string, error) {
	if s.passwordFile == "" {
		return s.password, nil
	}
	data, err := os.ReadFile(s.passwordFile)
	if err != nil {
		return "", fmt.Errorf("DMONITOR_SMTP_PASSWORD_FILE: %w", err)
	}
	first, _, _ := bytes.Cut(data, []byte("\n"))
	password := strings.TrimSuffix(string(first), "\r")
	if password == "" || len(password) > maxPassword {
		return "", fmt.Errorf("DMONITOR_SMTP_PASSWORD_FILE: %s: first line has %d bytes; want the password, at most %d", s.passwordFile, len(password), maxPassword)
	}
	return password, nil
}

// acceptsAnyCertificate reports whether TLS is used without verifying the server. If a mail would be sent without TLS, too, verifying
// protects nothing: somebody in between could as well remove the offer.
func (s *server) acceptsAnyCertificate() bool {
	if s.verify != "" {
		return s.verify == "no"
	}
	return !s.needsTLS()
}

func (s *server) needsTLS() bool { return s.implicit || s.tls == tlsRequired || s.user != "" }

// loopback reports whether the server's name is one of this host.
func (s *server) loopback() bool {
	if a, err := netip.ParseAddr(s.host); err == nil {
		return a.Unmap().IsLoopback()
	}
	return strings.EqualFold(s.host, "localhost")
}

func (s *server) addr() string { return net.JoinHostPort(s.host, s.port) }

// String describes the server for the log, without its password.
func (s *server) String() string {
	how := "STARTTLS " + s.tls
	if s.implicit {
		how = "TLS"
	}
	if s.verify == "no" {
		how += ", any certificate"
	}
	if s.user != "" && !s.secretUser {
		how += ", as " + s.user
	}
	if s.byToken {
		how += ", with OAuth"
	}
	return fmt.Sprintf("%s (%s)", s.addr(), how)
}
