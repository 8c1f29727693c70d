package main

import (
	"context"
	"fmt"
	"io"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/single"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/validate"
	"github.com/dmonitor/dmonitor/internal/acme"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view/outgoing"
	"github.com/dmonitor/dmonitor/plugins"
	"github.com/dmonitor/dmonitor/services/api"
	"github.com/dmonitor/dmonitor/services/arbiter"
	"github.com/dmonitor/dmonitor/services/dashboard"
	"github.com/dmonitor/dmonitor/services/mailer"
	"github.com/dmonitor/dmonitor/services/prober"
	"github.com/dmonitor/dmonitor/services/scheduler"
	"github.com/dmonitor/dmonitor/services/statuspage"
)

type runCmd struct {
	Init     bool `help:"Create what a single node lacks, open the web page to private networks, and print a link for the first login."`
	CheckEnv bool `help:"Only check the environment variables, and exit. Files that they name may be missing."`
	UntilEOF bool `hidden:"" help:"Stop when standard input ends: for a parent that may die."`
}

func (runCmd) Help() string { return "It takes no arguments. Environment variables configure it." }

// untilEOF calls stop when standard input ends.
func (a *app) untilEOF(stop func()) {
	go func() {
		_, _ = io.Copy(io.Discard, a.stdin)
		stop()
	}()
}

// Run runs scheduler, prober, arbiter, mailer, dashboard and the receiver of beats on one bus.
func (c runCmd) Run(a *app) error {
	use := single.Run
	if c.Init {
		use = single.RunInit
	}
	e, err := single.Load(a.environ, a.host, use)
	if err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	if c.CheckEnv {
		return checkEnv(a.stdout, e)
	}
	ctx, cancel := context.WithCancel(a.ctx)
	defer cancel()
	var backlog backlogWatch
	go tuneRuntime(ctx, backlog.lasts)
	if c.UntilEOF {
		a.untilEOF(cancel)
	}
	log := e.Logger(a.stderr)
	log.Info().Msg(proc.VersionLine("dmonitor") + " starts")
	parts := []proc.Builder{
		scheduler.Part, arbiter.Part, backlog.beside(mailer.Part), apiPart, pagePart, statuspage.Part,
		acme.Part, outgoing.Part, withPlugins(prober.PartBesideArbiter),
	}
	if c.Init {
		if err := a.initNode(&e, log); err != nil {
			return fmt.Errorf("%w: --init: %w", proc.ErrUsage, err)
		}
		parts = append(parts, single.FirstLogin(a.stdout))
	} else if hint := single.InitHint("/", &e); hint != "" {
		log.Warn().Msg(hint)
	}
	return proc.Serve(ctx, e, log, parts)
}

// initNode creates what a single node lacks. Checks also run without the secret for cron jobs, so its lack is only a warning.
func (a *app) initNode(e *proc.Env, log zerolog.Logger) error {
	if err := single.Init(e, log); err != nil {
		return err
	}
	if !single.KnowsAllSources(e) {
		return nil
	}
	secret := &pingSecret{app: a, env: e, stopped: true}
	err := secret.provide(func(n pingNews) { log.Info().Msg(n.line()) })
	if err != nil {
		log.Warn().Err(err).Msg("cron jobs can't report without secrets.d/ping; to create it, or to learn how to get it back: dmonitor config ping")
	}
	return nil
}

func checkEnv(w io.Writer, e proc.Env) error {
	if err := validate.Variables(e); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	fmt.Fprintln(w, "the environment variables are valid")
	return nil
}

// testsForPage lists the tests that people can add on the page.
func testsForPage() (tests []dashboard.Test) {
	for _, p := range plugins.All() {
		if p.HostOnly {
			tests = append(tests, dashboard.Test{Name: p.Name, Does: p.Does})
		}
	}
	return tests
}

// apiPart is the API, which checks an applied folder as the command does.
func apiPart(p *proc.Process) (proc.Part, error) {
	return api.PartWith(validate.Applied(p.Env.SMTPURL, p.Env.SMTPPassword))(p)
}

// pagePart is the web page, which checks an edited file in the same way.
func pagePart(p *proc.Process) (proc.Part, error) {
	return dashboard.PartWith(testsForPage(), validate.Applied(p.Env.SMTPURL, p.Env.SMTPPassword))(p)
}
