package main

import (
	"context"
	"fmt"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type expiringCmd struct {
	Pattern string `arg:"" optional:"" default:"*" help:"Only these checks: HOST/TEST or HOST, both perhaps with the wildcards * and ?, or a group: @web."`
	JSON    bool   `name:"json" help:"Print as JSON."`
}

// Run lists the certificates and domains, the soonest first.
func (c expiringCmd) Run(a *app) error {
	if err := events.ValidatePattern(c.Pattern); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, logTimeout)
	defer cancel()
	contributions, err := b.Contributions(ctx)
	if err != nil {
		return logGone(err)
	}
	catalog := events.Merge(contributions)
	if c.Pattern != "*" && len(catalog.Matching(c.Pattern)) == 0 {
		return fmt.Errorf("no running check matches %s", c.Pattern)
	}
	answer, err := view.Expiring(ctx, b, func(check events.Check) bool {
		_, isConfigured := catalog.Checks[check]
		return isConfigured && catalog.Match(c.Pattern, check)
	}, a.now())
	if err != nil {
		return logGone(err)
	}
	if c.JSON {
		return printJSON(a.stdout, answer, nil)
	}
	var rows [][]string
	for _, e := range answer.All {
		rows = append(rows, []string{e.When(), e.Kind, e.Check.String(), moment(e.Seen)})
	}
	if len(rows) == 0 {
		fmt.Fprintln(a.stdout, "no check has seen a certificate or a domain in the last day")
	} else {
		table(a.stdout, []string{"EXPIRES", "WHAT", "CHECK", "SEEN"}, rows)
	}
	if answer.Unknown > 0 {
		fmt.Fprintf(a.stdout, "So many checks are failing that %d of them are left out.\n", answer.Unknown)
	}
	return nil
}
