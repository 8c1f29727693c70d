package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type reportCmd struct {
	Patterns     []string `name:"pattern" sep:"none" arg:"" optional:"" help:"HOST/TEST, or HOST for all its checks. Both may have the wildcards * and ?, in quotes: 'www.*/http'. @GROUP stands for the hosts that were in a group, for the time that they were. cert and domain count only if you name them. Several patterns make one report."`
	Month        string   `placeholder:"2026-11" help:"The month, in UTC. The default is the last one that is over."`
	Format       string   `enum:"text,html,csv" default:"text" help:"text, html or csv (default: ${default})."`
	ForCustomers bool     `help:"Add a total. Leave out the names of nodes, the output of plugins, and silenced and blind time."`
	OnCall       bool     `name:"oncall" help:"Report on people instead: their hours on call, outages by day and by night, and the time until the acknowledgement."`
	JSON         bool     `name:"json" help:"Print as JSON."`
}

// Help is shown under the command's flags.
func (reportCmd) Help() string {
	return "Silenced and blind time, and time in which no node ran the check, count neither as up nor as down; they are listed separately.\n" +
		"The target is the key \"target\" in a check's file.\n\n" +
		"    dmonitor report --month 2026-11 --format html --for-customers \\\n" +
		"      @shop api.example.com > november.html"
}

// Run prints how available the checks were in a month.
func (c reportCmd) Run(a *app) error {
	now := time.Now()
	if err := c.complete(now); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, logTimeout)
	defer cancel()
	if c.OnCall {
		return c.onCall(ctx, a, b, now)
	}
	contributions, err := b.Contributions(ctx)
	if err != nil {
		return logGone(err)
	}
	cat := events.Merge(contributions)
	ledger, err := monthly.Read(ctx, monthly.On(b), cat, c.Month, now)
	if err != nil {
		return logGone(fmt.Errorf("read the logs of %s: %w", c.Month, err))
	}
	for _, p := range c.Patterns { // A typing error must not leave a customer's check out.
		if !ledger.HasResults(report.Matching(cat, p)) {
			return c.nothing(ledger, p)
		}
	}
	r := ledger.Report(cat, report.Matching(cat, c.Patterns...))
	if len(r.Checks) == 0 {
		return c.nothing(ledger, "any check")
	}
	if c.ForCustomers {
		r = r.ForCustomers()
	}
	return c.print(a, &r)
}

// complete sets the defaults, and returns an error for wrong arguments.
func (c *reportCmd) complete(now time.Time) error {
	c.Patterns = slices.DeleteFunc(c.Patterns, func(p string) bool { return p == "" && len(c.Patterns) == 1 }) // as from an unset variable
	if c.Month == "" {
		this := now.UTC()
		c.Month = events.MonthOf(time.Date(this.Year(), this.Month(), 0, 0, 0, 0, 0, time.UTC))
	}
	for _, p := range c.Patterns {
		if _, _, err := events.MonthBounds(p); err == nil {
			return fmt.Errorf("%q is a month: write --month %[1]s", p)
		}
		if err := events.ValidatePattern(p); err != nil {
			return err
		}
	}
	from, _, err := events.MonthBounds(c.Month)
	switch {
	case err != nil:
		return fmt.Errorf("--month: %w", err)
	case c.OnCall && (len(c.Patterns) > 0 || c.ForCustomers || c.Format == "html"):
		return errors.New("--oncall is about people: it takes no pattern, no --for-customers, and only the formats text and csv")
	case from.After(now):
		return fmt.Errorf("--month: %s is in the future", c.Month)
	}
	return nil
}

// nothing returns the error for checks without results.
func (c *reportCmd) nothing(l *report.Ledger, what string) error {
	hint := "the totals of each month are stored when it is over; what is known since then: dmonitor report --month " + events.MonthOf(time.Now())
	if !l.Over() {
		hint = "is the check configured, and has dmonitor been running for more than a few seconds?"
	}
	hint += " (after a pause or a step of the clock, the latest figures can take an hour)"
	if len(c.Patterns) > 0 {
		hint += "; cert and domain count only if you name them, and a group's hosts only for their time in it"
	}
	return hintError{fmt.Errorf("there are no results of %s in %s", what, c.Month), hint}
}

func (c *reportCmd) print(a *app, r *report.Report) error {
	switch {
	case c.JSON:
		return printJSON(a.stdout, r, nil)
	case c.Format == "html":
		return r.HTML(a.stdout)
	case c.Format == "csv":
		return r.CSV(a.stdout)
	default:
		_, err := fmt.Fprint(a.stdout, r.Text())
		return err
	}
}
