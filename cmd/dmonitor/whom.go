package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type whomCmd struct {
	Args  []string `arg:"" optional:"" sep:"none" name:"host[/test]" help:"The check, such as www.example.com/http, or a host for all its checks. Both may have the wildcards * and ?, in quotes. With --alert: the labels, such as team=db."`
	Alert string   `placeholder:"SENDER" help:"Try the rules of this file in inbound.d on an alert with the given labels."`
	At    string   `placeholder:"TIME" help:"If it went down then: \"sat 03:00\", \"2026-12-24 18:00\", \"tomorrow 09:00\", or 2h for in two hours. The default is now."`
	JSON  bool     `name:"json" help:"Print as JSON."`
}

// Help is shown under the command's flags.
func (whomCmd) Help() string {
	return "Shows who would be notified if the check went down, in which order and why, according to the configuration of all nodes. " +
		"Where dmonitor doesn't run, the files in the configuration folder count.\n" +
		"The exit code is 1 if a check has no recipients, unless its file says \"recipients: none\".\n\n" +
		"    dmonitor whom www.example.com/https\n" +
		"    dmonitor whom --alert prometheus team=db severity=critical"
}

// Run shows who would be notified of an outage.
func (c whomCmd) Run(a *app) error {
	at := time.Now()
	if c.At != "" {
		var err error
		if at, err = view.ParseAhead(c.At, at); err != nil {
			return fmt.Errorf("%w: --at: %w", proc.ErrUsage, err)
		}
	}
	at = at.Truncate(time.Millisecond)
	switch {
	case c.Alert != "":
		return c.tryRules(a, at)
	case len(c.Args) != 1:
		return fmt.Errorf("%w: want one HOST or HOST/TEST, or --alert SENDER and labels", proc.ErrUsage)
	}
	return c.ofChecks(a, c.Args[0], at)
}

func (c whomCmd) ofChecks(a *app, pattern string, at time.Time) error {
	if ascii, ok := confdir.ASCIIHost(pattern); ok && events.ValidatePattern(pattern) != nil {
		pattern = ascii
	}
	if err := events.ValidatePattern(pattern); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	catalog, silences, err := a.inForce(c.At == "")
	if err != nil {
		return err
	}
	checks := catalog.Matching(pattern)
	if len(checks) == 0 && events.ValidateHost(pattern) == nil { // Senders may report on any host.
		catalog.Alerts = map[events.Check]events.Reported{}
		for name := range catalog.Inbound {
			catalog.Alerts[events.Check{Host: pattern, Test: name}] = events.Reported{Title: "an alert from " + name, By: name}
		}
		checks = catalog.Matching(pattern)
	}
	if len(checks) == 0 && strings.HasPrefix(pattern, events.GroupPrefix) {
		return noGroup(pattern)
	}
	if len(checks) == 0 {
		return hintError{fmt.Errorf("no check matches %s", pattern), "each file in hosts.d/HOST is a check, HOST/TEST; dmonitor status says how many there are"}
	}
	var answers []view.Escalation
	for _, check := range checks {
		answers = append(answers, view.Whom(catalog, silences, check, at))
	}
	return c.print(a, answers)
}

func (c whomCmd) print(a *app, answers []view.Escalation) error {
	untold := slices.ContainsFunc(answers, view.Escalation.HasGap)
	if c.JSON {
		return printJSON(a.stdout, answers, exitIf(untold))
	}
	printWhom(a.stdout, answers)
	return exitIf(untold)
}

// inForce returns the merged configuration and the silences. If the bus of this host can't be reached, it returns what the configuration
// folder says, and a note on standard error. If the question is about now, `for` counts only with a majority.
func (a *app) inForce(isNow bool) (events.Catalog, []events.Silence, error) {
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
	if urgent, differs := view.WithoutFor(catalog); isNow && differs && store.LeaderAnswers(a.ctx, b) != nil {
		fmt.Fprintln(a.stderr, "note: nothing can be committed (a disk fails, or too few nodes are up), so for is ignored, and people are notified about 40 s later than shown")
		catalog = urgent
	}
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
