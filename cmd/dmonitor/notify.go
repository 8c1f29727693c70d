package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type notifyCmd struct {
	Test       bool     `required:"" xor:"what" help:"Send a test notification."`
	Drill      bool     `required:"" xor:"what" help:"Run the steps of one person, such as person/ann, as an outage would: until she acknowledges, or for 30 minutes."`
	Add        bool     `required:"" xor:"what" help:"Add a recipient, and send it a test. Name a mail address, a URL, a channel and its URL, or only a channel, whose settings it asks for."`
	Recipients []string `arg:"" optional:"" name:"recipient" help:"Whom to notify, such as ops@example.com, slack/ops, person/ann for all her steps, or rota/ops for those on call now. Default: everybody in alert.d and in the checks."`
	From       []string `placeholder:"NODE" help:"Only this node sends them."`
	JSON       bool     `name:"json" help:"Print as JSON."`
}

// Help is shown under the command's flags.
func (notifyCmd) Help() string {
	return "Any node may have to notify people of an outage. So every node sends a test to every recipient: with three nodes, each gets three. Use --from to send only one.\n" +
		"The exit code is 1 if a node can't reach a recipient. A node sends each recipient one test a minute at most.\n" +
		"Only the person may start a drill, or an admin with the cluster key. Its exit code is 0 if she acknowledges, and no step has failed.\n\n" +
		"    dmonitor notify --add https://ntfy.sh/your-topic\n" +
		"    dmonitor notify --add telegram\n" +
		"    dmonitor notify --test\n" +
		"    dmonitor notify --drill person/ann"
}

// Run has every node send a test notification to each recipient.
func (c notifyCmd) Run(a *app) error {
	if c.Add {
		return c.add(a)
	}
	if c.Drill {
		return c.drill(a)
	}
	for _, r := range c.Recipients {
		if err := events.ValidateRecipient(r); err != nil {
			err = fmt.Errorf("%w: %w", proc.ErrUsage, err)
			if person := events.PersonRecipient(r); events.ValidateRecipient(person) == nil {
				return hintError{err, "for a person, write " + person}
			}
			return err
		}
	}
	b, e, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	recipients, err := c.recipients(a, b, &e)
	if err != nil {
		return err
	}
	return c.test(a, b, recipients)
}

// test has the nodes send their tests, and prints the results.
func (c notifyCmd) test(a *app, b *bus.Bus, recipients []string) error {
	nodes, err := c.nodes(a.ctx, b)
	if err != nil {
		return err
	}
	rows, err := b.TabulateTrial(a.ctx, events.Trial{By: a.person(), Recipients: recipients, Nodes: c.From}, events.NewTrialTable(recipients, nodes))
	if err != nil {
		return err
	}
	failed := slices.ContainsFunc(rows, func(r events.TrialRow) bool { return !r.Delivered })
	if c.JSON {
		return printJSON(a.stdout, rows, exitIf(failed))
	}
	printNotified(a.stdout, rows)
	return exitIf(failed)
}

func (c notifyCmd) drill(a *app) error {
	if len(c.From) > 0 {
		return fmt.Errorf("%w: --from is only for --test; any node may send the steps of a drill", proc.ErrUsage)
	}
	person, err := drilled(c.Recipients...)
	if err != nil {
		return err
	}
	return a.runDrill(person, c.JSON)
}

func printNotified(w io.Writer, rows []events.TrialRow) {
	var cells [][]string
	for _, r := range rows {
		result := fmt.Sprintf("delivered in %.1f s", r.Elapsed.Duration().Seconds())
		if r.OnlyAccepted() {
			result = fmt.Sprintf("accepted in %.1f s; the service doesn't say whether it arrives, so look for it", r.Elapsed.Duration().Seconds())
		}
		if !r.Delivered {
			if !strings.HasSuffix(r.Failure, "?") {
				r.Failure = strings.TrimSuffix(r.Failure, ".") + "."
			}
			result = "NOT DELIVERED: " + r.Failure + " " + r.Remedy
		}
		cells = append(cells, []string{cmp.Or(r.Recipient, "all"), r.Node, result})
	}
	table(w, []string{"RECIPIENT", "NODE", "RESULT"}, cells)
}

// recipients returns the recipients that the command names, with the spelling of the configuration; all if it names none.
func (c notifyCmd) recipients(a *app, b *bus.Bus, e *proc.Env) (out []string, err error) {
	catalog, err := a.awaitCatalog(b, func(catalog events.Catalog) bool { return !c.namesNewFile(catalog, e) })
	if err != nil {
		return nil, err
	}
	all := catalog.Everybody()
	if len(c.Recipients) == 0 { // A test names nodes, so customers get one only on request.
		all = oncall.Staff(catalog)
	}
	if len(all) == 0 {
		hint := `run "dmonitor notify --add you@example.com"; if you have a file in alert.d, "dmonitor validate" says what is wrong with it`
		return nil, hintError{errors.New("no recipient is configured, so nobody is notified"), hint}
	}
	if len(c.Recipients) == 0 {
		return all, nil
	}
	for _, name := range withoutRotas(catalog, c.Recipients) {
		i := slices.IndexFunc(all, func(r string) bool { return events.SameRecipient(r, name) })
		if person := events.PersonName(name); i < 0 && person != "" {
			return nil, hintError{fmt.Errorf("%s has no steps on any node", name), "write notify: into " + confdir.PersonFile(person)}
		}
		if i < 0 {
			return nil, hintError{fmt.Errorf("no recipient %s is configured on any node", name), suggest(name, all)}
		}
		if !slices.Contains(out, all[i]) {
			out = append(out, all[i])
		}
	}
	return out, nil
}

// namesNewFile reports whether the command names a recipient whose file is new on this host, and not in force yet.
func (c notifyCmd) namesNewFile(catalog events.Catalog, e *proc.Env) bool {
	for _, name := range c.Recipients {
		isInForce := slices.ContainsFunc(catalog.Recipients, func(r events.Recipient) bool { return events.SameRecipient(r.Address, name) })
		if !isInForce && isNewFile(e, confdir.AlertDir, name) {
			return true
		}
	}
	return false
}

// withoutRotas replaces each rota by those who are on call now, and each person by all her steps. A rota that doesn't exist stays.
func withoutRotas(c events.Catalog, names []string) (all []string) {
	for _, name := range names {
		people := []string{name}
		if _, exists := c.Rotas[strings.ToLower(events.RotaOf(name))]; exists {
			people, _ = oncall.People(c, name, time.Now())
		}
		all = append(all, oncall.Addresses(c, people...)...)
	}
	return all
}

// suggest returns a hint for a name that isn't one of these.
func suggest(name string, known []string) string {
	lower := make([]string, 0, len(known))
	for _, k := range known {
		lower = append(lower, strings.ToLower(k))
	}
	if meant := confdir.Nearest(name, lower); meant != "" {
		return "did you mean " + meant + "?"
	}
	return "there are " + phrase.Few(known, 8)
}

// nodes returns the nodes that should send the tests: those that are up and have a mailer.
func (c notifyCmd) nodes(ctx context.Context, b *bus.Bus) (all []string, err error) {
	members, err := b.AskMembers(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errBusGone, err)
	}
	present, err := view.ListenForNodes(ctx, b)
	if err != nil {
		return nil, err
	}
	for _, r := range view.MergeNodes(members, present, "").Nodes {
		if r.Up && r.Member && r.RunsChecks {
			all = append(all, r.Node)
		}
	}
	for _, name := range c.From {
		if !slices.Contains(all, name) {
			return nil, hintError{fmt.Errorf("no node %s that notifies people is up", name), suggest(name, all)}
		}
	}
	if len(c.From) > 0 {
		return c.From, nil
	}
	return all, nil
}
