package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/listdesk"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber/listfile"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// subscribeCmd has lists for --add and --remove, so that an empty value or a second one is a mistake, and isn't ignored.
type subscribeCmd struct {
	Page      string   `arg:"" help:"The page's folder in status.d."`
	Format    *string  `xor:"do" enum:"text,csv" placeholder:"FORMAT" help:"text (the default), or csv with all addresses."`
	JSON      bool     `xor:"do" name:"json" help:"Print as JSON, with all addresses."`
	Add       []string `xor:"do" sep:"none" placeholder:"FILE" help:"Add people who have agreed elsewhere: one address a line, or CSV with a column email. - is standard input."`
	Remove    []string `xor:"do" sep:"none" placeholder:"ADDRESS" help:"Delete an address."`
	RemoveAll bool     `xor:"do" help:"Delete all addresses, even if their cluster key is lost. It needs --yes."`
	Yes       bool     `short:"y" help:"Confirm --remove-all."`
}

// Run shows or changes the subscribers of a status page.
func (c subscribeCmd) Run(a *app) error {
	switch {
	case len(c.Add)+len(c.Remove) > 1:
		return fmt.Errorf("%w: name one file or one address at a time", proc.ErrUsage)
	case len(c.Add) > 0:
		return c.add(a, c.Add[0])
	case len(c.Remove) > 0:
		return c.remove(a, c.Remove[0])
	case c.RemoveAll:
		return c.removeAll(a)
	default:
		return c.list(a)
	}
}

func (c subscribeCmd) list(a *app) error {
	var o subscriber.Overview
	err := a.atListDesk(func(d *listdesk.Desk, who access.Person) (err error) {
		o, err = d.List(a.ctx, who, c.Page)
		return err
	})
	switch {
	case err != nil:
		return err
	case c.JSON:
		return printJSON(a.stdout, o, nil)
	case c.Format != nil && *c.Format == "csv":
		return listfile.Write(a.stdout, o.Subscribers)
	}
	printSubscribers(a.stdout, &o)
	return nil
}

func (c subscribeCmd) add(a *app, name string) error {
	file, err := a.readAddresses(name)
	if err != nil {
		return hintError{err, "nothing was added"}
	}
	return a.atListDesk(func(d *listdesk.Desk, who access.Person) error {
		added, err := d.Add(a.ctx, who, c.Page, file.Addresses)
		if err == nil {
			printAddedSubscribers(a.stdout, c.Page, added, file)
		} else if added > 0 {
			fmt.Fprintf(a.stderr, "Added only %s. Run the command again for the others.\n", events.Count(added, "subscriber"))
		}
		return err
	})
}

func (a *app) readAddresses(name string) (listfile.File, error) {
	in := a.stdin
	if name == "-" {
		name = "standard input"
	} else {
		f, err := os.Open(name)
		if err != nil {
			return listfile.File{}, fmt.Errorf("--add takes a file with addresses, or - for standard input: %w", err)
		}
		defer f.Close()
		in = f
	}
	data, err := io.ReadAll(io.LimitReader(in, listfile.MostBytes+1))
	if err != nil {
		return listfile.File{}, err
	}
	return listfile.Read(name, data, listdesk.ParseAddress)
}

func (c subscribeCmd) remove(a *app, text string) error {
	address, err := listdesk.ParseAddress(text)
	if err != nil {
		return fmt.Errorf("%w: --remove: %w", proc.ErrUsage, err)
	}
	return a.atListDesk(func(d *listdesk.Desk, who access.Person) error {
		err := d.Remove(a.ctx, who, c.Page, address)
		if err == nil {
			fmt.Fprintf(a.stdout, "Removed 1 subscriber from %s.\n", c.Page)
		}
		return err
	})
}

func (c subscribeCmd) removeAll(a *app) error {
	return a.atListDesk(func(d *listdesk.Desk, who access.Person) error {
		what, err := d.Clear(a.ctx, who, c.Page, c.Yes)
		if err == nil {
			fmt.Fprintf(a.stdout, "Removed %s from %s.\n", what, c.Page)
		}
		return err
	})
}

// atListDesk calls do for somebody who has the cluster key, and adds a hint to its error.
func (a *app) atListDesk(do func(*listdesk.Desk, access.Person) error) error {
	ring, err := a.keyForLists()
	if err != nil {
		return err
	}
	b, _, err := a.connectAs(events.CredentialNode)
	if err != nil {
		return err
	}
	defer closeBus(b)
	err = do(listdesk.New(b, ring, a.now), access.Person{Name: a.person(), Role: access.Admin})
	switch _, refused := refusal.As(err); {
	case refusal.Is(err, refusal.Unconfirmed):
		return hintError{err, "--format csv prints a copy; if you mean it, add --yes"}
	case err == nil, refused:
		return err
	case errors.Is(err, store.ErrListKey):
		return hintError{err, "add the old key to cluster.key on every node, as the second line; if it is lost, --remove-all --yes begins an empty list"}
	default:
		return logGone(err)
	}
}

// keyForLists returns the cluster key, with which the command also connects. So it is the key of that cluster, and no other.
func (a *app) keyForLists() (key.Source, error) {
	const hint = "run the command on a node as root, without DMONITOR_BUS_CREDS; an admin can also use /api/v1/subscribers with her token"
	env, err := a.env()
	if err != nil {
		return nil, err
	}
	if env.BusCreds != "" {
		return nil, hintError{errors.New("subscribers need the cluster key; credentials are not enough"), hint}
	}
	ring, err := keySource(&env)
	if err != nil {
		return nil, hintError{err, hint}
	}
	if ring == nil {
		return nil, hintError{errors.New("subscribers need the cluster key, and there is none here"), hint}
	}
	return ring, nil
}
