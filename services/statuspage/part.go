package statuspage

import (
	"net/http"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/services/statuspage/subscription"
)

// Part returns the status pages as a part of a process. They are served on the address of the operators' page, and on the public one.
func Part(p *proc.Process) (proc.Part, error) {
	pager := smtp.Options{URL: p.Env.SMTPURL, PasswordFile: p.Env.SMTPPassword}
	node := subscription.Node{Name: p.Env.Node, Hostname: proc.Host(), Ring: p.Ring, Config: p.Env.Config, Pager: pager}
	s := New(Options{Bus: p.Bus, Now: p.Clock.Now, Clock: p.Clock, Problems: p.Problems, Log: p.Log, Node: node})
	public, all := s.Public(), s.handler(p.BehindLogin)
	p.ServePublic(s.isPublic, public)
	p.HTTP.Handle(Path+"{page}", all)
	p.HTTP.Handle(Path+"{page}/", all)
	env := p.FollowEnv()
	p.ServeSites(func(r *http.Request) http.Handler {
		if !s.owns(r) || customer.ForOperators(hostOf(r), env().HTTPURL) || keptAddress(r.URL.Path) {
			return nil
		}
		return public
	})
	return proc.Part{Name: "status pages", Run: s.Run}, nil
}

// keptAddress reports whether an address means the same under the name of a status page: those for jobs, for load balancers, and of the
// page of DMONITOR_HTTP_PUBLIC.
func keptAddress(path string) bool {
	return slices.Contains([]string{"/healthz", "/status", "/api/status"}, path) ||
		slices.ContainsFunc([]string{beat.PingPath, beat.PushPath, "/assets/"}, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}
