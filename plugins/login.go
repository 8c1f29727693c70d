package plugins

import (
	"fmt"
	"net"
	"strings"
)

// login has the user and password for a server. They come from a file or a secret, never from arguments, which other
// users on this node can read. All plugins use the same format, one line of user:password, because the tools' own files
// (.pgpass, .my.cnf) all differ. The first colon separates: a password may contain more of them, and either part may be
// empty.
type login struct {
	loginSource
	cleartext bool // the password may be sent where others on the way can read it

	user, password string
	bare           [2]string // the same among the arguments, as Nagios' plugins have it
}

// asks declares the options.
func (l *login) asks(c *call) {
	c.flags.StringVar(&l.file, "login-file", "", "file with the login, in one line: user:password; other users must not be able to read it")
	l.asksSecret(c)
}

// asksCleartext declares the option for protocols that also work without TLS.
func (l *login) asksCleartext(c *call) {
	c.flags.BoolVar(&l.cleartext, "cleartext", false, "send the password even if others on the network can read it")
}

// asksNagios declares the options of the Nagios plugins for user and password, so that the error can say where to put them.
func (l *login) asksNagios(c *call, user, u, password, p string) {
	for i, name := range [][2]string{{user, u}, {password, p}} {
		c.flags.StringVarP(&l.bare[i], name[0], name[1], "", "")
		_ = c.flags.MarkHidden(name[0]) // fails only for a flag that isn't there
	}
}

// check returns what is wrong with the options.
func (l *login) check() error {
	if l.bare[0] != "" || l.bare[1] != "" {
		return fmt.Errorf("%w with --login-file, or its name in secrets.d with --login-secret", errBareSecret)
	}
	return nil
}

// load reads the login. Its errors are this node's own and never contain it.
func (l *login) load() error {
	if !l.given() {
		return nil
	}
	line, err := l.read()
	if err != nil {
		return err
	}
	var ok bool
	if l.user, l.password, ok = strings.Cut(line, ":"); !ok || strings.Contains(line, "\x00") {
		return own("%s: want user:password in its first line", l.origin())
	}
	return nil
}

// mayLogIn returns an error if the password would be sent unencrypted and no option allows that. On loopback nobody can read
// it.
func (l *login) mayLogIn(conn net.Conn, encrypted bool) error {
	a, ok := conn.RemoteAddr().(*net.TCPAddr)
	if encrypted || l.cleartext || ok && a.IP.IsLoopback() {
		return nil
	}
	return own("the password would be sent to %s in the clear; use TLS, or --cleartext if nobody else is on the way", portOf(conn))
}
