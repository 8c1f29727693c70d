package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type historyCmd struct {
	Target target `arg:"" name:"host[/test]" help:"The check, such as www.example.com/http, or a host for all its checks."`
	Days   bool   `help:"Show the last 90 days, in UTC, instead of the last 24 hours."`
	JSON   bool   `name:"json" help:"Print as JSON."`
}

func (c historyCmd) Run(a *app) error {
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	checks, err := c.Target.checks(a.ctx, b)
	if err != nil {
		return err
	}
	of := events.Hour
	if c.Days {
		of = events.Day
	}
	all, err := view.Histories(a.ctx, b, checks, of, a.now())
	if err != nil {
		return fmt.Errorf("%w: %w", errBusGone, err)
	}
	if len(all) == 0 {
		if err := view.RefuseAlert(a.ctx, b, checks[0], "it has no availability"); err != nil {
			return hintError{err, "dmonitor outages " + checks[0].String() + " says when it was open"}
		}
		return hintError{
			fmt.Errorf("there is no history of %s for this period", someOf(checks)),
			"is it configured, and has dmonitor been running for more than a few seconds?",
		}
	}
	switch {
	case c.JSON:
		return printTargetJSON(a.stdout, &c.Target, all, nil)
	case c.Target.all():
		printHostPast(a.stdout, all)
	default:
		printPast(a.stdout, all[0], a.now())
	}
	return nil
}

// printHostPast writes a line for each check of a host.
func printHostPast(w io.Writer, all []view.Past) {
	var rows [][]string
	for _, p := range all {
		var down events.Millis
		for _, i := range p.Periods {
			down += i.Down
		}
		rows = append(rows, []string{p.Check.String(), percent(p.Available), orDash(down)})
	}
	table(w, []string{"CHECK", "AVAILABLE", "DOWN"}, rows)
}

func percent(p *float64) string {
	if p == nil {
		return "-"
	}
	return fmt.Sprintf("%.2f %%", *p)
}

func printPast(w io.Writer, p view.Past, now time.Time) {
	var nodes []string
	for _, s := range p.Periods {
		for _, n := range s.Nodes {
			nodes = append(nodes, n.Node)
		}
	}
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	header := append([]string{"FROM", "AVAILABLE", "DOWN", "NOT COUNTED"}, nodes...)
	var rows [][]string
	for _, s := range slices.Backward(p.Periods) {
		row := []string{began(s.Summary), percent(s.Available), orDash(s.Down), uncounted(s.Summary, now)}
		for _, n := range nodes {
			row = append(row, runTimes(s.Nodes, n))
		}
		rows = append(rows, row)
	}
	fmt.Fprintf(w, "%s: %s available; response times of each node in ms: minimum, median, 95th percentile, maximum\n\n", p.Check, percent(p.Available))
	table(w, header, rows)
}

// began formats the beginning of a period: that of an hour in the reader's zone, that of a day in UTC.
func began(s events.Summary) string {
	if s.Period == events.Day {
		return s.From.UTC().Format(time.DateOnly)
	}
	return s.From.Local().Format("2006-01-02 15:04")
}

func orDash(d events.Millis) string {
	if d == 0 {
		return "-"
	}
	return events.Span(d.Duration())
}

// uncounted lists the time that counts neither as up nor as down, with the reason. unseen is the time without a result.
func uncounted(s events.Summary, now time.Time) string {
	length := min(s.Period.Length(), now.Sub(s.From))
	unseen := events.Millis(length) - past.Of(&s).Monitored()
	var parts []string
	for _, p := range []struct {
		why string
		d   events.Millis
	}{{"silenced", s.Silenced}, {"blind", s.Blind}, {"not monitored", unseen}} {
		if p.d.Duration() >= 10*time.Second { // A restart takes a few seconds, which nobody needs to see.
			parts = append(parts, events.Span(p.d.Duration())+" "+p.why)
		}
	}
	if len(parts) == 0 {
		return "-"
	}
	return strings.Join(parts, ", ")
}

// runTimes formats the response times of a node. They only include runs that found the check up.
func runTimes(nodes []events.NodeSummary, name string) string {
	i := slices.IndexFunc(nodes, func(n events.NodeSummary) bool { return n.Node == name })
	if i < 0 || nodes[i].Up == 0 {
		return "-"
	}
	n := nodes[i]
	var parts []string
	for _, d := range []events.Millis{n.Min, n.P50, n.P95, n.Max} {
		parts = append(parts, threeDigits(float64(d.Duration().Microseconds())/1000))
	}
	return strings.Join(parts, " ")
}

func threeDigits(ms float64) string {
	switch {
	case ms < 10:
		return fmt.Sprintf("%.2f", ms)
	case ms < 100:
		return fmt.Sprintf("%.1f", ms)
	default:
		return fmt.Sprintf("%.0f", ms)
	}
}
