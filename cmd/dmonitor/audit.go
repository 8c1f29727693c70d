package main

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/store"
)

type auditCmd struct {
	Pattern string        `arg:"" optional:"" help:"Only about these checks: HOST/TEST or HOST, both perhaps with the wildcards * and ?, or a group: @web."`
	Since   time.Duration `default:"30d" help:"Period to list; a year is stored (default: ${default})."`
	By      string        `placeholder:"NAME" help:"Only what this person did."`
	Kind    string        `placeholder:"KIND" help:"Only one kind: login, silence, ack, check, person, incident, oncall, alert, recipient, rota, page, secret, cluster, sender or source."`
	JSON    bool          `name:"json" help:"Print as JSON."`
}

// Run lists the audit, the newest entry last.
func (c auditCmd) Run(a *app) error {
	f := store.AuditFilter{Since: time.Now().Add(-c.Since), By: c.By, Kind: store.AuditKind(c.Kind), Pattern: c.Pattern}
	if err := f.Validate(); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, logTimeout)
	defer cancel()
	all, err := store.NewAudit(b).List(ctx, f)
	if err != nil {
		return logGone(err)
	}
	if c.JSON {
		return printJSON(a.stdout, all, nil)
	}
	if len(all) == 0 {
		fmt.Fprintf(a.stdout, "no entries since %s\n", moment(f.Since))
		return nil
	}
	rows := make([][]string, len(all))
	for i, e := range all {
		rows[len(all)-1-i] = []string{moment(e.Time), e.Who(), e.What()}
	}
	table(a.stdout, []string{"TIME", "WHO", "WHAT"}, rows)
	return nil
}
