package plugins

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/publicsuffix"
)

// Default limits of check_domain, in days. Registrars that renew automatically usually do so a month before the date or later.
const (
	domainWarning  = 30
	domainCritical = 7
)

// domainCheck has the options of check_domain.
type domainCheck struct {
	call       *call
	name       string // the registered domain
	warn, crit string
	days       dayBounds
	registry   registry
}

// domain implements check_domain: it asks the registry by RDAP when a domain expires. The registry isn't the host, so none of its
// faults is a fail.
func domain(c *call) func(context.Context) outcome {
	d := &domainCheck{call: c, registry: registry{call: c}}
	f := c.flags
	f.StringVarP(&d.warn, "warning", "w", "", fmt.Sprintf("warning if fewer `days` are left (default %d)", domainWarning))
	f.StringVarP(&d.crit, "critical", "c", "", fmt.Sprintf("fail if fewer `days` are left (default %d)", domainCritical))
	f.StringVarP(&d.name, "domain", "d", "", "ask about exactly this name (default: the registered domain that HOST belongs to)")
	f.StringVar(&d.registry.server, "server", "", "`URL` of the registry's RDAP server, if IANA's list lacks it")
	f.StringVar(&d.registry.bootstrap, "bootstrap", ianaBootstrap, "`URL` of the list of RDAP servers")
	f.StringVar(&d.registry.trust.caFile, "ca-file", "", "trust the certificate authorities in this PEM file instead of the system's")
	_ = f.MarkHidden("each-address")
	c.require(d.check)
	c.require(d.limits)
	c.require(d.registry.check)
	return d.run
}

// check sets the name to ask about.
func (d *domainCheck) check() (err error) {
	if d.call.each {
		return errors.New("this plugin asks the registry, not the host: leave out --each-address")
	}
	name := strings.ToLower(strings.TrimSuffix(cmp.Or(d.name, d.call.host), "."))
	if _, err := netip.ParseAddr(name); err == nil {
		return fmt.Errorf("%s is an address; name the domain with --domain", name)
	}
	labels := strings.Split(name, ".")
	if validHost(name) != nil || len(labels) < 2 || slices.Contains(labels, "") || strings.ContainsAny(name, ":%") {
		return fmt.Errorf("%s: want a domain such as example.com, and international names in Punycode", quote(withoutLogin(name)))
	}
	if d.name == "" {
		name, err = registered(name)
	}
	d.name = name
	return err
}

// limits sets the days. A default gives way to the other option, so that -w 5 alone or -c 60 alone does what it says.
func (d *domainCheck) limits() (err error) {
	b := dayBounds{warn: domainWarning, crit: domainCritical}
	if d.warn != "" {
		if b.warn, err = parseDays(d.warn); err != nil {
			return fmt.Errorf("--warning: %w", err)
		}
		if b.warn <= b.crit {
			b.crit = 0
		}
	}
	if d.crit != "" {
		if b.crit, err = parseDays(d.crit); err != nil {
			return fmt.Errorf("--critical: %w", err)
		}
		if d.warn != "" && b.crit > b.warn {
			return errors.New("want at least as many days for --warning as for --critical")
		}
	}
	d.days = dayBounds{warn: max(b.warn, b.crit), crit: b.crit}
	return nil
}

// registered returns the domain that a registry knows: example.co.uk for www.example.co.uk. Suffixes of companies don't count, so it is
// github.io for ann.github.io.
func registered(name string) (string, error) {
	suffix, icann := publicsuffix.PublicSuffix(name)
	for !icann && strings.Contains(suffix, ".") {
		_, parent, _ := strings.Cut(suffix, ".")
		suffix, icann = publicsuffix.PublicSuffix(parent)
	}
	rest, ok := strings.CutSuffix(name, "."+suffix)
	if !ok {
		return "", fmt.Errorf("%s is a registry's suffix; name a domain below it, or use --domain", name)
	}
	return rest[strings.LastIndexByte(rest, '.')+1:] + "." + suffix, nil
}

func (d *domainCheck) run(ctx context.Context) outcome {
	d.call.aside = true
	d.call.noRetry.Store(true) // Registries limit the rate of requests.
	r, err := d.registry.lookUp(ctx, d.name)
	if err != nil {
		return unknown("can't tell when %s expires: %v", d.name, err)
	}
	o := r.judge(d.name, d.days, time.Now())
	_, perf := d.call.elapsed()
	o.perf = append(o.perf, perf)
	return o
}

// judge returns the outcome for a registry's answer.
func (r registration) judge(name string, limits dayBounds, now time.Time) outcome {
	if r.missing {
		return fail("domain %s is not registered, says %s", name, r.source)
	}
	left, date := r.expires.Sub(now), r.expires.UTC().Format(time.DateOnly)
	var o outcome
	switch {
	case r.expires.IsZero():
		o = unknown("%s publishes no expiry date for %s, so this check can't work; use your registrar's reminders", r.source, name)
	case left < 0:
		o = fail("domain %s expired %s ago (%s)", name, days(-left), date)
	default:
		o = outcome{exit: limits.judge(left), text: fmt.Sprintf("domain %s expires in %s (%s)", name, days(left), date)}
	}
	if !r.expires.IsZero() {
		o.perf = []string{"domain" + strings.TrimPrefix(limits.perf(left), "cert")}
	}
	// Many registries extend the date by a year when it has passed, paid or not. Then only the status shows the problem.
	for _, s := range r.status {
		switch strings.ToLower(strings.ReplaceAll(s, " ", "")) {
		case "clienthold", "serverhold", "redemptionperiod", "pendingdelete":
			o.exit, o.text = exitFail, fmt.Sprintf("domain %s is suspended or being deleted: its status is %s", name, quote(s))
		}
	}
	o.detail = []string{"registry: " + r.source}
	if len(r.status) > 0 {
		o.detail = append(o.detail, "status: "+strings.Join(r.status, ", "))
	}
	return o
}
