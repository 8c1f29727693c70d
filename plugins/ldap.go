package plugins

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	directory "github.com/go-ldap/ldap/v3"
)

const (
	ldapPort  = 389
	ldapsPort = 636
)

// beforeBind says when a conversation ended, if the bind failed.
const beforeBind = "before it answered the bind"

// ldap has the options of check_ldap and check_ldaps.
type ldap struct {
	call   *call
	slow   *slow
	atOnce bool // TLS before anything else
	port   uint16
	tls    encryption
	login  login
	base   string
	filter string
}

func openLDAP(c *call) func(context.Context) outcome  { return newLDAP(c, false).run }
func openLDAPS(c *call) func(context.Context) outcome { return newLDAP(c, true).run }

func newLDAP(c *call, atOnce bool) *ldap {
	l := &ldap{call: c, slow: slowness(c), atOnce: atOnce}
	if atOnce {
		c.flags.Uint16VarP(&l.port, "port", "p", ldapsPort, "TCP port")
		l.tls.on = true
		l.tls.asksTrust(c)
	} else {
		c.flags.Uint16VarP(&l.port, "port", "p", ldapPort, "TCP port")
		l.tls.asks(c, false, "use TLS (StartTLS), and fail if the server doesn't support it")
		l.login.asksCleartext(c)
	}
	l.login.asks(c)
	l.login.asksNagios(c, "bind", "D", "pass", "P")
	c.aliases["starttls"] = "tls" // as in Nagios' check_ldap
	c.flags.StringVarP(&l.base, "base", "b", "", "fail unless there is this entry, such as dc=example,dc=com; with --filter, one below it")
	c.flags.StringVarP(&l.filter, "filter", "f", "", "search for this below --base, such as (uid=jane)")
	c.require(l.checkFilter)
	c.require(l.login.check)
	return l
}

func (l *ldap) checkFilter() error {
	if l.filter == "" {
		return nil
	}
	if _, err := directory.CompileFilter(l.filter); err != nil || l.base == "" {
		return fmt.Errorf("filter %s: want one such as (uid=jane), and --base", quote(l.filter))
	}
	return nil
}

// run binds, anonymously or with the login file, and reads the root entry, which every server has, and the entry for --base.
func (l *ldap) run(ctx context.Context) outcome {
	if err := l.login.load(); err != nil {
		return broken(err)
	}
	if l.login.given() && l.login.password == "" {
		// A server takes a name without a password for nobody, and lets it in: RFC 4513, section 5.1.2.
		return unknown("%s has no password: the server would take that for an anonymous bind", l.login.origin())
	}
	conn, err := l.call.dialTalk(ctx, l.port)
	if err != nil {
		return broken(err)
	}
	defer bound(ctx, conn)()
	if l.tls.asked() {
		l.tls.secret = l.login.given()
		var o outcome
		if conn, o = l.encrypt(ctx, conn); conn == nil {
			return o
		}
	}
	conn.mayBe = func(first []byte) bool { return len(first) == 0 || first[0] == 0x30 } // a sequence: RFC 4511, section 4.1.1
	if l.login.given() {
		if err := l.login.mayLogIn(conn, conn.encrypted); err != nil {
			return broken(err)
		}
	}
	return l.call.answered(l.slow, &l.tls, l.talk(ctx, conn))
}

// encrypt starts TLS, if necessary with StartTLS.
func (l *ldap) encrypt(ctx context.Context, conn *talk) (*talk, outcome) {
	if l.atOnce {
		return l.call.secure(ctx, conn, &l.tls, nil)
	}
	return l.call.upgrade(ctx, conn, &l.tls, "LDAP", startLDAP)
}

func (l *ldap) talk(ctx context.Context, conn *talk) outcome {
	// The connection's own deadline ends the library's attempts; a limit of its own would only hide which side was slow.
	server := directory.NewConn(conn, conn.encrypted)
	server.Start()
	defer server.Close()
	o := good("ldap accepts connections")
	if l.login.given() {
		if err := server.Bind(l.login.user, l.login.password); err != nil {
			return l.refused(ctx, conn, beforeBind, err)
		}
		o = good("ldap lets %s in", quote(l.login.user))
	} else if err := server.UnauthenticatedBind(""); err != nil {
		o = l.refused(ctx, conn, beforeBind, err)
		if o.exit != exitOK || l.base != "" {
			return o
		}
	}
	conn.understand()
	_, err := l.search(server, "", directory.ScopeBaseObject, "(objectClass=*)")
	if directory.IsErrorWithCode(err, directory.LDAPResultNoSuchObject) { // not every server has one
		o.exit, o.text, err = exitWarning, o.text+", but shows no root entry", nil
	}
	if err != nil {
		return l.refused(ctx, conn, "before it answered the search for its root entry", err)
	}
	if l.base == "" {
		return o
	}
	return l.find(ctx, conn, server, o)
}

// find searches for --base and --filter.
func (l *ldap) find(ctx context.Context, conn *talk, server *directory.Conn, o outcome) outcome {
	scope, filter := directory.ScopeBaseObject, "(objectClass=*)"
	what := quote(l.base)
	if l.filter != "" {
		scope, filter = directory.ScopeWholeSubtree, l.filter
		what = quote(l.filter) + " below " + quote(l.base)
	}
	n, err := l.search(server, l.base, scope, filter)
	switch {
	case directory.IsErrorWithCode(err, directory.LDAPResultNoSuchObject), err == nil && n == 0:
		return fail("ldap is up, but finds no %s", what)
	case err != nil:
		return l.refused(ctx, conn, "before it answered the search for "+what, err)
	}
	o.text += " and finds " + what
	return o
}

// search returns the number of entries, 1 if there are more than the server may send.
func (l *ldap) search(server *directory.Conn, base string, scope int, filter string) (int, error) {
	seconds := max(1, int((l.call.budget - time.Since(l.call.start)).Seconds()))
	found, err := server.Search(directory.NewSearchRequest(base, scope, directory.NeverDerefAliases, 1, seconds, false, filter, []string{"1.1"}, nil))
	if directory.IsErrorWithCode(err, directory.LDAPResultSizeLimitExceeded) {
		return 1, nil
	}
	if err != nil {
		return 0, err
	}
	return len(found.Entries), nil
}

// refused returns the outcome of an error from the server, or of a lost connection.
func (l *ldap) refused(ctx context.Context, conn *talk, when string, err error) outcome {
	reply, ok := serverSaid(err)
	if !ok {
		return l.call.lost(ctx, conn, "LDAP", when, err)
	}
	switch {
	case directory.IsErrorAnyOf(err, directory.LDAPResultInvalidCredentials, directory.LDAPResultInappropriateAuthentication,
		directory.LDAPResultInsufficientAccessRights, directory.LDAPResultAuthMethodNotSupported,
		directory.LDAPResultConfidentialityRequired, directory.LDAPResultStrongAuthRequired):
		if l.login.given() {
			return unknown("ldap is up, but refuses the login of this node: %s", reply)
		}
		return l.closed(reply)
	case directory.IsErrorWithCode(err, directory.LDAPResultUnwillingToPerform) && !l.login.given():
		return l.closed(reply) // OpenLDAP's "require authc" says so
	case directory.IsErrorWithCode(err, directory.LDAPResultOperationsError) && !l.login.given() && strings.Contains(reply, "bind"):
		return l.closed(reply) // Active Directory wants "a successful bind" first
	case l.login.given() && when == beforeBind && lockedOut(err, reply):
		return unknown("ldap is up, but refuses the login of this node: %s", reply)
	case when != beforeBind && directory.IsErrorWithCode(err, directory.LDAPResultAdminLimitExceeded):
		return unknown("ldap is up, but the search exceeds a limit for this node: %s", reply)
	case directory.IsErrorAnyOf(err, directory.LDAPResultInvalidDNSyntax, directory.LDAPResultInappropriateMatching):
		return unknown("ldap is up, but doesn't understand the request: %s", reply)
	}
	return fail("ldap says %s", reply)
}

// lockedOut reports whether the answer to a bind says that the account is locked or switched off, as 389 Directory Server does.
func lockedOut(err error, reply string) bool {
	unwilling := directory.IsErrorWithCode(err, directory.LDAPResultUnwillingToPerform)
	return directory.IsErrorWithCode(err, directory.LDAPResultConstraintViolation) || unwilling && mentions(reply, "account", "failed logins")
}

// closed returns the outcome if the server refuses a request without a login.
func (l *ldap) closed(reply string) outcome {
	if l.base != "" {
		return unknown("ldap is up, but doesn't answer that without --login-file: %s", reply)
	}
	return good("ldap accepts connections, and refuses clients without a login: %s", reply)
}

// serverSaid returns the server's own description of an error; false if the error doesn't come from the server.
func serverSaid(err error) (string, bool) {
	reply, ok := errors.AsType[*directory.Error](err)
	if !ok || reply.ResultCode >= directory.ErrorNetwork {
		return "", false
	}
	name := fmt.Sprintf("%s (%d)", directory.LDAPResultCodeMap[reply.ResultCode], reply.ResultCode)
	if reply.Err != nil && reply.Err.Error() != "" {
		name += ", " + sentence(reply.Err.Error())
	}
	return name, true
}
