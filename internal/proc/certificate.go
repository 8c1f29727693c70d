package proc

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// certInterval is how often the files of the page's certificate are read. A problem must last for two readings to be reported,
	// because programs that renew certificates replace one file after the other.
	certInterval = 5 * time.Second
	// renewBefore is how long before its end a certificate should have been renewed, or a sixth of its life if that is shorter.
	renewBefore = 14 * 24 * time.Hour
)

// HasCertificate reports whether the page is served with TLS.
func (e *Env) HasCertificate() bool { return e.HTTPCert != "" || e.HTTPKey != "" }

// CheckCertificate returns what is wrong with the files of the page's certificate, with the remedy.
func (e *Env) CheckCertificate(now time.Time) error {
	if !e.HasCertificate() {
		return nil
	}
	cert, err := e.loadCertificate()
	if err == nil {
		err = e.outdated(cert.Leaf, now)
	}
	return err
}

// loadCertificate reads the page's certificate and its key. An outdated certificate is no error.
func (e *Env) loadCertificate() (*tls.Certificate, error) {
	const certVar, keyVar = Prefix + "HTTP_CERT", Prefix + "HTTP_KEY"
	switch {
	case e.HTTPKey == "":
		return nil, fmt.Errorf("%s: it is not set, but %s is; set it to the file with the certificate's private key", keyVar, certVar)
	case e.HTTPCert == "":
		return nil, fmt.Errorf("%s: it is not set, but %s is; set it to the file with the certificate and its chain", certVar, keyVar)
	}
	chain, err := os.ReadFile(e.HTTPCert)
	if err != nil {
		return nil, unreadable(certVar, err)
	}
	info, err := os.Stat(e.HTTPKey)
	if err != nil {
		return nil, unreadable(keyVar, err)
	}
	if mode := info.Mode().Perm(); mode&0o037 != 0 {
		return nil, fmt.Errorf("%s: %s: mode %#o is too open: chmod 0600 (or 0640 for a group that may read it); "+
			"for a Kubernetes Secret, set defaultMode: 0440 and the pod's fsGroup", keyVar, e.HTTPKey, mode)
	}
	secret, err := os.ReadFile(e.HTTPKey)
	if err != nil {
		return nil, unreadable(keyVar, err)
	}
	cert, err := tls.X509KeyPair(chain, secret)
	if err != nil {
		return nil, fmt.Errorf("%s: %s and %s are not a pair in PEM: %w; use the chain and the key of one certificate, such as certbot's fullchain.pem and privkey.pem",
			certVar, e.HTTPCert, e.HTTPKey, err)
	}
	return &cert, nil
}

func unreadable(name string, err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%s: %w; let the user that dmonitor runs as read it", name, err)
	}
	return fmt.Errorf("%s: %w; copy the file there, or correct the setting", name, err)
}

// outdated returns an error for a certificate that browsers refuse because of the time.
func (e *Env) outdated(leaf *x509.Certificate, now time.Time) error {
	switch {
	case now.After(leaf.NotAfter):
		return fmt.Errorf("%sHTTP_CERT: the certificate in %s expired on %s; renew it", Prefix, e.HTTPCert, day(leaf.NotAfter))
	case now.Before(leaf.NotBefore):
		return fmt.Errorf("%sHTTP_CERT: the certificate in %s is valid from %s on; check this machine's clock", Prefix, e.HTTPCert, day(leaf.NotBefore))
	default:
		return nil
	}
}

func day(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }

// pageCert is the certificate that the page uses. It follows its files.
type pageCert struct {
	env      *Env
	problems *Problems
	log      zerolog.Logger
	used     atomic.Pointer[tls.Certificate] // nil: there has been none that can be used

	found, reported string // the problem at the last reading, and the one that is reported
	looked          bool
}

// get implements tls.Config.GetCertificate.
func (c *pageCert) get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	if cert := c.used.Load(); cert != nil {
		return cert, nil
	}
	return nil, errors.New("the page has no certificate that can be used")
}

// follow reads the files again and again until ctx ends.
func (c *pageCert) follow(ctx context.Context) {
	tick := NewTicker(certInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			c.reload(time.Now())
		}
	}
}

// reload reads the files. A certificate that can't be used never replaces one that can.
func (c *pageCert) reload(now time.Time) {
	old := c.used.Load()
	next, err := c.env.loadCertificate()
	if err == nil {
		err = c.env.outdated(next.Leaf, now)
		if (err == nil || old == nil || c.env.outdated(old.Leaf, now) != nil) && (old == nil || !next.Leaf.Equal(old.Leaf)) {
			c.used.Store(next)
			c.log.Info().Msgf("the page uses the certificate in %s, valid until %s", c.env.HTTPCert, day(next.Leaf.NotAfter))
		}
	}
	c.report(c.describe(err, now))
}

// describe returns what there is to report: an error and what follows from it, or that the certificate should have been renewed.
func (c *pageCert) describe(err error, now time.Time) string {
	used := c.used.Load()
	switch {
	case err != nil && used == nil:
		return err.Error() + ". Until then only this machine can open the page"
	case err != nil && c.env.outdated(used.Leaf, now) == nil:
		return fmt.Sprintf("%v. Until then the page uses the previous certificate, valid until %s", err, day(used.Leaf.NotAfter))
	case err != nil:
		return err.Error() + ". Until then browsers warn of the page"
	}
	life := used.Leaf.NotAfter.Sub(used.Leaf.NotBefore)
	if used.Leaf.NotAfter.Sub(now) < min(renewBefore, life/6) {
		return fmt.Sprintf("%sHTTP_CERT: the certificate in %s expires on %s; renew it", Prefix, c.env.HTTPCert, day(used.Leaf.NotAfter))
	}
	return ""
}

// certProblem is the key of the problem.
const certProblem = "page certificate"

func (c *pageCert) report(found string) {
	lasts := found == c.found || !c.looked
	c.found, c.looked = found, true
	switch {
	case found == "":
		c.problems.Resolve(certProblem)
		c.reported = ""
	case lasts && found != c.reported:
		c.reported = found
		c.log.Error().Msg(found)
		c.problems.Report(certProblem, problem.New(problem.PageCertificateInvalid, events.Problem{
			Cause: found,
			Text:  found, Remedy: "dmonitor reads the files again by itself; a changed setting needs a restart",
		}))
	}
}
