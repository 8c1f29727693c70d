package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
)

type whomCmd struct {
	Pattern string `arg:"" name:"host[/test]" help:"The check, such as www.example.com/http, or a host for all its checks. Both may have the wildcards * and ?, in quotes."`
	At      string `placeholder:"TIME" help:"If it went down then: \"sat 03:00\", \"2026-12-24 18:00\", \"tomorrow 09:00\", or 2h for in two hours. The default is now."`
	JSON    bool   `name:"json" help:"Print as JSON."`
}

// Help is shown under the command's flags.
func (whomCmd) Help() string {
	return "Shows who would be notified if the check went down, in which order and why, according to the configuration of all nodes. " +
		"Where dmonitor doesn't run, the files in the configuration folder count.\n" +
		"The exit code is 1 if a check has no recipients, unless its file says \"recipients: none\"."
}

// Run shows who would be notified of an outage.
func (c whomCmd) Run(a *app) error {
	if ascii, ok := confdir.ASCIIHost(c.Pattern); ok && events.ValidatePattern(c.Pattern) != nil {
		c.Pattern = ascii
	}
	if err := events.ValidatePattern(c.Pattern); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	at := time.Now()
	if c.At != "" {
		var err error
		if at, err = view.ParseAhead(c.At, at); err != nil {
			return fmt.Errorf("%w: --at: %w", proc.ErrUsage, err)
		}
	}
	catalog, silences, err := a.inForce()
	if err != nil {
		return err
	}
	checks := catalog.Matching(c.Pattern)
	if len(checks) == 0 && events.ValidateHost(c.Pattern) == nil { // Senders may report on any host.
		catalog.Alerts = map[events.Check]events.Reported{}
		for name := range catalog.Inbound {
			catalog.Alerts[events.Check{Host: c.Pattern, Test: name}] = events.Reported{Alert: events.Alert{Title: "an alert from " + name}, By: name}
		}
		checks = catalog.Matching(c.Pattern)
	}
	if len(checks) == 0 && strings.HasPrefix(c.Pattern, events.GroupPrefix) {
		return noGroup(c.Pattern)
	}
	if len(checks) == 0 {
		return hintError{fmt.Errorf("no check matches %s", c.Pattern), "each file in hosts.d/HOST is a check, HOST/TEST; dmonitor status says how many there are"}
	}
	answers, untold := []view.Escalation{}, false
	for _, check := range checks {
		answer := view.Whom(catalog, silences, check, at.Truncate(time.Millisecond))
		answers, untold = append(answers, answer), untold || answer.HasGap()
	}
	if c.JSON {
		return printJSON(a.stdout, answers, exitIf(untold))
	}
	printWhom(a.stdout, answers)
	return exitIf(untold)
}

// inForce returns the merged configuration and the silences. If the bus of this host can't be reached, it returns what the configuration
// folder says, and a note on standard error.
func (a *app) inForce() (events.Catalog, []events.Silence, error) {
	b, e, err := a.connect()
	if catalog, ok := a.inFolder(&e, err, "and no silences"); ok {
		return catalog, nil, nil
	}
	if err != nil {
		return events.Catalog{}, nil, err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	contributions, err := b.Contributions(ctx)
	if err != nil {
		return events.Catalog{}, nil, logGone(err)
	}
	silences, err := b.Silences(ctx)
	if err != nil {
		return events.Catalog{}, nil, logGone(err)
	}
	catalog := events.Merge(contributions)
	view.AddAlerts(ctx, b, &catalog)
	return catalog, silences, nil
}

// inFolder returns what the configuration folder says, if the bus of this host can't be reached, and prints a note about it. Besides names
// what else is missing then.
func (a *app) inFolder(e *proc.Env, err error, besides string) (events.Catalog, bool) {
	if !errors.Is(err, errBusGone) || e.BusURL != "" {
		return events.Catalog{}, false
	}
	if info, statErr := os.Stat(e.Config); statErr != nil || !info.IsDir() {
		return events.Catalog{}, false
	}
	fmt.Fprintf(a.stderr, "note: %v; so only the files in %s count, %s\n", err, e.Config, besides)
	s, problems := confdir.Read(os.DirFS(e.Config), e.Defaults())
	for _, p := range problems {
		fmt.Fprintf(a.stderr, "note: not counted: %s\n", p)
	}
	return s.Catalog(e.Node), true
}
