package mailer

import (
	"context"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
	"github.com/dmonitor/dmonitor/services/mailer/program"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// Part makes the mailer a part of a process, as its environment says.
func Part(p *proc.Process) (proc.Part, error) {
	m, err := New(Options{
		Bus: p.Bus, Node: p.Env.Node, Log: p.Log,
		SMTPURL: p.Env.SMTPURL, PasswordFile: p.Env.SMTPPassword, From: p.Env.MailFrom, Page: p.Env.HTTPURL, Key: p.Ring, Data: p.Env.Data, Metrics: p.Metrics,
		Problems: p.Problems, HasBacklog: p.Problems.HasBacklog, Config: p.Env.Config, Clock: p.Clock,
		Flapping: p.Env.Flapping,
		Remind:   p.Env.Defaults().Remind,
		Settings: p.ChannelSettings,
		Programs: program.Options{
			Dirs: child.Dirs(p.Env.Config, p.Env.Plugins...), Limits: p.Env.Limits(child.DefaultLimits(child.MachineMemory(), 0)),
		},
	})
	if err != nil {
		return proc.Part{}, err
	}
	meanwhile := func(ctx context.Context) { m.answerBeforeStart(ctx) }
	return proc.Part{Name: "mailer", AwaitsLog: true, Meanwhile: meanwhile, Run: m.Run, Alive: m.Alive}, nil
}

// answerBeforeStart answers from the journal who was notified without a majority, until ctx ends. After a restart of all nodes, another
// mailer may start seconds before this one, and would notify these people again.
func (m *Mailer) answerBeforeStart(ctx context.Context) {
	book := told.New(m.node)
	for _, t := range m.journal.atStart {
		book.Told(t, m.now())
	}
	answer := func(a events.ToldAsk) { // It only reads the book.
		for _, t := range outbox.Answers(book, m.node, a, true, m.now()) {
			m.publish(&t)
		}
	}
	sub, err := bus.Subscribe(m.bus, events.AllToldAsk, answer)
	if err != nil {
		m.log.Debug().Err(err).Msg("can't answer other mailers before this one has started")
		return
	}
	defer sub.Stop()
	answer(events.ToldAsk{}) // They may have asked already.
	<-ctx.Done()
}
