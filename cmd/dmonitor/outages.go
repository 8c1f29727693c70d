package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
)

type outagesCmd struct {
	Pattern string        `arg:"" optional:"" help:"Only these checks: HOST/TEST or HOST, both perhaps with the wildcards * and ?, or a group: @web."`
	Follow  bool          `short:"f" help:"Then print new events as they happen."`
	Since   time.Duration `default:"7d" help:"Period to list (default: ${default})."`
	JSON    bool          `name:"json" help:"Print events as JSON, one per line."`
}

func (outagesCmd) Help() string {
	return "To see the last week, or each outage as it happens:\n\n" +
		"    dmonitor outages --since 7d\n" +
		"    dmonitor outages --follow"
}

func (c outagesCmd) Run(a *app) error {
	if c.Pattern != "" {
		if err := events.ValidatePattern(c.Pattern); err != nil {
			return fmt.Errorf("%w: %w", proc.ErrUsage, err)
		}
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, logTimeout)
	defer cancel()
	if c.JSON || c.Follow {
		return c.printEvents(ctx, a, b)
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
func (c outagesCmd) printEvents(ctx context.Context, a *app, b *bus.Bus) error {
	matches, err := view.Matcher(ctx, b, c.Pattern)
	if err != nil {
		return unmatched(c.Pattern, err)
	}
	var follow *follower
	if c.Follow { // It subscribes before it reads the history, so that it misses nothing in between.
		if follow, err = newFollower(b); err != nil {
			return err
		}
	}
	var history []bus.Committed
	err = b.Outages(ctx, a.now().Add(-c.Since), func(o bus.Committed) error {
		history = append(history, o)
		return nil
	})
	if err != nil {
		return logGone(fmt.Errorf("read the outages: %w", err))
	}
	if refreshWhere(ctx, b, history, matches) != nil {
		fmt.Fprintln(a.stderr, diagnosesUnread)
	}
	show := func(o bus.Committed) {
		if matches(o.Check) {
			c.printEvent(a.stdout, o)
		}
	}
	for _, o := range history {
		show(o)
	}
	if follow == nil {
		return nil
	}
	return follow.run(a.ctx, history, show)
}

// unmatched returns the error for a command that couldn't read what a pattern matches.
func unmatched(pattern string, err error) error {
	if errors.Is(err, view.ErrNoGroup) {
		return noGroup(pattern)
	}
	return logGone(err)
}

func (c outagesCmd) printEvent(w io.Writer, o bus.Committed) {
	if c.JSON {
		_ = encodeJSON(w, o.Outage, "") // fails only if the reader has gone away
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
		return fmt.Sprintf("%s  REMOVED  %s  after %s  %s", moment(o.Time), o.Check, events.Span(o.Time.Sub(o.Opened)), o.Reason)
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

// follower passes on committed events in the order of the log, each once.
type follower struct {
	b      *bus.Bus
	began  time.Time
	events chan bus.Committed
	again  chan struct{} // the connection was lost, so events may be missing
	sub    *bus.Subscription
}

func newFollower(b *bus.Bus) (*follower, error) {
	f := &follower{b: b, began: time.Now(), events: make(chan bus.Committed, 1024), again: make(chan struct{}, 1)}
	b.OnReconnect(f.readAgain)
	sub, err := b.SubscribeOutages(func(o bus.Committed) { f.events <- o })
	if err != nil {
		return nil, fmt.Errorf("%w: follow the outages: %w", errBusGone, err)
	}
	f.sub = sub
	return f, nil
}

// readAgain requests that the log is read for missing events.
func (f *follower) readAgain() {
	select {
	case f.again <- struct{}{}:
	default: // a request is pending already
	}
}

func (f *follower) run(ctx context.Context, history []bus.Committed, show func(bus.Committed)) error {
	defer f.sub.Stop()
	last := bus.Committed{Stored: f.began}
	news := func(o bus.Committed) error {
		if o.Seq > last.Seq {
			last = o
			show(o)
		}
		return nil
	}
	for _, o := range history {
		last = o
	}
	for {
		select {
		case o := <-f.events:
			if last.Seq > 0 && o.Seq > last.Seq+1 { // An event in between is missing.
				f.catchUp(ctx, last.Stored, news)
			}
			_ = news(o) // It never fails.
		case <-f.again:
			f.catchUp(ctx, last.Stored, news)
		case <-ctx.Done():
			return nil
		}
	}
}

// catchUp reads the events after the last one that was passed on. If it can't read the log yet, it tries again.
func (f *follower) catchUp(ctx context.Context, since time.Time, news func(bus.Committed) error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	if err := f.b.Outages(ctx, since, news); err != nil {
		time.AfterFunc(time.Second, f.readAgain)
	}
}

// lasted returns the duration of an outage. Nobody knows it if a clock that was ahead has dated the beginning.
func lasted(opened, end, now time.Time) string {
	if opened.After(now.Add(time.Minute)) {
		return "an unknown time (a clock was ahead)"
	}
	return events.Span(end.Sub(opened))
}
