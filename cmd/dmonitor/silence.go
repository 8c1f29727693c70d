package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
)

type silenceCmd struct {
	Pattern string `arg:"" help:"HOST/TEST, or HOST for all its checks. Both may have the wildcards * and ?, in quotes: 'www.*/http'. @GROUP stands for the hosts of a group."`
	For     string `required:"" placeholder:"TIME" help:"Duration, such as 30m, 2h or 3d; at most 90 days."`
	Because string `placeholder:"TEXT" help:"The reason, for the others."`
}

// Help is shown under the command's flags.
func (silenceCmd) Help() string {
	return "The checks still run, but their outages cause no notifications. If a check is still down when the silence ends, people are notified then.\n" +
		"For planned or regular maintenance, use the file _maintenance in the host's folder."
}

// Run silences checks for a while.
func (c silenceCmd) Run(a *app) error {
	err := events.ValidatePattern(c.Pattern)
	length, spanErr := parseSpan(c.For)
	if spanErr == nil && length > events.MaxSilence {
		spanErr = fmt.Errorf("%q: 90 days at most; for longer, write \"off: true\" into the check's file", c.For)
	}
	if err == nil && spanErr != nil {
		err = fmt.Errorf("--for: %w", spanErr)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	done, err := a.do(b, events.Order{Kind: events.OrderSilence, Pattern: c.Pattern, For: events.Millis(length), Because: c.Because}, nil)
	if err != nil {
		return err
	}
	s := done.Silence
	fmt.Fprintf(a.stdout, "Silenced %s until %s.\n", s.Pattern, moment(s.Until))
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	if contributions, err := b.Contributions(ctx); err != nil {
		fmt.Fprintln(a.stdout, "  The list of these checks can't be read now.")
	} else if meant := events.Merge(contributions).Matching(s.Pattern); len(meant) == 0 && strings.HasPrefix(s.Pattern, events.GroupPrefix) {
		fmt.Fprintln(a.stdout, "  WARNING  no check matches; dmonitor groups lists the groups")
	} else if len(meant) == 0 {
		fmt.Fprintln(a.stdout, "  WARNING  no check matches; write HOST/TEST or HOST, with the names in hosts.d")
	} else {
		fmt.Fprintf(a.stdout, "  %s: %s\n", events.Count(len(meant), "check"), someOf(meant))
	}
	fmt.Fprintf(a.stdout, "To remove it: dmonitor unsilence %s\n", s.ID)
	return nil
}

// someOf names the first few checks.
func someOf(checks []events.Check) string {
	const most = 8
	var names []string
	for _, c := range checks {
		names = append(names, c.String())
	}
	slices.Sort(names)
	if more := len(names) - most; more > 0 {
		names = append(names[:most], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, ", ")
}

type liftCmd struct {
	Which string `arg:"" name:"id-or-pattern" help:"The id of the silence, or its pattern."`
}

// Run removes silences.
func (c liftCmd) Run(a *app) error {
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	active, err := view.Silences(a.ctx, b, time.Now(), false)
	if err != nil {
		return logGone(err)
	}
	active = slices.DeleteFunc(active, func(s view.Silence) bool { return s.ID != c.Which && !strings.EqualFold(s.Pattern, c.Which) })
	if len(active) == 0 {
		return hintError{fmt.Errorf("no silence has the id or pattern %q", c.Which), "dmonitor silences lists them"}
	}
	for _, s := range active {
		if _, err := a.do(b, events.Order{Kind: events.OrderLift, Silence: s.ID}, nil); err != nil {
			return err
		}
		fmt.Fprintf(a.stdout, "Removed the silence of %s. People are notified now if a check is still down.\n", s.Pattern)
	}
	return nil
}

type silencesCmd struct {
	All  bool `help:"Also those of the last year that have ended."`
	JSON bool `name:"json" help:"Print as JSON."`
}

// Run lists silences.
func (c silencesCmd) Run(a *app) error {
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	all, err := view.Silences(a.ctx, b, time.Now(), c.All)
	if err != nil {
		return logGone(err)
	}
	if c.JSON {
		return printJSON(a.stdout, list(all), nil)
	}
	if len(all) == 0 {
		fmt.Fprintln(a.stdout, "no silences")
		return nil
	}
	var rows [][]string
	for _, s := range all {
		left := "ended"
		if s.Active {
			left = events.Span(time.Until(s.Until))
		}
		rows = append(rows, []string{s.ID, s.Pattern, left, moment(s.From), moment(s.Until), s.By, cmp.Or(s.Because, "-")})
	}
	table(a.stdout, []string{"ID", "CHECKS", "LEFT", "FROM", "UNTIL", "BY", "REASON"}, rows)
	return nil
}
