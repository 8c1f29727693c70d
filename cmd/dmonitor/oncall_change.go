package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/duty"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// gapFlag is for commands that change who is on call.
type gapFlag struct {
	Yes bool `short:"y" help:"Don't ask, also if nobody would be on call."`
}

type onCallTakeCmd struct {
	Rota   string `arg:"" help:"A file in oncall.d."`
	Person string `placeholder:"NAME" help:"Who is to be on call: a file in people.d (default: you)."`
	From   string `placeholder:"TIME" help:"The start, in the rota's time zone: \"fri 18:00\", \"2027-01-08 18:00\", tomorrow (default: now)."`
	For    string `xor:"end" placeholder:"TIME" help:"Duration, such as 15h or 7d (default: until that turn ends)."`
	Until  string `xor:"end" placeholder:"TIME" help:"The end, instead of --for. A day such as tomorrow or sun is included."`
}

// Run makes a swap.
func (c onCallTakeCmd) Run(a *app) error {
	return a.changeDuty(false, func(b *bus.Bus) (roster.Request, error) {
		cat, err := a.rotas(b)
		if err != nil {
			return roster.Request{}, err
		}
		rota, _ := roster.RotaOf(cat, c.Rota) // The desk refuses one that doesn't exist.
		r, err := duty.SwapText{Rota: c.Rota, Person: c.Person, From: c.From, Until: c.Until, For: c.For}.Request(a.now().In(rota.Location()))
		if err != nil {
			return r, fmt.Errorf("%w: --%w", proc.ErrUsage, err)
		}
		return r, nil
	})
}

type onCallAwayCmd struct {
	Person string `arg:"" optional:"" help:"A file in people.d (default: you)."`
	From   string `placeholder:"DAY" help:"The first day in the person's time zone, such as 2027-01-04, tomorrow or fri (default: today)."`
	Until  string `placeholder:"DAY" help:"The last day (default: the first one)."`
	gapFlag
}

// Run sets an absence.
func (c onCallAwayCmd) Run(a *app) error {
	return a.changeDuty(c.Yes, func(*bus.Bus) (roster.Request, error) {
		return roster.Request{Kind: roster.Away, Person: c.Person, FirstDay: c.From, LastDay: c.Until}, nil
	})
}

type onCallUndoCmd struct {
	ID string `arg:"" help:"The swap or absence, as dmonitor oncall shows it."`
	gapFlag
}

// Run undoes a swap or an absence.
func (c onCallUndoCmd) Run(a *app) error {
	return a.changeDuty(c.Yes, func(*bus.Bus) (roster.Request, error) { return roster.Request{Kind: roster.Undo, ID: c.ID}, nil })
}

// changeDuty carries out a request. If that would leave nobody on call, it asks first.
func (a *app) changeDuty(yes bool, request func(*bus.Bus) (roster.Request, error)) error {
	b, env, err := a.connectAs(events.CredentialNode)
	if err != nil {
		return err
	}
	defer closeBus(b)
	r, err := request(b)
	if err != nil {
		return err
	}
	r.Confirmed = yes
	out, err := a.doDuty(b, env, r)
	if no, refused := refusal.As(err); refused && no.Reason == refusal.Unconfirmed {
		a.printGaps(no.Warnings)
		if !isTerminal(a.stdin) || !a.agrees("Go on?") {
			return hintError{errors.New("nothing was changed"), "give that time to somebody first (dmonitor oncall take); if you mean it, add --yes"}
		}
		r.Confirmed = true
		out, err = a.doDuty(b, env, r)
		out.Warnings = nil
	}
	switch _, refused := refusal.As(err); {
	case err == nil:
		a.printDuty(r, out)
		return nil
	case refusal.Is(err, refusal.Invalid):
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	case refused:
		return err
	case errors.Is(err, duty.ErrNoDesk):
		return hintError{err, "do all nodes run this version, and are more than half of them up? Repeating the command does no harm"}
	default:
		return logGone(err)
	}
}

// doDuty asks a node for somebody who has an operator's credentials. Whoever has the cluster key is an admin.
func (a *app) doDuty(b *bus.Bus, env proc.Env, r roster.Request) (roster.Outcome, error) {
	switch operator, err := operatorOf(env); {
	case err != nil:
		return roster.Outcome{}, err
	case operator != "":
		return duty.Ask(a.ctx, b, operator, r)
	}
	desk := duty.NewDesk(b, publish.New(publish.Options{Bus: b, Now: time.Now}), env.Node, time.Now)
	return desk.Do(a.ctx, access.Person{Name: a.person(), Role: access.Admin}, r)
}

func (a *app) printGaps(warnings []string) {
	for _, w := range warnings {
		fmt.Fprintln(a.stdout, "WARNING  "+w)
	}
}

func (a *app) printDuty(r roster.Request, out roster.Outcome) {
	fmt.Fprintln(a.stdout, out.Summary+".")
	for _, line := range out.Effects {
		fmt.Fprintln(a.stdout, "  "+line)
	}
	a.printGaps(out.Warnings)
	if !out.Changed {
		fmt.Fprintln(a.stdout, "That was done before, so nothing has changed.")
	} else if len(out.Notified) > 0 {
		fmt.Fprintf(a.stdout, "Notifying %s.\n", oncall.Names(out.Notified))
	}
	switch {
	case r.Kind == roster.Take && out.Swap != nil:
		fmt.Fprintln(a.stdout, "To undo it: dmonitor oncall undo "+out.Swap.ID)
	case r.Kind == roster.Away && out.Absence != nil:
		fmt.Fprintln(a.stdout, "To undo it: dmonitor oncall undo "+out.Absence.ID)
	}
}
