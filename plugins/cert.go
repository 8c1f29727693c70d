package plugins

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"
)

// certCheck has the options of check_cert.
type certCheck struct {
	call  *call
	port  uint16
	start string // the protocol that leads to TLS; empty: TLS from the first byte on
	name  string
	trust trust
	given dayBounds // -w and -c

	hasWarn, hasCrit bool // whether they were given, because 0 is a limit, too
}

// cert implements check_cert. It checks how long the server's certificate and its chain are valid, whether it is valid for
// the name, and whether it is trusted. These checks are independent, so an expired certificate of an unknown authority
// reports both.
func cert(c *call) func(context.Context) outcome {
	k := &certCheck{call: c}
	f := c.flags
	f.Uint16VarP(&k.port, "port", "p", 0, "TCP port (443, or the usual one of --starttls)")
	f.StringVar(&k.start, "starttls", "", "begin with this protocol: "+strings.Join(starttlsNames(), ", "))
	f.StringVar(&k.name, "sni", "", "name to request, for which the certificate must be valid (default: HOST)")
	f.Float64VarP(&k.given.warn, "warning", "w", 0, "warning if it expires within this many days (default: 14, or a sixth of its lifetime if that is less)")
	f.Float64VarP(&k.given.crit, "critical", "c", 0, "fail if it expires within this many days (default: 7, or a twelfth of its lifetime if that is less)")
	f.StringVar(&k.trust.caFile, "ca-file", "", "trust the certificate authorities in this PEM file instead of the system's")
	f.BoolVar(&k.trust.insecure, "insecure", false, "check only when it expires, not its names and signatures")
	c.require(k.check)
	return k.run
}

func (k *certCheck) run(ctx context.Context) outcome {
	roots, err := k.trust.roots()
	if err != nil {
		return broken(err)
	}
	conn, err := k.call.dial(ctx, k.call.host, k.port)
	if err != nil {
		return broken(err)
	}
	defer bound(ctx, conn)()
	connected := k.call.responseTime()
	if start := starttlsOf(k.start); start.talk != nil {
		lastLine, err := start.talk(conn)
		if refusal, ok := errors.AsType[noTLSError](err); ok {
			return fail("%s offers no TLS: %s", portOf(conn), refusal)
		}
		if err != nil {
			return k.call.broke(ctx, conn, connected, "before it agreed to TLS", lastLine, err)
		}
	}
	k.call.course.begin(phaseTLS)
	certs, odd, err := k.handshake(ctx, conn)
	if len(certs) == 0 {
		k.call.course.note(err)
		return k.noCertificate(ctx, conn, connected, err)
	}
	f, now := inspect(certs, k.name, roots, time.Now())
	o := k.judge(f, now, ownClock())
	if k.trust.insecure {
		f.name, f.trust, f.odd = nil, nil, nil
	}
	o.overLimit = !k.call.course.noteCertificate(f, now)
	odd = append(odd, f.odd...)
	if len(odd) > 0 && o.exit <= exitWarning {
		o.exit = exitWarning
		o.text += "; " + strings.Join(odd, "; ")
	}
	return o
}

// check sets the defaults and returns an error for invalid options.
func (k *certCheck) check() error {
	start := starttlsOf(k.start)
	switch {
	case k.start != "" && start.talk == nil:
		return fmt.Errorf("--starttls %s: want one of %s", quote(k.start), strings.Join(starttlsNames(), ", "))
	case !(k.given.warn >= 0 && k.given.warn <= maxDays), !(k.given.crit >= 0 && k.given.crit <= maxDays):
		return fmt.Errorf("days: want 0 to %d", maxDays)
	case k.given.warn > 0 && k.given.crit > k.given.warn:
		return errors.New("want more days for the warning than for the fail")
	}
	k.hasWarn = k.call.flags.Changed("warning")
	k.hasCrit = k.call.flags.Changed("critical")
	if k.port == 0 {
		k.port = start.port
	}
	k.name = strings.TrimSuffix(cmp.Or(k.name, k.call.host), ".")
	return nil
}

// handshake returns the server's certificates, even if the handshake failed after that: the server may require a client
// certificate. Odd lists properties of its TLS that some clients refuse.
func (k *certCheck) handshake(ctx context.Context, conn net.Conn) (shown []*x509.Certificate, odd []string, err error) {
	name, _, _ := strings.Cut(k.name, "%") // no zone of an address
	conf := &tls.Config{
		ServerName:         name,
		MinVersion:         tls.VersionTLS10, // nothing secret is sent
		CipherSuites:       usualSuites(),
		CurvePreferences:   usualCurves(),
		InsecureSkipVerify: true, // inspect does that
		VerifyPeerCertificate: func(raw [][]byte, _ [][]*x509.Certificate) error {
			for _, der := range raw {
				c, err := x509.ParseCertificate(der)
				if err != nil {
					return err
				}
				shown = append(shown, c)
			}
			return nil
		},
	}
	err = tls.Client(conn, conf).HandshakeContext(ctx)
	if err == nil || len(shown) > 0 {
		return shown, nil, err
	}
	peer, err := k.call.secondTry(ctx, conf, err, func() (net.Conn, error) {
		return k.call.redial(ctx, conn.RemoteAddr(), starttlsOf(k.start).talk)
	})
	if half, ok := errors.AsType[*tlsHalfError](err); ok {
		return half.certs, []string{half.why}, err
	}
	if err != nil {
		return nil, nil, err
	}
	odd = peer.odd
	if peer.oddCert != "" && !k.trust.insecure {
		odd = append(odd, peer.oddCert)
	}
	return peer.certs, odd, nil
}

// noCertificate returns the outcome if the server showed none.
func (k *certCheck) noCertificate(ctx context.Context, conn net.Conn, connected time.Duration, err error) outcome {
	at := portOf(conn)
	if half, ok := errors.AsType[*tlsHalfError](err); ok {
		return halfOf(at, half)
	}
	if record, ok := errors.AsType[tls.RecordHeaderError](err); ok {
		return fail("%s does not speak TLS: it said %s", at, quote(string(record.RecordHeader[:])))
	}
	if why := handshakeFailed(err); why != "" {
		return fail("%s: the TLS handshake failed: %s", at, why)
	}
	return k.call.broke(ctx, conn, connected, "before it showed a certificate", "", err)
}

// judge returns the outcome: first what is wrong, then how long the certificate is valid, and who issued it. Errors that
// depend on this node's clock only count if the clock is right, which mine shows.
func (k *certCheck) judge(f findings, now time.Time, mine clockState) outcome {
	left := f.ends.Sub(now)
	bounds := k.limits(f.last)
	o := outcome{exit: bounds.judge(left), perf: []string{bounds.perf(left)}}
	var wrong []string
	if !k.trust.insecure {
		for _, err := range []error{f.name, f.trust} {
			if err == nil {
				continue
			}
			why := k.trust.explain(err, k.name)
			if why == nil { // such as an extension that nobody knows, and that must be known
				why = err
			}
			if isOwn(why) {
				return broken(why)
			}
			o.exit = exitFail
			text := strings.TrimPrefix(why.Error(), "certificate ")
			text = strings.TrimPrefix(text, "of "+k.name)
			wrong = append(wrong, strings.TrimLeft(text, ": "))
		}
	}
	if now.Before(f.begins) {
		text := "is not valid for another " + days(f.begins.Sub(now).Round(time.Minute))
		if err := early(fmt.Errorf("certificate of %s %s", k.name, text), mine); isOwn(err) && len(wrong) == 0 {
			return broken(err)
		}
		o.exit = exitFail
		wrong = append(wrong, text)
	}
	wrong = append(wrong, f.life(left))
	at := net.JoinHostPort(k.name, fmt.Sprint(k.port))
	o.text = fmt.Sprintf("certificate of %s %s, issuer %s", at, strings.Join(wrong, "; "), quote(f.leaf.Issuer.String()))
	_, perf := k.call.elapsed()
	o.perf = append(o.perf, perf)
	return o
}

// limits returns the days for this certificate. A default gives way to the other option.
func (k *certCheck) limits(c *x509.Certificate) dayBounds {
	b := defaultDays(c)
	if k.hasWarn {
		b.warn = k.given.warn
		b.crit = min(b.crit, b.warn)
	}
	if k.hasCrit {
		b.crit = k.given.crit
		b.warn = max(b.warn, b.crit)
	}
	return b
}

// defaultDays returns the default limits for this certificate: 14 and 7 days. ACME clients renew when a third of a certificate's
// lifetime is left, which for 90 days is 30 before the end (Let's Encrypt, "Integration Guide"). So 14 days left mean that
// renewing has failed for half of that time. Shorter lifetimes have the same proportion: a sixth, and a twelfth.
func defaultDays(c *x509.Certificate) dayBounds {
	life := c.NotAfter.Sub(c.NotBefore).Hours() / 24
	return dayBounds{warn: min(14, life/6), crit: min(7, life/12)}
}

// starttlsNames returns the valid values of --starttls.
func starttlsNames() []string {
	var names []string
	for _, s := range starttlsKnown() {
		names = append(names, s.name)
	}
	return names
}

// starttlsOf returns the protocol with this name; its talk is nil if there is none.
func starttlsOf(name string) starttls {
	all := starttlsKnown()
	if i := slices.IndexFunc(all, func(s starttls) bool { return s.name == name }); i >= 0 {
		return all[i]
	}
	return starttls{port: 443}
}
