package plugins

import "time"

// dueCertificate is the certificate that expires first, of those in a run that should have been renewed by now.
type dueCertificate struct {
	chain findings
	host  string // empty if none is due
}

// note considers the chain of one connection. A chain that wasn't verified is empty, and never due.
func (d *dueCertificate) note(chain findings, host string, now time.Time) {
	if chain.last == nil {
		return
	}
	bounds := defaultDays(chain.last)
	isDue := bounds.judge(chain.ends.Sub(now)) != exitOK
	isFirst := d.host == "" || chain.ends.Before(d.chain.ends)
	if isDue && isFirst {
		*d = dueCertificate{chain, host}
	}
}

// warn makes a warning of an outcome that counts as up, if a certificate is due.
func (d *dueCertificate) warn(o outcome, now time.Time) outcome {
	if d.host == "" || o.exit >= exitFail {
		return o
	}
	o.exit = exitWarning
	o.text = "certificate of " + d.host + " " + d.chain.life(d.chain.ends.Sub(now)) + "; " + o.text
	return o
}

// warnByDefault is note and warn for a run with one verified chain, unless the check has a rule of its own.
func (b *dayBounds) warnByDefault(o outcome, chain findings, host string) outcome {
	var due dueCertificate
	if b.text == "" {
		due.note(chain, host, time.Now())
	}
	return due.warn(o, time.Now())
}
