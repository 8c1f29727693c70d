package main

import (
	"fmt"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type credsTokenCmd struct {
	Name    string `arg:"" help:"A name for the person: lower-case letters, digits and -."`
	Expires string `default:"90d" placeholder:"TIME" help:"How long it is valid, such as 90d or 36h; at most a year (default: ${default})."`
	operatorFlag
}

// Help is shown under the command's flags.
func (credsTokenCmd) Help() string {
	return "The token is one line. Paste it where the web page asks for it, or send it to the API. Everybody who has it can do what\n" +
		"the file people.d/NAME allows. While nobody is in people.d, it is an operator's token.\n" +
		"It isn't stored anywhere. To revoke it: dmonitor creds revoke operator NAME"
}

// Run prints a token.
func (c credsTokenCmd) Run(a *app) error {
	if err := events.ValidateCredential(events.CredentialOperator, c.Name); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	life, err := parseSpan(c.Expires)
	if err == nil && life > key.MaxTokenLife {
		err = fmt.Errorf("%q: a token is valid for at most a year", c.Expires)
	}
	if err != nil {
		return fmt.Errorf("%w: --expires: %w", proc.ErrUsage, err)
	}
	ring, e, err := a.ring()
	if err != nil {
		return err
	}
	classic, err := c.classic(a, e, c.Name)
	if err != nil {
		return err
	}
	now, err := a.issueDate(e, events.CredentialOperator, c.Name)
	if err != nil {
		return err
	}
	mint := ring.PersonToken
	if classic {
		mint = ring.Token
	}
	token, err := mint(c.Name, now, now.Add(life))
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintln(a.stdout, token); err != nil {
		return fmt.Errorf("print the token: %w", err)
	}
	if isTerminal(a.stdout) {
		fmt.Fprintf(a.stderr, "# Paste it where the page asks for it. Everybody who has it acts there as %s, until %s.\n", c.Name, moment(now.Add(life)))
	}
	return nil
}
