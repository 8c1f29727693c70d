package main

import (
	"context"
	"fmt"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/alertdesk"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type alertCmd struct {
	Host        string   `arg:"" help:"The host or service, such as shop.example.com. It needs no check."`
	Title       string   `arg:"" help:"What is wrong, such as \"The shop takes no orders\"."`
	To          []string `placeholder:"RECIPIENT" help:"Whom to notify, such as rota/ops or a person (default: as alert.d says for the host)."`
	Description string   `placeholder:"TEXT" help:"More about it."`
	JSON        bool     `name:"json" help:"Print as JSON."`
}

// Help is shown under the command's flags.
func (alertCmd) Help() string {
	return "The alert is an ordinary outage: it escalates until somebody acknowledges it, and stays open until somebody runs dmonitor resolve.\n\n" +
		"    dmonitor alert shop.example.com \"The shop takes no orders\" --to rota/ops"
}

// Run raises an alert.
func (c alertCmd) Run(a *app) error {
	return a.atAlertDesk(func(d alertDesk, who access.Person) error {
		raised, err := d.Raise(a.ctx, who, alertdesk.Raising{Host: c.Host, Title: c.Title, Description: c.Description, To: c.To})
		switch {
		case err != nil:
			return err
		case c.JSON:
			return printJSON(a.stdout, raised, nil)
		}
		fmt.Fprintf(a.stdout, "%s\nTo close it: dmonitor resolve %s\n", raised.Text(), raised.Check)
		return nil
	})
}

type resolveCmd struct {
	Alerts  outagesArg `arg:"" name:"host[/test]" help:"The alert, a host for all its alerts, or a pattern, as for ack."`
	Because string     `placeholder:"TEXT" help:"A comment for those who were notified."`
}

// Help is shown under the command's flags.
func (resolveCmd) Help() string {
	return "It closes alerts of other tools and of people, warnings too, but never the outage of a check. An alert opens again if its tool repeats it."
}

// Run closes alerts.
func (c resolveCmd) Run(a *app) error {
	return a.atAlertDesk(func(d alertDesk, who access.Person) error {
		closed, err := d.Close(a.ctx, who, alertdesk.Closing{Pattern: c.Alerts.pattern, Because: c.Because})
		for _, one := range closed {
			fmt.Fprintln(a.stdout, one.Text())
		}
		return err
	})
}

// alertDesk is a desk in this process, or on a node.
type alertDesk interface {
	Raise(ctx context.Context, who access.Person, r alertdesk.Raising) (alertdesk.Raised, error)
	Close(ctx context.Context, who access.Person, r alertdesk.Closing) ([]alertdesk.Closed, error)
}

func (a *app) atAlertDesk(do func(alertDesk, access.Person) error) error {
	b, env, err := a.connectAs(events.CredentialNode)
	if err != nil {
		return err
	}
	defer closeBus(b)
	switch operator, credsErr := operatorOf(env); {
	case credsErr != nil:
		return credsErr
	case operator != "":
		err = do(alertdesk.Remote{Bus: b}, access.Person{Name: operator})
	default:
		err = do(alertdesk.New(b, env.Node, time.Now, zerolog.Nop()), access.Person{Name: a.person(), Role: access.Admin})
	}
	switch _, refused := refusal.As(err); {
	case refusal.Is(err, refusal.Invalid):
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	case err == nil || refused:
		return err
	default:
		return hintError{err, "are more than half of the nodes up, and do they run this version? It may have worked all the same, and repeating the command does no harm"}
	}
}
