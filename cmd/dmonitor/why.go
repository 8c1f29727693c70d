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

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/evidence"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type whyCmd struct {
	Target target `arg:"" name:"host[/test]" help:"The check, such as www.example.com/http, or a host for all its checks."`
	At     string `placeholder:"TIME" help:"Explain that time: \"2026-12-17 03:00\", 03:00, or 2h for two hours ago. The default is now, and what happened last."`
	JSON   bool   `name:"json" help:"Print as JSON."`
}

func (whyCmd) Help() string {
	return "To ask about now, or about last night:\n\n" +
		"    dmonitor why www.example.com/https\n" +
		"    dmonitor why www.example.com/https --at 03:00"
}

// Run exits with 0 for any answer, unless there is no such check.
func (c whyCmd) Run(a *app) error {
	var at time.Time
	var err error
	if c.At != "" {
		at, err = view.ParseMoment(c.At, time.Now())
	}
	inOtherZone := errors.Is(err, view.ErrZone)
	if err != nil && !inOtherZone {
		return fmt.Errorf("%w: --at: %w", proc.ErrUsage, err)
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	if inOtherZone {
		if at, err = c.mailedTime(a.ctx, b); err != nil {
			return err
		}
	}
	checks, k, err := c.Target.learn(a.ctx, b, cmp.Or(at, a.now()).Add(-24*time.Hour))
	if err != nil {
		return err
	}
	now := a.now()
	about := k.About(now)
	if c.At == "" {
		at = now
	}
	var answers []why.Answer
	queued := evidence.CountQueued(a.ctx, b)
	for _, check := range checks {
		known := about(check)
		if c.At != "" { // Which nodes were up in the past isn't stored.
			known.Nodes = nil
		}
		known.Queued = queued
		ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
		answers = append(answers, why.Explain(evidence.GatherMore(ctx, b, known, check, at.Local(), now)))
		cancel()
	}
	unknown := exitIf(answers[0].Ended == why.Configured)
	switch {
	case c.JSON:
		return printTargetJSON(a.stdout, &c.Target, answers, unknown)
	case c.Target.all():
		printAnswers(a.stdout, answers)
	default:
		printWhy(a.stdout, answers[0])
	}
	return unknown
}

// mailedTime reads --at in the time zones of the recipients, which only the cluster knows.
func (c whyCmd) mailedTime(ctx context.Context, b *bus.Bus) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	k, err := view.Learn(ctx, b, events.StatesRequest{Pattern: c.Target.pattern()})
	if err != nil {
		return time.Time{}, logGone(err)
	}
	at, err := view.ParseMailed(c.At, time.Now(), k.Catalog)
	if err != nil {
		return time.Time{}, fmt.Errorf("%w: --at: %w", proc.ErrUsage, err)
	}
	return at, nil
}

// printAnswers writes the short answer for each check of a host.
func printAnswers(w io.Writer, answers []why.Answer) {
	var rows [][]string
	for _, a := range answers {
		rows = append(rows, []string{nameFor(a.Check, a.Report), a.Answer})
		for _, line := range []string{whereLine(a), replyLine(a), triesLine(a)} {
			if line != "" {
				rows = append(rows, []string{"", line})
			}
		}
	}
	columns(w, rows)
	fmt.Fprintf(w, "\nfor the details: dmonitor why %s\n", answers[0].Check)
}

func printWhy(w io.Writer, a why.Answer) {
	a = a.ForPeople()
	fmt.Fprintf(w, "%s\n\n", a.Answer)
	if a.State != "" {
		fmt.Fprintf(w, "state now: %s\n\n", strings.TrimSuffix(a.State.Word()+": "+a.Obstacles, ": "))
	}
	if reply := replyLine(a); reply != "" {
		fmt.Fprintf(w, "%s\n\n", reply)
	}
	printWhere(w, a)
	if a.Alert != nil {
		fmt.Fprintln(w, "  "+nameFor(a.Check, a.Report))
		printAlert(w, "    ", a.Alert.Description, a.Alert)
		fmt.Fprintln(w)
	}
	var rows [][]string
	var beyond []string
	for _, g := range a.Gates {
		if g.Needless {
			continue
		}
		switch g.State {
		case why.Unreached:
			beyond = append(beyond, g.Name.Label())
			continue
		case why.Passed:
			rows = append(rows, []string{"  passed", g.Name.Label(), g.Why})
		default:
			rows = append(rows, []string{"  " + strings.ToUpper(string(g.State)), g.Name.Label(), g.Why})
		}
	}
	columns(w, rows)
	if len(beyond) > 0 {
		fmt.Fprintf(w, "  not reached: %s\n", strings.Join(beyond, ", "))
	}
	printPeople(w, a.People)
	if len(a.Votes) > 0 {
		fmt.Fprintln(w)
		table(w, []string{"NODE", "RESULT", "TIME", "DURATION"}, voteRows(a.Votes, why.MissingResult(a.Decided())))
	}
	if tries := triesLine(a); tries != "" {
		fmt.Fprintf(w, "\n%s\n", tries)
	}
	if hint := a.AddressHint(); hint != "" {
		fmt.Fprintf(w, "\n%s\n", hint)
	}
	if a.Changed != "" {
		fmt.Fprintf(w, "\n%s\n", a.Changed)
	}
	if len(a.Unread) > 0 {
		fmt.Fprintf(w, "\ncould not be read: %s\n", strings.Join(texts(a.Unread), ", "))
	}
}

// printPeople writes a line for each person who was notified, or should have been.
func printPeople(w io.Writer, people []why.Person) {
	if len(people) == 0 {
		return
	}
	var rows [][]string
	for _, p := range people {
		rows = append(rows, []string{p.Name, string(p.Result), p.Story})
	}
	fmt.Fprintln(w)
	table(w, []string{"WHO", "RESULT", "WHEN"}, rows)
}

// sentenceLine returns a text of a diagnosis as one line that can't control a terminal.
func sentenceLine(text string) string { return oneLine(events.CleanText(text, events.MaxReason)) }

// replyLine quotes what a web server said with its failing status; empty if that isn't known.
func replyLine(a why.Answer) string {
	r := a.Reply
	if r == nil {
		return ""
	}
	return fmt.Sprintf("the server's reply to %s at %s: %s", sentenceLine(r.Node), moment(r.Time), sentenceLine(r.Text))
}

// triesLine says how many tries have failed, and why the latest did; empty if none has.
func triesLine(a why.Answer) string {
	f := a.FailedTries
	if f == nil {
		return ""
	}
	output := sentenceLine(f.Output)
	if f.RetryWorked {
		output += " (the retry worked)"
	}
	return fmt.Sprintf("%s since %s; the latest, on %s at %s: %s", f.Share(), moment(f.Since), sentenceLine(f.Node), moment(f.Time), output)
}

// whereLine says where the check breaks; empty if the evidence allows no conclusion.
func whereLine(a why.Answer) string {
	label, unread := "where it breaks: ", slices.Contains(a.Unread, why.Diagnoses)
	if a.Over {
		label = "where it broke, as seen during the outage: "
	}
	switch {
	case a.Where == nil && unread:
		return label + "unknown, because the diagnoses can't be read"
	case a.Where == nil:
		return ""
	case unread:
		return label + sentenceLine(a.Where.Text) + " (That was known at the beginning; later diagnoses can't be read.)"
	}
	return label + sentenceLine(a.Where.Text)
}

// printWhere writes where the check breaks, from what that follows, and the path of each node.
func printWhere(w io.Writer, a why.Answer) {
	if where := whereLine(a); where != "" {
		fmt.Fprintln(w, where)
		if a.Where != nil {
			for _, fact := range a.Where.Evidence {
				fmt.Fprintln(w, "  - "+sentenceLine(fact))
			}
		}
		fmt.Fprintln(w)
	}
	var rows [][]string
	for _, t := range a.Traces {
		rows = append(rows, []string{"  path from " + sentenceLine(t.Node) + ":", moment(t.Time), why.Path(t)})
	}
	columns(w, rows)
	if len(rows) > 0 {
		fmt.Fprintln(w)
	}
}

// voteRows lists the results of the nodes in the order of their arrival: the first with its time, the others relative to it.
// missing is the text for nodes that have not answered.
func voteRows(votes []events.NodeVote, missing string) (rows [][]string) {
	votes = slices.Clone(votes)
	slices.SortStableFunc(votes, func(a, b events.NodeVote) int {
		if a.Time.IsZero() != b.Time.IsZero() { // nodes that have not answered come last
			return b.Time.Compare(a.Time)
		}
		return a.Time.Compare(b.Time)
	})
	for i, v := range votes {
		output := firstLine(v.Output)
		if status := strings.ToUpper(string(v.Status)); !strings.HasPrefix(strings.ToUpper(output), status) {
			output = strings.TrimSpace(status + " " + output)
		}
		when := "+" + shortDuration(v.Time.Sub(votes[0].Time))
		if i == 0 {
			when = moment(v.Time)
		}
		if v.Status == "" {
			rows = append(rows, []string{v.Node, missing, "-", "-"})
			continue
		}
		rows = append(rows, []string{v.Node, output, when, shortDuration(v.ResponseTime().Duration())})
	}
	return rows
}

// shortDuration formats a duration of milliseconds: votes differ by so much.
func shortDuration(d time.Duration) string {
	if d < time.Minute {
		return board.Took(d)
	}
	return events.Span(d)
}

func texts[T ~string](all []T) (out []string) {
	for _, t := range all {
		out = append(out, string(t))
	}
	return out
}
