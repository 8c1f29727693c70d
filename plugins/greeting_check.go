package plugins

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"
)

// greeter is the common part of check_smtp, check_imap, check_pop3, check_ftp and check_rsync.
type greeter struct {
	call   *call
	slow   *slow
	proto  string // "SMTP"
	limit  int    // bytes of the server's part
	quit   string // how to take leave; empty: by hanging up
	eol    string // how lines to the server end
	port   uint16
	expect string
	enc    tlsOptions
}

func newGreeter(c *call, proto string, port uint16, quit string) *greeter {
	g := &greeter{call: c, slow: slowness(c), proto: proto, limit: maxTalk, quit: quit, eol: "\r\n"}
	c.flags.Uint16VarP(&g.port, "port", "p", port, "TCP port")
	c.flags.StringVarP(&g.expect, "expect", "e", "", "fail unless the greeting contains this")
	c.require(g.enc.check)
	return g
}

// run connects, calls talk for the conversation, and judges it. The response time ends with the last answer that was needed,
// and doesn't include the goodbye.
func (g *greeter) run(ctx context.Context, talk func(*dialogue) error) outcome {
	if g.enc.name == "" {
		g.enc.name, _, _ = strings.Cut(g.call.host, "%") // no certificate is for a zone
	}
	conn, err := g.call.dial(ctx, g.call.host, g.port)
	if err != nil {
		return broken(err)
	}
	defer bound(ctx, conn)()
	d := &dialogue{ctx: ctx, call: g.call, proto: g.proto, limit: g.limit, eol: g.eol, enc: &g.enc}
	d.again = func() (net.Conn, error) {
		start := starttlsOf(strings.ToLower(g.proto)).talk
		if g.enc.wrapped {
			start = nil
		}
		return g.call.redial(ctx, conn.RemoteAddr(), start)
	}
	d.on(conn)
	err = g.converse(d, talk)
	if errors.Is(ctx.Err(), context.Canceled) {
		return unknown("interrupted while waiting for %s", d.stage)
	}
	elapsed, perf := g.call.elapsed()
	d.leave(ctx, g.quit)
	o := good("%s answered %s in %s", strings.ToLower(g.proto), quote(d.greetingText), fineSpan(elapsed))
	if half, ok := errors.AsType[*tlsHalfError](err); ok {
		return g.slow.judge(elapsed, g.half(d, half))
	}
	if err != nil {
		o = broken(err)
	} else {
		o.perf = []string{perf}
	}
	return g.judge(d, elapsed, o)
}

// half returns the outcome for a server whose TLS the plugins can't use. Its certificate is checked as far as it is known.
func (g *greeter) half(d *dialogue, half *tlsHalfError) outcome {
	o := halfOf(portOf(d.conn), half)
	if len(half.certs) == 0 || g.enc.trust.insecure {
		return o
	}
	roots, err := g.enc.trust.roots()
	if err != nil {
		return broken(err)
	}
	f, now := inspect(half.certs, g.enc.name, roots, time.Now())
	wrong, err := g.enc.wrong(f, now, ownClock())
	switch {
	case err != nil:
		return broken(err)
	case len(wrong) > 0 && (g.enc.must || g.enc.wrapped):
		g.call.course.noteCertificate(f, now)
		return fail("%s", strings.Join(wrong, "; "))
	case len(wrong) > 0:
		o.text += "; " + strings.Join(wrong, "; ")
	}
	return o
}

func (g *greeter) converse(d *dialogue, talk func(*dialogue) error) error {
	switch {
	case g.enc.wrapped:
		if err := d.encrypt(); err != nil {
			return err
		}
	case g.enc.possible && g.port == g.enc.wrappedPort:
		d.hint = "; on this port TLS usually comes first, as with --ssl"
	}
	d.wait(aGreeting)
	if err := talk(d); err != nil {
		return err
	}
	if !strings.Contains(d.greetingText, g.expect) {
		return fmt.Errorf("%s greeted with %s, and %s is not in it", portOf(d.conn), quote(d.greetingText), quote(g.expect))
	}
	return nil
}

// judge adds further results to an outcome.
func (g *greeter) judge(d *dialogue, elapsed time.Duration, o outcome) outcome {
	if o.exit == exitOK {
		for _, n := range d.notes {
			o.text += ", " + n
		}
		if len(d.warn) > 0 {
			o.exit = exitWarning
			o.text += ", but " + strings.Join(d.warn, "; ")
		}
	}
	if d.shown != nil && o.exit <= exitWarning {
		o = d.expiring(o)
	}
	return g.slow.judge(elapsed, o)
}
