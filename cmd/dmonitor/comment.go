package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type commentCmd struct {
	Target target  `arg:"" name:"host/test" help:"The check, such as www.example.com/ssh."`
	Text   *string `arg:"" optional:"" help:"The comment, in quotes. Without it, the comments are listed."`
	Outage string  `placeholder:"ID" help:"An earlier outage of the check instead of its latest one. The id is in the address of its web page."`
}

// Help is shown under the command's flags.
func (commentCmd) Help() string {
	return "The comment appears in the outage's timeline. It notifies nobody, and changes no acknowledgement.\n\n" +
		"    dmonitor comment www.example.com/ssh \"the backup had filled the disk\""
}

// Run stores a comment, or lists the comments.
func (c commentCmd) Run(a *app) error {
	order, err := c.order()
	if err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	outage, err := c.find(ctx, b)
	if err != nil {
		return err
	}
	which := fmt.Sprintf("the outage of %s that began %s", view.NameOf(outage.Check, outage.Report), moment(outage.Opened))
	if c.Text == nil {
		comments, err := view.Comments(ctx, b, outage.Check, outage.ID)
		if err != nil {
			return err
		}
		fmt.Fprintf(a.stdout, "%s on %s\n", events.Count(len(comments), "comment"), which)
		for _, one := range comments {
			fmt.Fprintf(a.stdout, "%s  %s: %s\n", moment(one.Time), one.By, one.Text)
		}
		return nil
	}
	order.Check = &outage.Check
	order.Outage = outage.ID
	if _, err := a.do(b, order, nil); err != nil {
		return err
	}
	fmt.Fprintf(a.stdout, "Commented on %s. Nobody is notified.\n", which)
	return nil
}

// order returns the order without its outage. It is empty if the command only lists.
func (c commentCmd) order() (events.Order, error) {
	if c.Target.all() {
		return events.Order{}, errors.New("name one check, such as www.example.com/ssh")
	}
	if c.Text == nil {
		return events.Order{}, nil
	}
	return view.CommentOrder(*c.Text)
}

// find returns the outage that the command is about.
func (c commentCmd) find(ctx context.Context, b *bus.Bus) (view.Outage, error) {
	check := view.Spelled(ctx, b, c.Target.check)
	all, err := view.OutagesOf(ctx, b, check)
	if err != nil {
		return view.Outage{}, err
	}
	for _, o := range slices.Backward(all) {
		if c.Outage == "" || c.Outage == o.ID {
			return o, nil
		}
	}
	return view.Outage{}, hintError{fmt.Errorf("the history has no such outage of %s", check), "dmonitor outages lists the outages"}
}
