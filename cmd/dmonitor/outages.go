package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/follow"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type outagesCmd struct {
	Pattern string           `arg:"" optional:"" help:"Only these checks: HOST/TEST or HOST, both perhaps with the wildcards * and ?, or a group: @web."`
	Follow  bool             `short:"f" help:"Then print new events as they happen."`
	Since   time.Duration    `default:"7d" help:"Period to list (default: ${default})."`
	After   *follow.Position `placeholder:"POSITION" help:"Instead of a period, print the events after the one with this position, which --json prints. 0: all events."`
	JSON    bool             `name:"json" help:"Print events as JSON, one per line."`
}

func (outagesCmd) Help() string {
	return "To see the last week, or each outage as it happens:\n\n" +
		"    dmonitor outages --since 7d\n" +
		"    dmonitor outages --follow\n\n" +
		"A program needs only a reader's credentials, and goes on after the last event that it has handled:\n\n" +
		"    dmonitor outages --follow --json --after 42@2026-03-14T12:00:00.14Z"
}

func (c outagesCmd) Run(a *app) error {
	if c.Pattern != "" {
		if err := events.ValidatePattern(c.Pattern); err != nil {
			return fmt.Errorf("%w: %w", proc.ErrUsage, err)
		}
	}
	kind := events.CredentialOperator
	reader := a.isReader()
	if reader {
		kind = events.CredentialReader
	}
	if reader && strings.HasPrefix(c.Pattern, "@") {
		return fmt.Errorf("%w: a reader's credentials can't look up a group; name the hosts, such as '*.example.com'", proc.ErrUsage)
	}
	b, _, err := a.connectAs(kind)
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, logTimeout)
	defer cancel()
	wantsEvents := c.JSON || c.Follow || c.After != nil
	if wantsEvents || reader {
		return c.printEvents(ctx, a, b, reader)
	}
	all, err := view.Outages(ctx, b, view.OutageFilter{Pattern: c.Pattern, Since: a.now().Add(-c.Since)})
	if err != nil {
		return unmatched(c.Pattern, err)
	}
	view.AddDiagnoses(ctx, b, all)
	printOutages(a.stdout, all, a.now(), c.Since)
	if slices.ContainsFunc(all, func(o view.Outage) bool { return o.WhereUnread }) {
		fmt.Fprintln(a.stderr, diagnosesUnread)
	}
	return nil
}

const diagnosesUnread = "the diagnoses can't be read; where a check breaks is only shown if that was known when its outage began"

// refreshWhere gives the events that match what the arbiters found out after them.
func refreshWhere(ctx context.Context, b *bus.Bus, history []bus.Committed, matches func(events.Check) bool) error {
	var shown []*events.Outage
	for i := range history {
		if matches(history[i].Check) {
			shown = append(shown, &history[i].Outage)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, view.DiagnosesWait)
	defer cancel()
	return store.NewDiagnoses(b).Refresh(ctx, shown)
}

// printEvents prints the log, and follows it if that is wanted.
func (c outagesCmd) printEvents(ctx context.Context, a *app, b *bus.Bus, reader bool) error {
	matches, err := view.Matcher(ctx, b, c.Pattern)
	if err != nil {
		return unmatched(c.Pattern, err)
	}
	f := &follow.Follower{
		Bus:  b,
		Warn: func(text string) { fmt.Fprintln(a.stderr, text) },
		Show: func(o bus.Committed) {
			if matches(o.Check) {
				c.printEvent(a.stdout, o)
			}
		},
	}
	if c.After != nil {
		f.Last = *c.After
	} else {
		history, err := f.Since(ctx, a.now().Add(-c.Since))
		if err != nil {
			return outagesUnread(err)
		}
		if !reader && refreshWhere(ctx, b, history, matches) != nil {
			fmt.Fprintln(a.stderr, diagnosesUnread)
		}
		for _, o := range history {
			f.Show(o)
		}
	}
	if c.Follow {
		err = f.Run(a.ctx)
	} else if c.After != nil {
		err = f.CatchUp(a.ctx)
	}
	if err != nil {
		return outagesUnread(err)
	}
	return nil
}

func outagesUnread(err error) error {
	if errors.Is(err, follow.ErrRefused) {
		return fmt.Errorf("%w: %w", errBusGone, err)
	}
	return logGone(fmt.Errorf("read the outages: %w", err))
}

// unmatched returns the error for a command that couldn't read what a pattern matches.
func unmatched(pattern string, err error) error {
	if errors.Is(err, view.ErrNoGroup) {
		return noGroup(pattern)
	}
	return logGone(err)
}

// placedEvent is a line of --json.
type placedEvent struct {
	events.Outage
	Position string `json:"position"` // for --after
}

func (c outagesCmd) printEvent(w io.Writer, o bus.Committed) {
	if c.JSON {
		_ = encodeJSON(w, placedEvent{o.Outage, follow.PositionOf(o).String()}, "") // fails only if the reader has gone away
		return
	}
	fmt.Fprintln(w, eventLine(o.Outage))
}

// eventLine formats an event as one line.
func eventLine(o events.Outage) string {
	if o.Alert != nil {
		return fmt.Sprintf("%s  %-4s  %s  %s  %s", moment(o.Time), strings.ToUpper(board.Happened(o.Event)), o.Check, board.ReportOf(&o).Called(o.Test), oneLine(o.Reason))
	}
	switch o.Event {
	case events.Opened:
		return fmt.Sprintf("%s  DOWN  %s  %s  %s", moment(o.Time), o.Check, howSure(o), seen(o.Votes, events.Down)) + diagnosis(o.Where)
	case events.Closed:
		return fmt.Sprintf("%s  UP    %s  after %s  %s", moment(o.Time), o.Check, events.Span(o.Time.Sub(o.Opened)), seen(o.Votes, events.Up))
	case events.Removed:
		state := "REMOVED"
		if o.Paused {
			state = "PAUSED"
		}
		return fmt.Sprintf("%s  %s  %s  after %s  %s", moment(o.Time), state, o.Check, events.Span(o.Time.Sub(o.Opened)), o.Reason)
	default:
		return fmt.Sprintf("%s  %s  %s", moment(o.Time), o.Event, o.Check)
	}
}

// diagnosis returns where a check breaks, for the end of its outage's line.
func diagnosis(w *events.Where) string {
	if w == nil {
		return ""
	}
	return "  [" + sentenceLine(w.Text) + "]"
}

// howSure returns the number of nodes or sites that reported DOWN, and of those that were able to judge.
func howSure(o events.Outage) string {
	if o.Alert != nil {
		return "reported by " + oneLine(o.ReportedBy)
	}
	return fmt.Sprintf("%d of %s", len(o.Witnesses(events.Down)), events.Count(o.Able, events.Voter(events.HaveSites(o.Votes))))
}

// seen lists the first lines of the plugins' outputs from the nodes with this vote, each text once: "fra, nyc: connection refused".
func seen(votes []events.NodeVote, v events.Vote) string {
	var outputs []string
	nodes := map[string][]string{}
	for _, nv := range votes {
		if nv.Vote != v {
			continue
		}
		text := firstLine(nv.Output)
		if nodes[text] == nil {
			outputs = append(outputs, text)
		}
		nodes[text] = append(nodes[text], nv.Node)
	}
	for i, text := range outputs {
		outputs[i] = strings.Join(nodes[text], ", ") + ": " + text
	}
	return strings.Join(outputs, "; ")
}

func printOutages(w io.Writer, all []view.Outage, now time.Time, since time.Duration) {
	if len(all) == 0 {
		fmt.Fprintf(w, "no outages in the last %s\n", events.Span(since))
		return
	}
	var rows [][]string
	for _, o := range all {
		state, end := string(o.State), o.Ended
		if o.State == view.OutageOpen {
			state, end = "DOWN", now
		}
		sure, output := "-", strings.TrimSpace(seen(o.Votes, events.Down)+diagnosis(o.Where))
		if o.Alert != nil {
			sure, output = o.Sender(), o.Called(o.Test)
		} else if len(o.Votes) > 0 {
			sure = howSure(events.Outage{Votes: o.Votes, Able: o.Able})
		}
		rows = append(rows, []string{state, o.Check.String(), moment(o.Opened), lasted(o.Opened, end, now), sure, output})
	}
	table(w, []string{"STATE", "CHECK", "DOWN SINCE", "DURATION", "FIRST REPORTED BY", "FIRST OUTPUT [LATEST DIAGNOSIS]"}, rows)
}

// lasted returns the duration of an outage. Nobody knows it if a clock that was ahead has dated the beginning.
func lasted(opened, end, now time.Time) string {
	if opened.After(now.Add(time.Minute)) {
		return "an unknown time (a clock was ahead)"
	}
	return events.Span(end.Sub(opened))
}
