package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/sitelist"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// listFlags are the flags of `dmonitor add -`.
type listFlags struct {
	Group     string `placeholder:"NAME" help:"For a list: the group that its hosts join."`
	NoDomains bool   `help:"For a list: add no checks of when its domains expire."`
	DryRun    bool   `short:"n" help:"For a list: only say what would be added."`
}

// addList stores checks for the addresses on standard input.
func (c addCmd) addList(a *app) error {
	if c.Host != "-" || len(c.Tests) > 0 || c.Beat != (beatFlags{}) {
		return hintError{
			fmt.Errorf("%w: --group, --no-domains and --dry-run are for a list, and a list takes no tests and no --expect", proc.ErrUsage),
			"write for example: dmonitor add - --group acme < sites.txt",
		}
	}
	if isTerminal(a.stdin) {
		fmt.Fprintln(a.stderr, "Paste the addresses, one a line, and then press Ctrl-D.")
	}
	text, err := io.ReadAll(io.LimitReader(a.stdin, sitelist.MaxBytes+1))
	if err != nil {
		return fmt.Errorf("read the list: %w", err)
	}
	form := editor.Form{Kind: editor.KindURL, Group: c.List.Group, Interval: c.Interval, Retries: c.Retries, Note: c.Note}.Pasted()
	form.URL = string(text)
	for _, condition := range c.Assert {
		form.Rules = append(form.Rules, editor.Rule{Field: condition})
	}
	for _, condition := range c.Warn {
		form.Rules = append(form.Rules, editor.Rule{Field: condition, Warn: true})
	}
	e, done, err := a.editor()
	if err != nil {
		return err
	}
	defer done()
	ctx, cancel := context.WithTimeout(a.ctx, editor.ListWait)
	defer cancel()
	list, err := e.AddList(ctx, editor.ListRequest{Who: a.admin(), Form: form, Domains: !c.List.NoDomains, DryRun: c.List.DryRun})
	if err != nil {
		return logGone(err)
	}
	return c.printList(a, list, form.Group)
}

// printList says what has become of each line. It returns an error if an address got no check.
func (c addCmd) printList(a *app, list editor.Listed, group string) error {
	var rows [][]string
	for _, it := range list.Items() {
		rows = append(rows, []string{strconv.Itoa(it.Line), it.What, it.Check.String(), strings.TrimSuffix(string(it.Fate)+": "+it.Note, ": ")})
	}
	if len(rows) > 0 {
		table(a.stdout, []string{"LINE", "ADDRESS OR DOMAIN", "CHECK", "RESULT"}, rows)
	}
	for _, s := range list.Skipped {
		fmt.Fprintf(a.stdout, "Skipped line %d, %q: %s\n", s.Line, s.Text, s.Why)
	}
	if len(rows) == 0 {
		return errors.New("the list has no address that dmonitor can read")
	}
	verb := "Added"
	if c.List.DryRun {
		verb = "Would add"
	}
	if group != "" {
		group = " to the group " + group
	}
	fmt.Fprintf(a.stdout, "%s %s%s.\n", verb, events.Count(list.Count(editor.FateNew)+list.Count(editor.FateJoins), "stored check"), group)
	return exitIf(list.HasMistakes())
}
