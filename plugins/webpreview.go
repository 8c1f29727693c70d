package plugins

import (
	"context"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// previewTime is how long a person waits for a preview.
const previewTime = 3 * time.Second

// Preview says who answers the first request of a new web check.
type Preview struct {
	OtherSite  string // the scheme and host to which redirects lead, unless that is the page's own site
	Challenger string // the vendor of a bot challenge
	Failure    string // why the check isn't up now; empty if it is
	// Domain is the URL's registered domain, if a working page answers there. It is empty if a condition is about the domain already.
	Domain string
	// AsksForPassword is set if the reply is a 401, and the check has neither a header nor a condition about the status.
	AsksForPassword bool
}

// Conditions returns those that the check should get.
func (p Preview) Conditions() (all []string) {
	if p.AsksForPassword {
		all = append(all, "status in [2xx, 401]")
	}
	if p.Domain != "" {
		all = append(all, `domain == "`+p.Domain+`"`)
	}
	return all
}

// PreviewOf sends the first request of a web check once. The name and the arguments are those of Run, so an editor's limits apply.
func PreviewOf(ctx context.Context, name string, given []string) (p Preview) {
	runs, args, _, err := resolve(name, given)
	if err != nil || runs.name != prefix+webcheck.Plugin {
		return p
	}
	c := newCall(runs, func(string) string { return "" }, net.DefaultResolver)
	defer c.end()
	runs.open(c)
	r := c.web
	if err := c.parse(args); err != nil || len(r.check.Secrets) > 0 || c.writes {
		return p
	}
	s := &stepResult{step: r.check.Steps[0]}
	r.runStep(ctx, s, time.Now().Add(previewTime))
	if s.route.leavesSite() {
		p.OtherSite = clean(where(s.route.to), maxLine)
	}
	p.Challenger = web.Challenger(s.answer.Header)
	if s.trouble.exit != exitOK {
		p.Failure = clean(s.problem(&r.values), maxLine)
		return p
	}
	maySendKey := len(s.step.Request(&r.values).Header) > 1 // besides User-Agent
	p.AsksForPassword = s.answer.Status == http.StatusUnauthorized && !s.step.NamesStatus() && !maySendKey
	if s.exit() >= exitFail && !p.AsksForPassword {
		p.Failure = clean(s.problem(&r.values), maxLine)
	}
	domain := webcheck.DomainOf(s.route.from)
	isRegistered := strings.Contains(domain, ".") && !isAddress(domain)
	works := isPage(s.answer.Status) || p.AsksForPassword
	if works && isRegistered && domain == webcheck.DomainOf(s.route.to) && !s.step.NamesDomain() {
		p.Domain = domain
	}
	return p
}
