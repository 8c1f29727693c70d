package plugins

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
)

const (
	postgresPort = 5432
	// anonymous is the user that is asked for where there is no login file; servers name it in their logs.
	anonymous = "dmonitor"
)

// postgres has the options of check_postgres.
type postgres struct {
	call     *call
	slow     *slow
	port     uint16
	database string
	tls      encryption
	login    login
	query    query
	role     oneOf
	lag      lag
	used     share
}

func openPostgres(c *call) func(context.Context) outcome {
	p := &postgres{call: c, slow: slowness(c), role: oneOf{words: [2]string{"primary", "standby"}}}
	c.flags.Uint16VarP(&p.port, "port", "p", postgresPort, "TCP port")
	c.flags.StringVarP(&p.database, "database", "d", "postgres", "database to connect to")
	p.tls.asks(c, false, "use TLS, and fail if the server doesn't support it")
	p.login.asks(c)
	p.login.asksCleartext(c)
	p.query.asks(c)
	c.flags.Var(&p.role, "role", "fail if the server isn't this: primary or standby; needs --login-file")
	p.lag.asks(c, "a standby is behind by")
	p.used.asks(c, "connections", "the connections")
	c.require(p.check)
	return p.run
}

// run logs in, if there is a login, and runs the queries.
func (p *postgres) run(ctx context.Context) outcome {
	if err := p.login.load(); err != nil {
		return broken(err)
	}
	conn, err := p.call.dialTalk(ctx, p.port)
	if err != nil {
		return broken(err)
	}
	defer bound(ctx, conn)()
	if p.tls.asked() {
		p.tls.secret = p.login.given()
		var o outcome
		if conn, o = p.call.upgrade(ctx, conn, &p.tls, "PostgreSQL", startPostgres); conn == nil {
			return o
		}
	}
	s := newPostgresTalk(conn)
	o, in := p.enter(ctx, s)
	if in {
		o = p.ask(ctx, s, o)
		s.leave()
	}
	return p.call.answered(p.slow, &p.tls, o)
}

func (p *postgres) check() error {
	if !p.login.given() && (p.role.value != "" || p.lag.asked() || p.used.asked()) {
		return errors.New("--role, --lag-… and --connections-… need --login-file")
	}
	return p.query.check(p.call, &p.login)
}

// enter starts a session. It returns true when the server has accepted the login, and otherwise the outcome.
func (p *postgres) enter(ctx context.Context, s *postgresTalk) (o outcome, in bool) {
	user := p.login.user
	if !p.login.given() {
		user = anonymous
	}
	const when = "before it said whether it accepts clients"
	if err := s.startUp(user, p.database); err != nil {
		return p.call.lost(ctx, s.conn, "PostgreSQL", when, err), false
	}
	for accepted := false; ; {
		m, err := s.receive()
		if err != nil {
			return p.refused(ctx, s, when, err), false
		}
		switch m := m.(type) {
		case *pgproto3.AuthenticationOk:
			accepted, err = true, s.trusted()
		case *pgproto3.AuthenticationSASLContinue:
			err = s.prove(m)
		case *pgproto3.AuthenticationSASLFinal:
			err = s.finish(m)
		case pgproto3.AuthenticationResponseMessage:
			if !p.login.given() {
				return good("postgres accepts connections: it asks user %s for %s", anonymous, wanted(m)), false
			}
			err = s.authenticate(m, &p.login)
		case *pgproto3.NegotiateProtocolVersion, *pgproto3.NoticeResponse:
		case *pgproto3.ReadyForQuery:
			if accepted {
				return good("postgres %s lets %s in", quote(s.version), user), true
			}
			err = errOrder
		default:
			if !accepted {
				err = errOrder
			}
		}
		if err != nil {
			return p.refused(ctx, s, when, err), false
		}
		s.conn.understand()
	}
}

// wanted returns what a server requires from a client.
func wanted(m pgproto3.AuthenticationResponseMessage) string {
	switch m := m.(type) {
	case *pgproto3.AuthenticationCleartextPassword:
		return "a password (in the clear)"
	case *pgproto3.AuthenticationMD5Password:
		return "a password (md5)"
	case *pgproto3.AuthenticationSASL:
		return "a password (" + quote(strings.Join(m.AuthMechanisms, ", ")) + ")"
	}
	return "a ticket (GSSAPI)"
}

// refused returns the outcome of an error from the server, or of a lost connection.
func (p *postgres) refused(ctx context.Context, s *postgresTalk, when string, err error) outcome {
	if errors.Is(err, errOtherLogin) && !p.login.given() {
		return good("postgres accepts connections: it asks user %s for a login", anonymous)
	}
	refusal, ok := errors.AsType[*postgresError](err)
	if !ok {
		return p.call.lost(ctx, s.conn, "PostgreSQL", when, err)
	}
	switch {
	case refusal.aboutLogin() && !p.login.given():
		return good("postgres answers, and refuses clients without a login: %s", refusal)
	case refusal.lacksDatabase() && !p.login.given():
		return good("postgres answers: %s", refusal)
	case refusal.lacksDatabase() && !p.call.flags.Changed("database"):
		return unknown("postgres is up, but lacks the default database; name one with --database: %s", refusal)
	case refusal.aboutLogin():
		return unknown("postgres is up, but refuses the login of this node: %s", refusal)
	case refusal.limitsRole():
		return unknown("postgres is up, but allows no more connections of this node's user: %s", refusal)
	case refusal.aboutQuery():
		return unknown("postgres is up, but refuses the query: %s", refusal)
	case refusal.code == "57014": // query_canceled
		return fail("postgres had no answer to the query within %s: %s", fineSpan(p.call.budget), refusal)
	}
	return fail("postgres says %s", refusal)
}

// The queries after the login. A standby that has replayed everything its receiver has got isn't behind, however long ago
// that was; one without a receiver can't know. Columns of others' sessions are hidden from users outside pg_monitor, but
// not their databases.
const (
	postgresState = `SELECT pg_is_in_recovery(),
 EXISTS (SELECT FROM pg_stat_wal_receiver),
 CASE WHEN NOT pg_is_in_recovery() THEN NULL
  WHEN pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn() AND EXISTS (SELECT FROM pg_stat_wal_receiver) THEN 0
  ELSE extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()) END`
	postgresUsed = `SELECT count(*), current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
 FROM pg_stat_activity WHERE datid IS NOT NULL AND coalesce(backend_type, 'client backend') = 'client backend'`
)

// ask runs the queries that need a login.
func (p *postgres) ask(ctx context.Context, s *postgresTalk, o outcome) outcome {
	if !p.login.given() {
		o.text += " without a password"
		return o
	}
	limit := queryLimit(p.call)
	// Within a transaction, so that nothing stays behind in a server that a connection pool stands for.
	err := s.begin(fmt.Sprintf("BEGIN READ ONLY; SET LOCAL statement_timeout = %d", limit.Milliseconds()))
	if err == nil {
		o, err = p.state(s, o)
	}
	if err == nil && p.used.asked() {
		var row []postgresValue
		if row, _, err = s.first(postgresUsed, 2); err == nil {
			o = p.used.judge(o, "connections", row[0].number(), row[1].number())
		}
	}
	if err == nil && p.query.sql != "" {
		var row []postgresValue
		var some bool
		if row, some, err = s.first(p.query.sql, 1); err == nil {
			o = p.query.judge(o, row[0].text, row[0].null, !some)
		}
	}
	if err != nil {
		return unlessFailed(o, p.refused(ctx, s, "before it answered a query", err))
	}
	return o
}

// state checks whether the server is a primary or a standby, and how far it is behind.
func (p *postgres) state(s *postgresTalk, o outcome) (outcome, error) {
	row, _, err := s.first(postgresState, 3)
	if err != nil {
		return o, err
	}
	role, streaming := "primary", row[1].text == "t"
	if row[0].text == "t" {
		role = "standby"
	}
	o.text += " and is a " + role
	if want := p.role.value; want != "" && want != role {
		o.exit = exitFail
		o.text += ", not a " + want
	}
	if role == "primary" || !p.lag.asked() {
		return o, nil
	}
	if !streaming {
		o.text += " that receives nothing (no WAL receiver)"
	}
	if row[2].null {
		o.exit = exitFail
		o.text += " and has replayed nothing since it started: how far behind it is can't be told"
		return o, nil
	}
	return p.lag.judge(o, max(0, row[2].number())), nil
}

// postgresValue is one value of a row, as text.
type postgresValue struct {
	text string
	null bool
}

func (v postgresValue) number() float64 {
	n, err := strconv.ParseFloat(v.text, 64)
	if err != nil {
		return 0
	}
	return n
}
