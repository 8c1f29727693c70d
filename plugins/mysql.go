package plugins

import (
	"bytes"
	"context"
	"crypto/rsa"
	"crypto/tls"
	"database/sql/driver"
	"errors"
	"fmt"
	"math/big"
	"net"
	"slices"
	"strconv"
	"strings"

	driverof "github.com/go-sql-driver/mysql"
)

const mysqlPort = 3306

// Errors of MySQL and MariaDB with a special meaning here.
const (
	mysqlHostBlocked   = 1129 // ER_HOST_IS_BLOCKED
	mysqlHostRefused   = 1130 // ER_HOST_NOT_PRIVILEGED
	mysqlDBDenied      = 1044 // ER_DBACCESS_DENIED_ERROR
	mysqlDenied        = 1045 // ER_ACCESS_DENIED_ERROR
	mysqlSyntax        = 1064 // ER_PARSE_ERROR
	mysqlTableDenied   = 1142 // ER_TABLEACCESS_DENIED_ERROR
	mysqlColumnDenied  = 1143 // ER_COLUMNACCESS_DENIED_ERROR
	mysqlNeedsRight    = 1227 // ER_SPECIFIC_ACCESS_DENIED_ERROR
	mysqlReadOnly      = 1792 // ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION
	mysqlNoPassword    = 1698 // ER_ACCESS_DENIED_NO_PASSWORD_ERROR
	mysqlNotEncrypted  = 3159 // ER_SECURE_TRANSPORT_REQUIRED
	mysqlLateMariaDB   = 1969 // ER_STATEMENT_TIMEOUT
	mysqlLateMySQL     = 3024 // ER_QUERY_TIMEOUT
	mysqlAccountLocked = 3118 // ER_ACCOUNT_HAS_BEEN_LOCKED
	mysqlExpired       = 1862 // ER_MUST_CHANGE_PASSWORD_LOGIN
	mysqlAuthMode      = 1251 // ER_NOT_SUPPORTED_AUTH_MODE
	mariaDBLocked      = 4151 // ER_ACCOUNT_HAS_BEEN_LOCKED
	mariaDBUserBlocked = 4150 // ER_USER_IS_BLOCKED
	mysqlUserBlocked   = 3955 // ER_USER_ACCESS_DENIED_FOR_USER_ACCOUNT_BLOCKED_BY_PASSWORD_LOCK
	mysqlMustChange    = 1820 // ER_MUST_CHANGE_PASSWORD
	mysqlUserFull      = 1203 // ER_TOO_MANY_USER_CONNECTIONS
	mysqlUserLimit     = 1226 // ER_USER_LIMIT_REACHED
	mysqlNoDatabase    = 1046 // ER_NO_DB_ERROR
	mysqlAmbiguous     = 1052 // ER_NON_UNIQ_ERROR
	mysqlRoutineDenied = 1370 // ER_PROCACCESS_DENIED_ERROR
)

// mysql has the options of check_mysql.
type mysql struct {
	call     *call
	slow     *slow
	port     uint16
	database string
	tls      encryption
	login    login
	query    query
	lag      lag
	used     share

	conn *talk
}

func openMySQL(c *call) func(context.Context) outcome {
	m := &mysql{call: c, slow: slowness(c)}
	c.flags.Uint16VarP(&m.port, "port", "p", mysqlPort, "TCP port")
	c.flags.StringVarP(&m.database, "database", "d", "", "database to connect to (none)")
	m.tls.asks(c, false, "use TLS, and fail if the server doesn't support it")
	m.login.asks(c)
	m.login.asksCleartext(c)
	m.login.asksNagios(c, "username", "u", "password", "")
	c.rewrite = rewriteMySQL
	m.query.asks(c)
	m.lag.asks(c, "a replica is behind by")
	m.used.asks(c, "connections", "the connections")
	c.require(m.check)
	return m.run
}

// run logs in, if there is a login, and runs the queries. Without one it tries a login all the same, which the server
// refuses: a server counts clients that leave after its greeting, and in the end blocks the whole node (max_connect_errors).
func (m *mysql) run(ctx context.Context) outcome {
	if err := m.login.load(); err != nil {
		return broken(err)
	}
	conn, err := m.call.dialTalk(ctx, m.port)
	if err != nil {
		return broken(err)
	}
	conn.mayBe = func(first []byte) bool { return len(first) < 4 || first[3] == 0 } // the first packet has number 0
	m.conn = conn
	defer bound(ctx, conn)()
	conf, err := m.config(conn)
	if err != nil {
		return broken(err)
	}
	connector, err := driverof.NewConnector(conf)
	if err != nil {
		return m.call.misused(err)
	}
	db, err := connect(ctx, connector)
	if err != nil {
		return m.call.answered(m.slow, &m.tls, m.refused(ctx, "before it said whether it accepts clients", err))
	}
	defer db.Close()
	o := good("mysql %s lets %s in", quote(mysqlVersion(m.conn.start())), conf.User)
	if m.login.given() {
		o = m.ask(ctx, db, o)
	}
	return m.call.answered(m.slow, &m.tls, o)
}

func (m *mysql) check() error {
	if !m.login.given() && (m.lag.asked() || m.used.asked()) {
		return errors.New("--lag-… and --connections-… need --login-file")
	}
	return errors.Join(m.login.check(), m.query.check(m.call, &m.login))
}

// rewriteMySQL converts the options -P and -p of Nagios' check_mysql, a port and a password, to ours. As in all plugins, -p
// with a number is a port.
func rewriteMySQL(args []string) []string {
	args = slices.Clone(args)
	for i, a := range args {
		value, attached := strings.CutPrefix(a, "-p")
		if !attached || value == "" && i+1 == len(args) {
			if port, ok := strings.CutPrefix(a, "-P"); ok && port != "" {
				args[i] = "--port=" + port
			} else if ok {
				args[i] = "--port"
			}
			continue
		}
		if value == "" {
			value = args[i+1]
		}
		if _, err := strconv.ParseUint(value, 10, 64); err == nil {
			continue
		}
		args[i] = strings.Replace(a, "-p", "--password=", 1)
		if a == "-p" {
			args[i] = "--password"
		}
	}
	return args
}

// config returns the driver's configuration for a connection. The driver copies it before it dials, but it depends on the
// connection whether the password may be sent unencrypted. So the connection is opened first.
func (m *mysql) config(conn net.Conn) (*driverof.Config, error) {
	conf := driverof.NewConfig()
	conf.User, conf.Passwd, conf.DBName = anonymous, "", m.database
	if m.login.given() {
		conf.User, conf.Passwd = m.login.user, m.login.password
	}
	conf.Net, conf.Addr = "tcp", net.JoinHostPort(m.call.host, strconv.Itoa(int(m.port)))
	conf.Logger = &driverof.NopLogger{}
	conf.AllowCleartextPasswords = m.login.mayLogIn(conn, m.tls.asked()) == nil
	if m.guarded(conn) {
		driverof.RegisterServerPubKey(noKey, &rsa.PublicKey{N: big.NewInt(1), E: 65537})
		conf.ServerPubKey = noKey
	}
	conf.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) {
		if end, ok := ctx.Deadline(); ok {
			_ = conn.SetDeadline(end) // fails only on a closed connection, and then the next read says so
		}
		return conn, nil
	}
	if m.tls.asked() {
		var err error
		if conf.TLS, err = m.tls.config(m.call.host); err != nil {
			return nil, err
		}
		if m.login.given() {
			conf.TLS.MinVersion = tls.VersionTLS12 // older versions aren't good enough for a password
		}
	}
	return conf, nil
}

// noKey names a key that can't encrypt anything. Without TLS, caching_sha2_password and sha256_password encrypt the password
// with the server's key, which the driver accepts from whoever is at the other end of the connection: an attacker in between
// could send one, and read the password. So we make the driver believe that it knows the server's key already, and encrypting with
// that one fails.
const noKey = "none"

// guarded reports whether there is a password that others on the network must not read.
func (m *mysql) guarded(conn net.Conn) bool {
	return m.login.given() && m.login.mayLogIn(conn, m.tls.asked()) != nil
}

func connect(ctx context.Context, connector driver.Connector) (conn driver.Conn, err error) {
	defer rescue(&err)
	return connector.Connect(ctx)
}

// refused returns the outcome of an error from the server, or of a lost connection.
func (m *mysql) refused(ctx context.Context, when string, err error) outcome {
	version := mysqlVersion(m.conn.start())
	reply, ok := errors.AsType[*driverof.MySQLError](err)
	if !ok {
		return m.broke(ctx, when, version, err)
	}
	refusal := fmt.Sprintf("%s (%d)", sentence(reply.Message), reply.Number)
	switch reply.Number {
	case mysqlHostBlocked:
		return unknown("mysql has blocked this node after too many failed connections: %s", refusal)
	case mysqlDenied, mysqlDBDenied, mysqlNoPassword, mysqlHostRefused, mysqlNotEncrypted, mysqlAccountLocked, mysqlExpired, mysqlAuthMode,
		mariaDBLocked, mariaDBUserBlocked, mysqlUserBlocked, mysqlMustChange:
		if !m.login.given() {
			return good("mysql %s accepts connections, and refuses clients without a login: %s", quote(version), refusal)
		}
		return unknown("mysql is up, but refuses the login of this node: %s", refusal)
	case mysqlUserFull, mysqlUserLimit:
		return unknown("mysql is up, but this node's user has reached a limit: %s", refusal)
	case mysqlSyntax, mysqlTableDenied, mysqlColumnDenied, mysqlNeedsRight, mysqlReadOnly, mysqlNoDatabase, mysqlAmbiguous,
		mysqlRoutineDenied: // not a missing database, table, column or function, which may be lost
		return unknown("mysql is up, but refuses the query: %s", refusal)
	case mysqlLateMariaDB, mysqlLateMySQL:
		return fail("mysql had no answer to the query within %s: %s", fineSpan(m.call.budget), refusal)
	}
	return fail("mysql says %s", refusal)
}

// broke returns the outcome of an error that doesn't come from the server.
func (m *mysql) broke(ctx context.Context, when, version string, err error) outcome {
	if version != "" && m.tls.asked() && m.tls.ends.IsZero() && !errors.Is(err, driverof.ErrNoTLS) {
		m.call.course.begin(phaseTLS) // The driver makes the handshake itself, and has seen no certificate.
	}
	switch {
	case version == "":
	case errors.Is(err, driverof.ErrNoTLS):
		return fail("%s has no TLS", portOf(m.conn))
	case errors.Is(err, driverof.ErrCleartextPassword):
		return unknown("mysql is up, but wants the password unencrypted: use --tls, or --cleartext on a network you trust")
	case m.guarded(m.conn) && strings.Contains(err.Error(), "crypto/rsa: "): // see noKey
		return unknown("mysql is up, but the key to encrypt the password may come from somebody else: use --tls, or --cleartext on a network you trust")
	case errors.Is(err, driverof.ErrUnknownPlugin), errors.Is(err, driverof.ErrOldPassword), errors.Is(err, driverof.ErrNativePassword),
		errors.Is(err, driverof.ErrOldProtocol):
		if !m.login.given() {
			return good("mysql %s accepts connections: it asks for a login", quote(version))
		}
		return unknown("mysql is up, but wants a login method that this plugin doesn't support: %v", err)
	case m.tls.asked() && !errors.Is(err, driverof.ErrInvalidConn):
		return m.secondTry(ctx, err)
	}
	if version != "" {
		m.conn.understand()
	}
	return m.call.lost(ctx, m.conn, "MySQL", when, err)
}

// secondTry repeats a failed handshake with oldtls. The driver can't use that connection, so nothing more is checked.
func (m *mysql) secondTry(ctx context.Context, err error) outcome {
	conf, cerr := m.tls.config(m.call.host)
	if cerr != nil {
		return broken(cerr)
	}
	peer, err := m.call.secondTry(ctx, conf, err, func() (net.Conn, error) { return m.call.redial(ctx, m.conn.RemoteAddr(), startMySQL) })
	if err != nil {
		m.call.course.note(err)
		return m.call.insecure(ctx, m.conn, &m.tls, err)
	}
	return halfOf(portOf(m.conn), peer.withoutLogin())
}

// ask runs the queries that need a login.
func (m *mysql) ask(ctx context.Context, db driver.Conn, o outcome) outcome {
	q := &mysqlTalk{ctx, db}
	err := q.prepare(strings.Contains(mysqlVersion(m.conn.start()), "MariaDB"), queryLimit(m.call))
	if err == nil && m.lag.asked() {
		o, err = m.replication(q, o)
	}
	if err == nil && m.used.asked() {
		var used, limit mysqlRow
		if used, err = q.first("SHOW GLOBAL STATUS LIKE 'Threads_connected'"); err == nil {
			limit, err = q.first("SELECT @@max_connections")
		}
		if err == nil {
			o = m.used.judge(o, "connections", used.number(1), limit.number(0))
		}
	}
	if err == nil && m.query.sql != "" {
		var row mysqlRow
		if row, err = q.first(m.query.sql); err == nil {
			value, some := row.at(0)
			o = m.query.judge(o, value, !some, len(row.values) == 0)
		}
	}
	if err != nil {
		return unlessFailed(o, m.refused(ctx, "before it answered a query", err))
	}
	return o
}

// mysqlVersion returns the version in a greeting, and an empty string if this is no greeting. The version follows the
// packet's length and number, and the protocol's number, 10, and ends with a zero byte. MariaDB puts "5.5.5-" before it, for
// old replicas.
func mysqlVersion(first []byte) string {
	if len(first) < 6 || first[3] != 0 || first[4] != 10 {
		return ""
	}
	version, _, _ := bytes.Cut(first[5:], []byte{0})
	return strings.TrimPrefix(string(version), "5.5.5-")
}
