package plugins

import (
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
	"time"
)

// tlsOptions has the options for TLS, and the results.
type tlsOptions struct {
	possible    bool // this protocol can have it
	wrapped     bool // from the first byte on
	wrappedPort uint16
	must, never bool // --starttls, --no-starttls
	name        string
	trust       trust
	certDays    dayBounds
}

// encrypted declares the options of a protocol that supports TLS. Wrapped means that TLS begins at once, usually on
// wrappedPort. Ssl and starttls are the letters of those two options, as in Nagios' plugin of that name.
func (g *greeter) encrypted(wrapped bool, wrappedPort uint16, ssl, starttls string) {
	e, f := &g.enc, g.call.flags
	e.possible, e.wrapped, e.wrappedPort = true, wrapped, wrappedPort
	f.BoolVarP(&e.wrapped, "ssl", ssl, wrapped, "TLS from the first byte on")
	f.BoolVarP(&e.must, "starttls", starttls, false, "fail if the server doesn't offer STARTTLS, or if its certificate is invalid")
	f.BoolVar(&e.never, "no-starttls", false, "don't use STARTTLS even if the server offers it")
	f.StringVar(&e.name, "sni", "", "name to request, for which the certificate must be valid (default: HOST)")
	f.VarP(&e.certDays, "certificate", "D", "warning if the certificate expires within this many days (default: as check_cert; 0: never); 14,7 also fails within 7")
	e.trust.flags(f)
	g.call.aliases["tls"] = "ssl" // as in Nagios' check_smtp
}

// check returns an error for options that exclude each other.
func (e *tlsOptions) check() error {
	switch {
	case e.must && e.never:
		return errors.New("use only one of --starttls and --no-starttls")
	case e.wrapped && e.must:
		return errors.New("--starttls begins without TLS, --ssl with it: use only one of them")
	}
	return nil
}

// upgrade starts TLS if the server offers it and no option forbids it, and reports whether the connection uses TLS now.
// Command is the protocol's command for it. Ask sends it, and returns the server's answer and whether the server agreed.
func (d *dialogue) upgrade(offered bool, command string, ask func() (reply string, ok bool, err error)) (bool, error) {
	e := d.enc
	switch {
	case e.wrapped, e.never:
		return false, nil
	case !offered && e.must:
		return false, fmt.Errorf("%s doesn't offer %s", portOf(d.conn), command)
	case !offered:
		d.notes = append(d.notes, "no TLS offered")
		return false, nil
	}
	reply, ok, err := ask()
	switch {
	case err != nil:
		return false, err
	case !ok && e.must:
		return false, d.refused(reply)
	case !ok:
		d.warn = append(d.warn, fmt.Sprintf("it offers %s and answers it with %s", command, inFull(reply)))
		return false, nil
	case d.lines.Buffered() > 0:
		// Anybody may have sent the data before the handshake. A client that reads it as part of what is
		// encrypted would believe it.
		rest, _ := d.lines.Peek(d.lines.Buffered())
		return false, fmt.Errorf("%s continued without TLS after it accepted %s: it said %s", portOf(d.conn), command, quote(string(rest)))
	}
	return true, d.encrypt()
}

// encrypt continues with TLS. An invalid certificate is an error if the options require TLS, and a warning if the server
// only offered it: a client that uses TLS because it is offered would also work without it.
func (d *dialogue) encrypt() error {
	e := d.enc
	roots, err := e.trust.roots()
	if err != nil {
		return err
	}
	d.wait("the TLS handshake")
	peer, err := d.call.handshake(d.ctx, d.conn, &tls.Config{
		ServerName:         e.name,
		MinVersion:         tls.VersionTLS10, // nothing secret is sent
		CipherSuites:       usualSuites(),
		CurvePreferences:   usualCurves(),
		InsecureSkipVerify: true, // verified below: a bad one may do
	}, d.again)
	if err != nil {
		return d.noTLS(err)
	}
	d.on(peer.Conn)
	d.notes = append(d.notes, tls.VersionName(peer.version))
	d.warn = append(d.warn, peer.odd...)
	if len(peer.certs) == 0 {
		if !e.trust.insecure && (e.must || e.wrapped) {
			d.call.course.begin(phaseTLS)
			return fmt.Errorf("%s shows no certificate", portOf(d.conn))
		}
		return nil
	}
	f, now := inspect(peer.certs, e.name, roots, time.Now())
	d.shown, d.left = &f, f.ends.Sub(now)
	if e.trust.insecure {
		return nil
	}
	d.warn = append(d.warn, f.odd...)
	if peer.oddCert != "" {
		d.warn = append(d.warn, peer.oddCert)
	}
	wrong, err := e.wrong(f, now, ownClock())
	switch {
	case err != nil || len(wrong) == 0:
		return err
	case e.must || e.wrapped:
		d.call.course.noteCertificate(f, now)
		return errors.New(strings.Join(wrong, "; "))
	}
	d.warn = append(d.warn, wrong...)
	return nil
}

// wrong returns everything that is wrong with the server's certificate. The error is this node's own.
func (e *tlsOptions) wrong(f findings, now time.Time, mine clockState) (wrong []string, err error) {
	for _, bad := range []error{f.name, f.trust} {
		if bad == nil {
			continue
		}
		why := e.trust.explain(bad, e.name)
		if why == nil {
			why = fmt.Errorf("certificate of %s: %w", e.name, bad)
		}
		if isOwn(why) {
			return nil, why
		}
		wrong = append(wrong, why.Error())
	}
	switch {
	case now.Before(f.begins):
		why := early(fmt.Errorf("certificate of %s is not valid for another %s", e.name, days(f.begins.Sub(now).Round(time.Minute))), mine)
		if isOwn(why) && len(wrong) == 0 && (e.must || e.wrapped) { // else it is only a warning, which takes nothing away
			return nil, why
		}
		wrong = append(wrong, why.Error())
	case now.After(f.ends):
		wrong = append(wrong, fmt.Sprintf("certificate of %s %s", e.name, f.life(f.ends.Sub(now))))
	}
	return wrong, nil
}

// noTLS explains why the handshake failed.
func (d *dialogue) noTLS(err error) error {
	d.lost = true
	at := portOf(d.conn)
	if half, ok := errors.AsType[*tlsHalfError](err); ok {
		return half
	}
	line, _, _ := strings.Cut(string(d.conn.received), "\n")
	if _, ok := errors.AsType[tls.RecordHeaderError](err); ok {
		if other := speaks(line); other != "" {
			return fmt.Errorf("%s does not speak TLS but %s: it said %s", at, other, quote(line))
		}
		return fmt.Errorf("%s does not speak TLS: it said %s", at, quote(line))
	}
	if why := handshakeFailed(err); why != "" {
		return fmt.Errorf("%s: the TLS handshake failed: %s", at, why)
	}
	d.conn.received = nil // it is no text
	return d.broke(err)
}

// expiring adds how long the server's certificate is valid.
func (d *dialogue) expiring(o outcome) outcome {
	bounds := &d.enc.certDays
	o.perf = append(o.perf, bounds.perf(d.left))
	if exit := bounds.judgeIfAsked(d.left); exit != exitOK {
		d.call.chainExpiring(&o, exit, expiry{d.shown.ends, d.shown.place})
		if d.left > 0 || d.enc.trust.insecure { // otherwise the text names it already
			o.text += ", its certificate " + d.shown.life(d.left)
		}
	}
	if isValid := d.left > 0; isValid && !d.enc.trust.insecure {
		return bounds.warnByDefault(o, *d.shown, d.enc.name)
	}
	return o
}
