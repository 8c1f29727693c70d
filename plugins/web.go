package plugins

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// reserved lists the plugins that keys in a check's file compile to. Nobody calls them by name, so Names leaves them out and they
// have no link.
func reserved() []plugin {
	return []plugin{{prefix + webcheck.Plugin, "--url=URL [--assert=CONDITION]", "runs a check whose file has the key url", openWeb}}
}

// webRun is one run of a web check. It sends its requests with the client of check_http.
type webRun struct {
	call   *call
	check  *webcheck.Check
	values webcheck.Values
	client httpCheck
	x      exchange
}

func openWeb(c *call) func(context.Context) outcome { return newWebRun(c).run }

func newWebRun(c *call) *webRun {
	r := &webRun{call: c, client: httpCheck{call: c}}
	r.x.web = &r.client
	c.web = r
	c.target = func() string { return r.client.addr }
	var mistakes []webcheck.Mistake
	c.flags.Uint16Var(&r.values.Port, "port", 0, "TCP port of a URL that is only a path")
	c.rewrite = func(args []string) []string {
		entries, rest := webcheck.Entries(args)
		r.check, mistakes = webcheck.New(entries)
		if r.check == nil || !r.check.OnHost() {
			c.host = "localhost" // until prepare: the name of the check's folder doesn't matter, and needn't be that of a host
		}
		return rest
	}
	c.require(func() error {
		if len(mistakes) > 0 {
			return mistakes[0].Err()
		}
		return r.prepare()
	})
	return r
}

// prepare settles whom to ask for, and where to connect.
func (r *webRun) prepare() error {
	c, check := r.call, r.check
	c.writes = slices.ContainsFunc(check.Steps, func(s *webcheck.Step) bool { return methodWrites(s.Method) })
	name := c.env("DMONITOR_HOST")
	if host, _, err := net.SplitHostPort(name); err == nil {
		name = host
	}
	r.values.Node, r.values.Host, r.client.addr = c.env("DMONITOR_NODE"), c.host, check.Address
	switch _, err := netip.ParseAddr(c.host); {
	case !check.OnHost():
		r.values.Host = name
	case err == nil && check.Proxy == nil && strings.Contains(name, ".") && validHost(name) == nil:
		// The address is from _host. The certificate and the server's sites go by the name.
		r.values.Host = name
		if check.Origin(&r.values).Hostname() == name {
			r.client.addr = cmp.Or(check.Address, c.host)
		}
	}
	c.host = check.Origin(&r.values).Hostname()
	r.client.trust = trust{caFile: check.CAFile, insecure: check.Insecure}
	r.client.ownCert.certFile = check.ClientCert
	r.client.ownCert.keyFile = check.ClientKey
	if check.Address != "" && check.Proxy != nil {
		return errors.New("use only one of address and proxy")
	}
	return validHost(cmp.Or(check.Address, c.host))
}

// run runs the steps. After a failure only those with "always" run, and a part of the time is reserved for them.
func (r *webRun) run(ctx context.Context) outcome {
	r.x.private = hasPrivateValues(r.check)
	for _, name := range r.check.Secrets {
		value := r.call.env(secretVariable(name))
		if value == "" {
			return unknown("the secret %s is missing: put it into the file secrets.d/%s", name, name)
		}
		r.values.SetSecret(name, value)
	}
	if p := r.check.Proxy; p != nil {
		r.x.proxy = &proxy{Proxy: p, login: p.Login(&r.values)}
	}
	end, _ := ctx.Deadline()
	budget, failed := r.call.budget, false
	results := make([]*stepResult, len(r.check.Steps))
	for i, step := range r.check.Steps {
		results[i] = &stepResult{step: step, number: i + 1}
		switch name := step.Lacks(&r.values); {
		case failed && !step.Always:
			results[i].skipped = "an earlier step failed"
		case name != "":
			results[i].skipped = "nothing was captured for {{" + name + "}}"
		default:
			r.runStep(ctx, results[i], end.Add(-reserve(r.check.Steps, i, budget)))
			r.blameCertificate(results[i])
			failed = failed || results[i].exit() >= exitFail
		}
	}
	r.call.budget = budget
	o := r.report(results)
	if !r.check.NamesCertificate() {
		r.x.due.host = r.values.Hide(r.x.due.host)
		o = r.x.due.warn(o, time.Now())
	}
	return r.client.ownCert.warn(o)
}

// blameCertificate makes a step unknown if this node's certificate may be why it failed.
func (r *webRun) blameCertificate(s *stepResult) {
	defer r.client.ownCert.ruleOut() // The next step may fail before it connects.
	if s.exit() < exitFail {
		return
	}
	failed := outcome{exit: s.exit(), text: s.problem(&r.values), overLimit: s.overLimit()}
	if o, blamed := r.client.ownCert.blame(&r.call.course, failed); blamed {
		s.trouble = o
	}
}

// reserve returns the time that a step must leave to later steps with "always". Together these have a quarter of the budget.
func reserve(steps []*webcheck.Step, i int, budget time.Duration) time.Duration {
	count := func(steps []*webcheck.Step) (n int64) {
		for _, s := range steps {
			if s.Always {
				n++
			}
		}
		return n
	}
	return time.Duration(int64(budget) / 4 * count(steps[i+1:]) / max(count(steps), 1))
}
