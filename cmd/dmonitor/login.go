package main

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type loginCmd struct {
	Name    string `arg:"" optional:"" help:"The person: the name of a file in people.d (default: you, as an admin)."`
	Expires string `default:"1h" placeholder:"TIME" help:"How long the link can be used; at most 7d (default: ${default})."`
	URL     string `name:"url" placeholder:"URL" help:"The address of the page on any node (default: the address that this node knows)."`
	operatorFlag
}

// Help is shown under the command's flags.
func (loginCmd) Help() string {
	return "The link logs in once, for 30 days and on every node. You can send it by mail or chat: a preview doesn't use it up.\n" +
		"Without a name, the link is for you, because you can read the key: you are an admin, and act as " + access.KeyHolder + ".\n" +
		"While nobody is in people.d, a person with a name is an operator."
}

// Run prints a link.
func (c loginCmd) Run(a *app) error {
	name := cmp.Or(c.Name, access.KeyHolder)
	if err := events.ValidateCredential(events.CredentialOperator, name); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	if c.Operator && c.Name == "" {
		return fmt.Errorf("%w: --operator needs a name", proc.ErrUsage)
	}
	life, err := parseSpan(c.Expires)
	if err == nil && life > access.MaxLinkLife {
		err = fmt.Errorf("%q: a link is valid for at most 7 days", c.Expires)
	}
	if err != nil {
		return fmt.Errorf("%w: --expires: %w", proc.ErrUsage, err)
	}
	ring, e, err := a.ring()
	if err != nil {
		return err
	}
	link := access.Link{Name: c.Name, Life: life}
	if link.Page, err = c.page(a, e); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	if c.Name != "" {
		if link.Classic, err = c.classic(a, e, c.Name); err != nil {
			return err
		}
	}
	now, err := a.issueDate(e, events.CredentialOperator, name)
	if err != nil {
		return err
	}
	text, err := link.URL(ring, now)
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintln(a.stdout, text); err != nil {
		return fmt.Errorf("print the link: %w", err)
	}
	if isTerminal(a.stdout) {
		fmt.Fprintf(a.stderr, "# Open it in a browser before %s. The first one who uses it is logged in as %s.\n", moment(now.Add(life)), cmp.Or(c.Name, "an admin"))
	}
	return nil
}

// page returns the address of the first page.
func (c loginCmd) page(a *app, e proc.Env) (string, error) {
	page := cmp.Or(c.URL, e.HTTPURL)
	if page == "" {
		page = a.askForPage(e)
	}
	if page == "" {
		page = new(withPageInFiles(e)).PageURL()
	}
	if page == "" {
		return "", errors.New("this node serves no page; name that of another node with --url")
	}
	if u, err := url.Parse(page); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.RawQuery != "" || u.Fragment != "" {
		return "", fmt.Errorf("--url %q: want the address of the first page, such as https://monitor.example.com", page)
	}
	return page, nil
}
