package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// operatorFlag is the flag of the commands that let somebody in.
type operatorFlag struct {
	Operator bool `help:"Make the name an operator, who needs no file in people.d."`
}

// classic reports whether a name gets an operator's rights, instead of those in its file. Once anybody has a file, that needs the flag,
// so a misspelt name gets nothing.
func (f operatorFlag) classic(a *app, e proc.Env, name string) (bool, error) {
	people, problems := a.peopleFor(e, name)
	named := func(p events.Person) bool { return p.Name == name }
	switch known := slices.ContainsFunc(people, named); {
	case known && f.Operator:
		fmt.Fprintf(a.stderr, "note: %s limits this operator, but only while the file exists, and only on nodes that know roles\n", confdir.PersonFile(name))
		return true, nil
	case known, f.Operator:
		return !known, nil
	case problems.Cover(confdir.PersonFile(name)):
		return false, hintError{fmt.Errorf("%w: %w", proc.ErrUsage, problems.Err()), "repair the file; dmonitor validate checks it"}
	case len(people)+len(problems) == 0:
		return true, nil
	}
	hint := fmt.Sprintf("create %s/%s, or add --operator for an operator without a file", e.Config, confdir.PersonFile(name))
	var names []string
	for _, p := range people {
		names = append(names, p.Name)
	}
	if meant := confdir.Nearest(name, names); meant != "" {
		hint = "did you mean " + meant + "? Otherwise " + hint
	}
	setup.NoPerson.Report(a.stderr, a.environ)
	return false, hintError{fmt.Errorf("%w: no node has the file %s", proc.ErrUsage, confdir.PersonFile(name)), hint}
}

// peopleFor returns the people among whom to look for a name, when something can be issued for it.
func (a *app) peopleFor(e proc.Env, name string) ([]events.Person, confdir.Problems) {
	people, problems := confdir.People(os.DirFS(e.Config))
	named := func(p events.Person) bool { return p.Name == name }
	if !slices.ContainsFunc(people, named) {
		elsewhere, _ := a.peopleElsewhere(e)
		people = append(people, elsewhere...)
	}
	if i := slices.IndexFunc(people, named); i >= 0 {
		a.awaitNextSecond(people[i].Edited)
	}
	return people, problems
}

// awaitNextSecond waits if a file was edited in this second. Tokens and credentials have only whole seconds, and those for a new file
// must be later than the removal of an earlier file of that name.
func (a *app) awaitNextSecond(edited time.Time) {
	sleep.For(a.ctx, min(edited.Truncate(time.Second).Add(time.Second).Sub(a.now()), time.Second))
}

// isPersonal reports whether new credentials are for a file in people.d, and says what that means.
func (a *app) isPersonal(e proc.Env, kind events.CredentialKind, name string) (bool, error) {
	if kind != events.CredentialOperator {
		return false, nil
	}
	people, problems := confdir.People(os.DirFS(e.Config))
	elsewhere, answered := a.peopleElsewhere(e)
	people = append(people, elsewhere...)
	slices.SortStableFunc(people, func(p, q events.Person) int { return q.Edited.Compare(p.Edited) }) // The newest copy is in force.
	file := confdir.PersonFile(name)
	person, hasFile := events.Logins{People: people}.Person(name)
	switch {
	case person.IsCustomer():
		return false, hintError{
			fmt.Errorf("%w: %s is a viewer with hosts, and such a customer can't use the bus", proc.ErrUsage, file),
			"for a link to her status pages, run: dmonitor login " + name,
		}
	case hasFile:
		fmt.Fprintf(a.stderr, "note: %s (role %s) limits these credentials, and they end when it is removed\n", file, person.Role)
		if person.Role == events.Viewer && !person.NamedViewer {
			fmt.Fprintf(a.stderr, "note: to let %s acknowledge and silence with them, add \"role: operator\" to that file\n", name)
		}
		a.awaitNextSecond(person.Edited)
	case problems.Cover(file):
		return false, hintError{fmt.Errorf("%w: %w", proc.ErrUsage, problems.Err()), "repair the file; dmonitor validate checks it"}
	case len(people) > 0 && !answered:
		fmt.Fprintf(a.stderr, "note: no node answered, and %s isn't known here, so these credentials have the role operator on all hosts. "+
			"If the file exists elsewhere, make new ones when a node answers\n", file)
	case len(people) > 0:
		fmt.Fprintf(a.stderr, "note: no node has the file %s, so these credentials have the role operator on all hosts\n", file)
	}
	return hasFile, nil
}

// peopleElsewhere returns the people that the cluster has. Without an answer it returns those that this node knew last: people need
// tokens most when something is broken.
func (a *app) peopleElsewhere(e proc.Env) (people []events.Person, answered bool) {
	all, err := a.liveContributions(e)
	if err != nil {
		all, _ = bus.RememberedIn(e.Data) // none before the first start
	}
	return events.Merge(all).Logins.People, err == nil
}

func (a *app) liveContributions(e proc.Env) ([]events.Contribution, error) {
	ctx, stop := context.WithTimeout(a.ctx, connectTimeout+3*time.Second)
	defer stop()
	if e.BusURL == "" { // connect would wait for a node to start.
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", dialable(e.ClientListen))
		if err != nil {
			return nil, err
		}
		_ = conn.Close()
	}
	b, _, err := a.connect()
	if err != nil {
		return nil, err
	}
	defer closeBus(b)
	return b.Contributions(ctx)
}
