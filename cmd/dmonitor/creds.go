package main

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/newsite"
	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type credsCmd struct {
	Prober   credsProberCmd   `cmd:"" help:"Create credentials for a remote prober."`
	Reader   credsReaderCmd   `cmd:"" help:"Create credentials for a tool that receives outage events."`
	Operator credsOperatorCmd `cmd:"" help:"Create credentials for a person who uses this command line on another machine."`
	Token    credsTokenCmd    `cmd:"" help:"Create a token for the web page and the API."`
	Show     credsShowCmd     `cmd:"" help:"Show what a credentials file allows, and whether it is valid."`
	Revoke   credsRevokeCmd   `cmd:"" help:"Revoke credentials."`
	CA       credsCACmd       `cmd:"" name:"ca" help:"Print the CA certificate for NATS clients."`
}

// Help is shown under the command's flags.
func (credsCmd) Help() string {
	return "With a credentials file, remote probers, tools and people can connect to the nodes. Create it on a node that has the\n" +
		"cluster key; there is nothing to register. Any NATS client accepts the file. For dmonitor, set DMONITOR_BUS_CREDS to it."
}

// mintFlags has the common flags of all commands that create credentials.
type mintFlags struct {
	Expires string `placeholder:"TIME" help:"How long they are valid, such as 90d or 36h (default: for ever)."`
	Out     string `short:"o" placeholder:"FILE" help:"Write the credentials to this file, mode 0600."`
	Force   bool   `help:"Replace an existing file."`
}

type credsProberCmd struct {
	Node string `arg:"" help:"Name of the remote prober: lower-case letters, digits and -."`
	Site string `placeholder:"SITE" help:"Where it is, if it shares a site with other nodes (default: a site of its own)."`
	mintFlags
}

// Run creates credentials for a remote prober.
func (c credsProberCmd) Run(a *app) error {
	if err := c.mint(a, events.CredentialProber, c.Node, c.Site); err != nil {
		return err
	}
	e, _ := a.env() // It has worked for mint.
	err := a.askAs(events.CredentialNode, func(ctx context.Context, b *bus.Bus) error {
		advice, err := newsite.Read(ctx, b)
		fmt.Fprint(a.stderr, advice.Text(e.Config))
		return err
	})
	if err != nil { // The credentials are good without advice.
		fmt.Fprintln(a.stderr, "Before you start the prober, see which checks it can't run: dmonitor nodes advice")
	}
	return nil
}

type credsReaderCmd struct {
	Name string `arg:"" help:"A name for the tool: lower-case letters, digits and -."`
	mintFlags
}

// Run creates credentials for a tool.
func (c credsReaderCmd) Run(a *app) error { return c.mint(a, events.CredentialReader, c.Name, "") }

type credsOperatorCmd struct {
	Name string `arg:"" help:"A name for the person: lower-case letters, digits and -."`
	mintFlags
}

// Run creates credentials for a person.
func (c credsOperatorCmd) Run(a *app) error { return c.mint(a, events.CredentialOperator, c.Name, "") }

func (f mintFlags) mint(a *app, kind events.CredentialKind, name, site string) error {
	err := events.ValidateCredential(kind, name)
	if err == nil && site != "" {
		err = events.ValidateSite(site)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	var life time.Duration
	if f.Expires != "" {
		if life, err = parseSpan(f.Expires); err != nil {
			return fmt.Errorf("%w: --expires: %w", proc.ErrUsage, err)
		}
	}
	ring, e, err := a.ring()
	if err != nil {
		return err
	}
	personal, err := a.isPersonal(e, kind, name)
	if err != nil {
		return err
	}
	now, err := a.issueDate(e, kind, name)
	if err != nil {
		return err
	}
	var expires time.Time
	if life > 0 {
		expires = now.Add(life)
	}
	file, c, err := ring.Mint(kind, name, now, expires)
	if site != "" {
		file, c, err = ring.MintAt(name, site, now, expires)
	}
	if personal {
		file, c, err = ring.MintOn(key.BasisPerson, kind, name, now, expires)
	}
	if err != nil {
		return err
	}
	if f.Out == "" {
		if _, err := a.stdout.Write(file); err != nil {
			return fmt.Errorf("print the credentials: %w", err)
		}
		return nil
	}
	write := folder.Create
	if f.Force {
		write = folder.ReplaceSetting
	}
	if err := write(f.Out, file, 0o600); errors.Is(err, fs.ErrExist) {
		return hintError{fmt.Errorf("%s already exists", f.Out), "choose another file, or replace it with --force"}
	} else if err != nil {
		return fmt.Errorf("write the credentials: %w", err)
	}
	fmt.Fprintf(a.stdout, "wrote credentials of %s %s to %s: valid %s\n", kind, name, f.Out, goodUntil(c))
	fmt.Fprintf(a.stdout, "next: %s\n", nextWith(kind))
	return nil
}

// nextWith returns a hint on what to do with a file of this kind.
func nextWith(kind events.CredentialKind) string {
	switch kind {
	case events.CredentialProber:
		return "on the prober's host, DMONITOR_BUS_URL=nats://NODE:4222 DMONITOR_BUS_CREDS=FILE dmonitor prober"
	case events.CredentialOperator:
		return "DMONITOR_BUS_URL=nats://NODE:4222 DMONITOR_BUS_CREDS=FILE dmonitor status"
	default:
		return "DMONITOR_BUS_URL=nats://NODE:4222 DMONITOR_BUS_CREDS=FILE dmonitor outages --follow --json\n" +
			"or configure the file in the tool twice: as NATS credentials and as CA certificate"
	}
}

// goodUntil formats how long credentials are valid.
func goodUntil(c key.Credential) string {
	if c.Expires.IsZero() {
		return "for ever"
	}
	return "until " + moment(c.Expires)
}

// longest is the longest time for which credentials can be valid. A longer one is certainly a typo.
const longest = 100 * 365 * 24 * time.Hour

// parseSpan parses a period of validity.
func parseSpan(s string) (time.Duration, error) {
	d, err := confdir.ParseDuration(s)
	if err != nil {
		return 0, fmt.Errorf("%q is not a duration such as 30m, 36h or 90d", s)
	}
	if d < time.Minute || d > longest {
		return 0, fmt.Errorf("%q: write at least a minute and at most a hundred years", s)
	}
	return d, nil
}

type credsCACmd struct{}

// Run prints the certificate authorities of the clients' port, for all accepted keys.
func (credsCACmd) Run(a *app) error {
	ring, _, err := a.ring()
	if err != nil {
		return err
	}
	for _, ca := range ring.ClientCAs() {
		if err := pem.Encode(a.stdout, &pem.Block{Type: "CERTIFICATE", Bytes: ca.Raw}); err != nil {
			return fmt.Errorf("print the certificate: %w", err)
		}
	}
	return nil
}
