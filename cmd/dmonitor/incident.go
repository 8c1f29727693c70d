package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/desk/listdesk"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

type incidentCmd struct {
	List     incidentListCmd     `cmd:"" default:"withargs" help:"List the open incidents, or show one with its updates."`
	Open     incidentOpenCmd     `cmd:"" help:"Open an incident on a status page."`
	Update   incidentUpdateCmd   `cmd:"" help:"Add an update to an incident."`
	Resolve  incidentResolveCmd  `cmd:"" help:"Add the last update to an incident."`
	Withdraw incidentWithdrawCmd `cmd:"" help:"Mark an incident as a mistake. It stays on the page, but no longer counts for its availability."`
	Correct  incidentCorrectCmd  `cmd:"" help:"Correct the text of an update. The page marks it as corrected."`
}

// affects has the flags with which people declare the state of components.
type affects struct {
	Component []string       `sep:"none" placeholder:"NAME" help:"An affected component, as in the page's file. Repeat it for several."`
	Impact    customer.State `placeholder:"STATE" help:"Their state: partial (the default), major or operational. The page never shows a better state than the measured one."`
}

// tryFlag is for the commands whose updates go to subscribers.
type tryFlag struct {
	DryRun bool `help:"Publish nothing. Only say how many subscribers would get the update, and how long that takes."`
}

type incidentOpenCmd struct {
	Page   string         `arg:"" help:"The page's folder in status.d."`
	Title  string         `arg:"" help:"What customers notice, such as \"Card payments fail\"."`
	Text   string         `arg:"" optional:"" help:"The first update (default: We are looking into it.)"`
	Status customer.Stage `placeholder:"STATUS" help:"investigating (the default), identified or monitoring."`
	affects
	tryFlag
}

// Run opens an incident.
func (c incidentOpenCmd) Run(a *app) error {
	return a.writeIncident(c.tryFlag, customer.Request{Page: c.Page, Title: c.Title, Text: c.Text, Stage: c.Status, Components: c.Component, Impact: c.Impact})
}

type incidentUpdateCmd struct {
	ID     string         `arg:"" help:"The incident, as dmonitor incident list shows it."`
	Status customer.Stage `arg:"" help:"investigating, identified, monitoring or resolved."`
	Text   string         `arg:"" help:"What customers should know."`
	Title  string         `placeholder:"TEXT" help:"A new title for the incident."`
	affects
	tryFlag
}

// Run adds an update.
func (c incidentUpdateCmd) Run(a *app) error {
	return a.writeIncident(c.tryFlag, customer.Request{Incident: c.ID, Stage: c.Status, Text: c.Text, Title: c.Title, Components: c.Component, Impact: c.Impact})
}

type incidentResolveCmd struct {
	ID   string `arg:"" help:"The incident, as dmonitor incident list shows it."`
	Text string `arg:"" optional:"" help:"What customers should know (default: This incident is resolved.)"`
	tryFlag
}

// Run resolves an incident.
func (c incidentResolveCmd) Run(a *app) error {
	return a.writeIncident(c.tryFlag, customer.Request{Incident: c.ID, Stage: customer.Resolved, Text: c.Text})
}

type incidentWithdrawCmd struct {
	ID   string `arg:"" help:"The incident, as dmonitor incident list --all shows it."`
	Text string `arg:"" optional:"" help:"What customers should know (default: We reported this incident by mistake.)"`
	tryFlag
}

// Run withdraws an incident.
func (c incidentWithdrawCmd) Run(a *app) error {
	return a.writeIncident(c.tryFlag, customer.Request{Incident: c.ID, Stage: customer.Withdraw, Text: c.Text})
}

type incidentCorrectCmd struct {
	ID     string `arg:"" help:"The incident."`
	Update string `arg:"" help:"The update, as dmonitor incident list ID shows it."`
	Text   string `arg:"" help:"The right text. Recipients don't get it again."`
}

// Run corrects an update.
func (c incidentCorrectCmd) Run(a *app) error {
	return a.writeIncident(tryFlag{}, customer.Request{Incident: c.ID, Corrects: c.Update, Text: c.Text})
}

func (a *app) writeIncident(try tryFlag, r customer.Request) error {
	b, env, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	operator, err := operatorOf(env)
	if err != nil {
		return err
	}
	by := cmp.Or(operator, a.person())
	if try.DryRun {
		return a.tryIncident(b, r, by)
	}
	if text := incident.NewDesk(b, a.now).Audience(a.ctx, a.counter(b), r); text != "" {
		fmt.Fprintln(a.stderr, text) // Scripts read the incident's id from the first line of stdout.
	}
	i, err := incident.Ask(a.ctx, b, by, r)
	if err != nil {
		return incidentError(r, err)
	}
	a.printIncident(&i)
	if r.Incident == "" {
		fmt.Fprintf(a.stdout, "To add an update: dmonitor incident update %s identified \"TEXT\"\n", i.ID)
	}
	return nil
}

func (a *app) tryIncident(b *bus.Bus, r customer.Request, by string) error {
	desk := incident.NewDesk(b, a.now)
	if err := desk.Try(a.ctx, r, by); err != nil {
		return incidentError(r, err)
	}
	if text := desk.Audience(a.ctx, a.counter(b), r); text != "" {
		fmt.Fprintln(a.stdout, text)
	}
	fmt.Fprintln(a.stdout, "Nothing was published.")
	return nil
}

// counter asks a node for the number of subscribers, under the name with which the command is connected.
func (a *app) counter(b *bus.Bus) listdesk.Counter {
	env, _ := a.env() // The command has connected with these settings and credentials.
	operator, _ := operatorOf(env)
	return listdesk.Asking(b, cmp.Or(operator, a.person()))
}

// incidentError adds the exit code or a hint to the error of a request.
func incidentError(r customer.Request, err error) error {
	switch _, refused := refusal.As(err); {
	case refusal.Is(err, refusal.Invalid):
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	case refused && r.Incident != "":
		return hintError{err, "dmonitor incident list --all lists the incidents, and dmonitor incident list ID the updates of one"}
	case refused:
		return err
	case errors.Is(err, incident.ErrNoDesk):
		return hintError{err, "run the command on a node that runs this version with dmonitor run"}
	default:
		return logGone(err)
	}
}

func (a *app) printIncident(i *customer.Incident) {
	fmt.Fprintf(a.stdout, "Incident %s on %s, %s: %s\n", i.ID, i.Page, strings.ToLower(i.Words()), i.Title)
	for _, c := range i.Affected {
		fmt.Fprintf(a.stdout, "  %s: %s\n", c.Named(), strings.ToLower(c.Now.Words()))
	}
	for _, e := range slices.Backward(i.Entries) {
		by := "measured"
		if e.By != "" {
			by = "update " + e.ID + " by " + e.By
		}
		if !e.Corrected.IsZero() {
			by += ", corrected"
		}
		fmt.Fprintf(a.stdout, "  %s  %s (%s)\n    %s\n", moment(e.Time), strings.ToLower(e.Words()), by, strings.ReplaceAll(e.Text, "\n", "\n    "))
	}
}

type incidentListCmd struct {
	ID   string `arg:"" optional:"" help:"Show this incident with its updates."`
	All  bool   `help:"Also those of the last 90 days that are over."`
	JSON bool   `name:"json" help:"Print as JSON."`
}

// Run lists incidents.
func (c incidentListCmd) Run(a *app) error {
	b, env, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	if c.ID != "" {
		return c.show(a, b)
	}
	operator, _ := operatorOf(env) // The command has connected with these credentials.
	list, err := incident.AskList(a.ctx, b, cmp.Or(operator, a.person()), c.All)
	switch all := list.Incidents; {
	case err != nil:
		return logGone(err)
	case c.JSON:
		return printJSON(a.stdout, all, nil)
	case list.Pages == 0:
		fmt.Fprintln(a.stdout, "no status pages; describe one in status.d/NAME/page")
	case len(all) == 0:
		fmt.Fprintln(a.stdout, "no incidents")
	default:
		var rows [][]string
		for _, i := range all {
			rows = append(rows, []string{i.ID, i.Page, strings.ToLower(i.Words()), moment(i.Began), i.Title})
		}
		table(a.stdout, []string{"ID", "PAGE", "STATUS", "BEGAN", "TITLE"}, rows)
	}
	return nil
}

func (c incidentListCmd) show(a *app, b *bus.Bus) error {
	pages, err := incident.NewDesk(b, time.Now).Pages(a.ctx)
	if err != nil {
		return logGone(err)
	}
	one, err := customer.FindIncident(pages, c.ID)
	if err != nil {
		return hintError{err, "dmonitor incident list --all lists the incidents"}
	}
	if c.JSON {
		return printJSON(a.stdout, []customer.Incident{one}, nil)
	}
	a.printIncident(&one)
	return nil
}
