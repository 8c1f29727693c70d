package mailer

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// routeProblem is the key of the problem that the server in cluster.yaml can't be used.
const routeProblem = "mail settings"

// watchMail reports whether people can be notified by mail, through whichever server is in force, until ctx ends.
func (m *Mailer) watchMail(ctx context.Context) error {
	select {
	case <-m.routes.read:
	case <-ctx.Done():
	}
	for ctx.Err() == nil {
		r := m.mailRoute()
		if r.client != nil {
			m.log.Info().Msgf("sending mail from %s through %s", r.from, r.client)
		} else {
			f, remedy := r.obstacle(true)
			m.log.Warn().Msgf("%s. %s", f.Text, remedy)
		}
		m.post(func(s *outbox.State, now time.Time) {
			s.Step(outbox.Recovered{}, now) // What waits for the server before is tried at once.
			s.Server = r.server(m.node)
		})
		m.watchRoute(ctx, r)
	}
	return nil
}

// watchRoute returns when there is another route. Without a cluster key a secret changes unannounced, so it also looks now and then.
func (m *Mailer) watchRoute(ctx context.Context, r *mailRoute) {
	ctx, stop := context.WithCancel(ctx)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer stop()
	if r.client != nil {
		watching.Go(func() {
			r.client.Reword(func(p events.Problem) string {
				if p.Recipient != "" && p.Recipient != events.EverybodyByMail {
					return m.badAddress(p.Recipient)
				}
				return r.words(p.Remedy)
			})
			r.client.Watch(ctx, r.from, m.mailRecipients, func(recipient string) { m.input(outbox.Recovered{Recipient: recipient}) })
			if r.client != m.routes.own {
				r.client.Close()
			}
		})
	}
	defer m.report(outbox.Report{Key: routeProblem})
	tick := proc.NewTicker(channelWatch)
	defer tick.Stop()
	for ctx.Err() == nil && m.mailRoute() == r {
		report := outbox.Report{Key: routeProblem}
		if f, remedy := r.obstacle(true); f != nil && len(m.mailRecipients()) > 0 {
			report.Problem = new(problem.New(problem.MailServerUnusable, events.Problem{
				Cause:  f.Text,
				Urgent: true, Recipient: events.EverybodyByMail, Text: "No notification can be sent by mail: " + f.Text, Remedy: remedy,
			}))
		}
		m.report(report)
		select {
		case <-ctx.Done():
		case <-m.routes.changed:
		case <-tick.C:
		}
	}
}

// badAddress returns what to do about an address that the mail server refuses. It names the files in which the address is.
func (m *Mailer) badAddress(address string) string {
	var files []string
	if c := m.catalog.Load(); c != nil {
		is := func(other string) bool { return events.SameRecipient(other, address) }
		for _, owner := range oncall.Owners(*c, address) {
			files = append(files, confdir.PersonFile(events.PersonName(owner)))
		}
		for _, r := range c.Rotas {
			if slices.ContainsFunc(r.Everybody(), is) {
				files = append(files, path.Join(confdir.OnCallDir, r.Name))
			}
		}
		for _, r := range c.Recipients {
			if is(r.Address) || slices.ContainsFunc(r.Else, is) {
				files = append(files, path.Join(confdir.AlertDir, r.Address))
			}
		}
	}
	slices.Sort(files)
	return "Correct or remove the address (see " + cmp.Or(strings.Join(files, ", "), "recipients in the checks and in inbound.d") + "), or free the mailbox"
}

// server returns the name of the mail server. For localhost it includes the node, as each has its own.
func (r *mailRoute) server(node string) string {
	if r.client == nil {
		return confdir.ClusterFile + " on " + node
	}
	s := r.client.String()
	if strings.Contains(s, "//localhost") || strings.Contains(s, "//127.") || strings.Contains(s, "//[::1]") {
		s += " on " + node
	}
	return s
}
