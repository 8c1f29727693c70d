package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/validate"
	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type applyCmd struct {
	Dir       string  `arg:"" help:"The folder with hosts.d, alert.d and so on."`
	As        string  `default:"git" placeholder:"NAME" help:"The source that the folder replaces (default: ${default})."`
	DryRun    bool    `help:"Check the folder and print what it would change; change nothing."`
	Yes       bool    `help:"Also if it does damage: it removes much, or takes away recipients, a rota, a secret, the mail server or a revocation."`
	URL       *string `name:"url" placeholder:"URL" help:"Send the folder to the node with this page, such as https://monitor.example.com."`
	TokenFile string  `placeholder:"FILE" help:"With --url: a file with the token of an admin (default: the variable DMONITOR_TOKEN)."`
	CAFile    string  `name:"ca-file" placeholder:"FILE" help:"With --url: trust the certificate authorities in this PEM file instead of the system's."`
	JSON      bool    `name:"json" help:"Print as JSON."`
	sinceFlag
}

// Help is shown under the command's flags.
func (applyCmd) Help() string {
	return "The folder replaces the source as a whole, or not at all. Files that dmonitor doesn't read, such as .git, are left out. " +
		"Without --url, run the command as root on a node. See docs/guides/git.md.\n\n" +
		"    dmonitor apply . --dry-run\n" +
		"    dmonitor apply ."
}

// Run exits with 1 if the folder is refused, also in a dry run. What a backtest finds doesn't change that.
func (c applyCmd) Run(a *app) error {
	if err := apply.ValidateName(c.As); err != nil {
		return fmt.Errorf("%w: --as: %w", proc.ErrUsage, err)
	}
	since, err := c.since()
	if err != nil {
		return err
	}
	if !since.IsZero() && !c.DryRun {
		return fmt.Errorf("%w: --since only tries the folder, so it needs --dry-run", proc.ErrUsage)
	}
	send := a.applyHere
	if c.URL != nil {
		node, err := c.remote(a)
		if err != nil {
			return err
		}
		send = node.apply
	} else if c.TokenFile+c.CAFile != "" {
		return fmt.Errorf("%w: --token-file and --ca-file need --url", proc.ErrUsage)
	}
	folder, err := apply.ReadDir(c.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	} else if err != nil {
		return err
	}
	r := apply.Request{Name: c.As, Folder: folder, By: a.person(), DryRun: c.DryRun, Yes: c.Yes, Since: since}
	result := apply.Refused(r, folder.Problems)
	if len(folder.Problems) == 0 {
		if result, err = send(a.ctx, r); err != nil {
			return err
		}
	}
	if c.JSON {
		return printJSON(a.stdout, result, exitIf(result.Error != ""))
	}
	return c.print(a, result)
}

// applyHere applies a folder with the cluster key.
func (a *app) applyHere(ctx context.Context, r apply.Request) (result apply.Result, err error) {
	const elsewhere = "run the command as root on a node, or use --url with the token of an admin"
	if e, err := a.env(); err == nil && e.BusCreds != "" {
		return result, hintError{errors.New("credentials in DMONITOR_BUS_CREDS can't apply a folder"), elsewhere}
	}
	b, e, err := a.connectAs(events.CredentialNode)
	if hint, ok := errors.AsType[hintError](err); ok && strings.Contains(hint.hint, "DMONITOR_BUS_") {
		return result, hintError{hint.error, "is dmonitor running here? If so, " + elsewhere}
	} else if err != nil {
		return result, err
	}
	defer closeBus(b)
	applier := apply.Applier{Bus: b, Vet: validate.Applied(e.SMTPURL, e.SMTPPassword), Now: time.Now}
	if applier.Key, err = keySource(&e); err != nil {
		return result, err
	}
	if applier.Node, err = apply.AskNode(ctx, b); err != nil {
		return result, hintError{err, "is a node with dmonitor run up? dmonitor nodes lists the nodes and their versions"}
	}
	if folder.Same(e.Config, applier.Node.Config) && runsHere(&e) {
		applier.CreatePing = func() ([]string, error) { return a.createPingForApply(&e) }
	}
	result, err = applier.Apply(ctx, r)
	if isBacktestFailure(err) {
		return result, unreachableError{err}
	}
	if err != nil {
		return result, logGone(err)
	}
	return result, nil
}

// createPingForApply creates secrets.d/ping in this node's folder, and returns what it has to say. An error has its remedy.
func (a *app) createPingForApply(e *proc.Env) (notes []string, err error) {
	secret := a.newPingSecret(e)
	err = secret.provide(func(n pingNews) { notes = append(notes, n.line()) })
	if hinted, ok := errors.AsType[hintError](err); ok {
		return nil, fmt.Errorf("%w; %s", hinted.error, hinted.hint)
	}
	return notes, cmp.Or(err, secret.unknown) // The node may have a file that it can't read.
}
