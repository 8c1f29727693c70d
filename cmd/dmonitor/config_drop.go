package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type configDropCmd struct {
	Source string `arg:"" help:"A name from \"dmonitor config list\"."`
	yesFlag
}

// Help is shown under the command's flags.
func (configDropCmd) Help() string {
	return "It needs the cluster key. It first lists what would stop. The files can be restored afterwards, and revoked credentials stay revoked."
}

// Run takes a source out of force.
func (c configDropCmd) Run(a *app) error {
	e, err := a.env()
	if err == nil {
		_, err = keyForSources(&e)
	}
	if err != nil {
		return err
	}
	b, _, err := a.connectAs(events.CredentialNode)
	if err != nil {
		return err
	}
	defer closeBus(b)
	all, entry, err := c.droppable(a, b)
	if err != nil {
		return err
	}
	if err := c.confirm(a, b, all, entry); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(a.ctx, 3*askTimeout)
	defer cancel()
	err = apply.Drop(ctx, b, *entry.Published, a.person(), time.Now)
	switch {
	case errors.Is(err, source.ErrChanged):
		return hintError{err, "nothing was dropped; run the command again"}
	case err != nil:
		return hintError{err, "the history can't be written: are more than half of the nodes in nodes.txt up?"}
	}
	fmt.Fprintf(a.stdout, "dropped the source %s\n", entry.Name)
	printAfterDrop(a, entry)
	return nil
}

// droppable returns all sources and the one to drop, or why it can't be dropped.
func (c configDropCmd) droppable(a *app, b *bus.Bus) (all source.Inventory, e source.Entry, err error) {
	ctx, cancel := context.WithTimeout(a.ctx, 3*askTimeout)
	defer cancel()
	if all, err = source.ReadInventory(ctx, b); err != nil {
		return nil, e, logGone(err)
	}
	if e, err = all.Find(c.Source); err != nil {
		return nil, e, err
	}
	if e.Published == nil {
		return nil, e, fmt.Errorf("%s is not in force: it was dropped before", e.Name)
	}
	refuse := func(why, hint string) error {
		return hintError{fmt.Errorf("%s can't be dropped: %s", e.Name, why), hint}
	}
	switch e.Published.About().Kind {
	case events.SourcePage:
		err = refuse("it has the checks that were made on the page or by the API, and the swaps and absences",
			"delete them there, or with dmonitor remove and dmonitor oncall undo")
	case events.SourceRevoked:
		err = refuse("revoked credentials never become valid again", "create new credentials: dmonitor creds")
	case events.SourceNode:
		var nodes view.Nodes
		if nodes, err = view.ReadNodes(ctx, b); slices.ContainsFunc(nodes.Nodes, func(n view.Node) bool { return n.Node == e.Name && n.Up }) {
			err = refuse("its node is up, and would publish it again at once", "remove the files there, and leave a file named "+source.OnPurpose+" in the folder")
		}
	}
	return all, e, err
}

// yesFlag is for commands that take a source out of force.
type yesFlag struct {
	Yes bool `short:"y" help:"Don't ask, also if checks or senders would lose their recipients, their rota, a secret or the mail server, or none would be left."`
}

// confirm lists what would stop without a source. It returns nil if the person wants that.
func (f yesFlag) confirm(a *app, b *bus.Bus, all source.Inventory, e source.Entry) error {
	ctx, cancel := context.WithTimeout(a.ctx, 2*askTimeout)
	defer cancel()
	reported, err := source.Reported(ctx, b, e.Published)
	if err != nil {
		return logGone(err)
	}
	loss := all.Without(e, reported, time.Now())
	if loss.Empty() && len(loss.Damage) == 0 {
		return nil
	}
	fmt.Fprintf(a.stdout, "Without %s, this changes:\n", e.Name)
	for _, line := range loss.Lines() {
		fmt.Fprintln(a.stdout, "  "+line)
	}
	for _, d := range loss.Damage {
		fmt.Fprintln(a.stdout, "damage: "+d.Text)
	}
	if why := e.WhyNoFiles(); why != "" {
		fmt.Fprintf(a.stdout, "Its files can't be restored: %s.\n", why)
	}
	switch {
	case f.Yes:
		return nil
	case isTerminal(a.stdin):
		if !a.agrees("Go on?") {
			return errors.New("nothing was changed")
		}
		return nil
	case len(loss.Damage) > 0:
		hint := "if you mean that, add --yes"
		if env, err := a.env(); err == nil && e.WhyNoFiles() == "" {
			hint = "to keep its files in force, first run on a node: " + source.RestoreCommand(e.Name, env.Config) + "; or add --yes"
		}
		return hintError{errors.New("nothing was changed, because " + guard.Summary(loss.Damage)), hint}
	default:
		return nil
	}
}

// agrees asks a question at the terminal. Ctrl-C means no.
func (a *app) agrees(question string) bool {
	fmt.Fprint(a.stderr, question+" [y/N] ")
	answer := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(a.stdin).ReadString('\n') // The end of the input means no.
		answer <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case line := <-answer:
		return line == "y" || line == "yes"
	case <-a.ctx.Done():
		return false
	}
}

func printAfterDrop(a *app, e source.Entry) {
	if e.Published.OfNode() {
		fmt.Fprintf(a.stdout, "If %s starts again with its files, they are in force again.\n", e.Name)
	}
	if len(e.Published.Revoked) > 0 {
		fmt.Fprintln(a.stdout, "The credentials that it has revoked stay revoked.")
	}
	if e.WhyNoFiles() == "" {
		fmt.Fprintf(a.stdout, "To get its files back: dmonitor config restore %s --to DIR\n", e.Name)
	}
}
