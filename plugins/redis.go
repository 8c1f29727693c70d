package plugins

import (
	"context"
	"errors"
	"fmt"
	"strconv"
)

const redisPort = 6379

// redis has the options of check_redis.
type redis struct {
	endpoint
	login  login
	role   oneOf
	lag    lag
	memory share
}

func openRedis(c *call) func(context.Context) outcome {
	r := &redis{call: c, slow: slowness(c), role: oneOf{words: [2]string{"master", "replica"}}}
	c.flags.Uint16VarP(&r.port, "port", "p", redisPort, "TCP port")
	r.tls.asks(c, false, "use TLS")
	r.login.asks(c)
	r.login.asksCleartext(c)
	c.flags.Var(&r.role, "role", "fail if the server isn't this: master or replica")
	r.lag.asks(c, "a replica hasn't heard from its master for")
	r.memory.asks(c, "memory", "maxmemory")
	return r.run
}

// run checks the server as far as it allows.
func (r *redis) run(ctx context.Context) outcome {
	if err := r.login.load(); err != nil {
		return broken(err)
	}
	return r.converse(ctx, &r.login, func(conn *talk) outcome { return r.talk(ctx, conn) })
}

func (r *redis) talk(ctx context.Context, conn *talk) outcome {
	t := newRedisTalk(conn)
	if r.login.given() {
		words := []string{"AUTH", r.login.user, r.login.password}
		if r.login.user == "" { // Redis before 6 knows no users
			words = []string{"AUTH", r.login.password}
		}
		if _, err := t.do(words...); err != nil {
			return r.refused(ctx, conn, "AUTH", err)
		}
		conn.understand()
	}
	pong, err := t.do("PING")
	if err != nil {
		return r.refused(ctx, conn, "PING", err)
	}
	if pong != "PONG" {
		return fail("%s is not Redis: it answered PING with %s", portOf(conn), quote(pong))
	}
	conn.understand()
	o := good("redis answered PING")
	if r.role.value != "" || r.lag.asked() || r.login.given() {
		text, err := t.do("INFO", "replication")
		if reply, ok := errors.AsType[redisError](err); ok && reply.lacksCommand() && r.role.value == "" && !r.lag.asked() {
			return o // a proxy, which knows no replication; nobody asked for it
		}
		if err != nil {
			return r.refused(ctx, conn, "INFO", err)
		}
		o = r.replication(o, redisInfo(text))
	}
	if r.memory.asked() {
		text, err := t.do("INFO", "memory")
		if err != nil {
			return unlessFailed(o, r.refused(ctx, conn, "INFO", err))
		}
		info := redisInfo(text)
		used, err := strconv.ParseFloat(info["used_memory"], 64)
		limit, err2 := strconv.ParseFloat(info["maxmemory"], 64)
		if err != nil || err2 != nil {
			return unlessFailed(o, unknown("redis doesn't report how much memory it uses, or its limit"))
		}
		o = r.memory.judge(o, "memory", used, limit)
	}
	return o
}

// refused returns the outcome of an error from the server, or of a lost connection.
func (r *redis) refused(ctx context.Context, conn *talk, command string, err error) outcome {
	reply, ok := errors.AsType[redisError](err)
	if !ok {
		return r.call.lost(ctx, conn, "Redis", "before it answered "+command, err)
	}
	asked := r.login.given() || r.role.value != "" || r.lag.asked() || r.memory.asked()
	switch {
	case reply.is("NOAUTH", "NOPERM") && !asked:
		return good("redis accepts connections, and refuses clients without a login: %v", reply)
	case reply.is("NOAUTH") && !r.login.given():
		return unknown("redis is up, but doesn't answer that without --login-file: %v", reply)
	case reply.is("NOPERM"):
		return unknown("redis is up, but this node's login lacks the right: %v", reply)
	case command == "INFO" && reply.lacksCommand():
		return unknown("redis is up, but doesn't answer that (it may be a proxy): %v", reply)
	case reply.is("WRONGPASS", "NOAUTH"), command == "AUTH" && reply.aboutLogin():
		return unknown("redis is up, but refuses the login of this node: %v", reply)
	}
	return fail("redis says %v", reply)
}

// replication judges the server's role in the replication.
func (r *redis) replication(o outcome, info map[string]string) outcome {
	role := info["role"]
	if role == "slave" {
		role = "replica"
	}
	switch asked := r.role.value != "" || r.lag.asked(); {
	case role == "" && asked:
		return unknown("redis is up, but doesn't report its role (it may be a proxy)")
	case role == "":
		return o
	}
	o.text += fmt.Sprintf(" and is a %s", clean(role, 20))
	if want := r.role.value; want != "" && want != role {
		o.exit = exitFail
		o.text += ", not a " + want
		return o
	}
	if role != "replica" {
		return o
	}
	if info["master_link_status"] != "up" {
		o.exit = exitFail
		o.text += " without a link to its master " + quote(info["master_host"]) + downFor(info["master_link_down_since_seconds"])
		return o
	}
	if seconds, err := strconv.ParseFloat(info["master_last_io_seconds_ago"], 64); err == nil && r.lag.asked() {
		o = r.lag.judge(o, max(0, seconds))
	}
	return o
}

func downFor(seconds string) string {
	if n, err := strconv.Atoi(seconds); err == nil && n >= 0 {
		return fmt.Sprintf(", for %d s", n)
	}
	return ""
}
