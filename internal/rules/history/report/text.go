package report

import (
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits for a text that has to be short, such as a mail.
const (
	shortChecks  = 100
	shortOutages = 50
)

const minute = "2006-01-02 15:04"

// Title returns the first line of the report: "Availability in November 2026".
func (r *Report) Title() string {
	title := "Availability in " + r.From.Format("January 2006")
	if !r.Over {
		title += ", until " + r.Until.Format(minute) + " UTC"
	}
	return title
}

// Summary returns the most important sentence.
func (r *Report) Summary() string {
	switch missed, targets := r.Missed(); {
	case len(r.Checks) == 0:
		return "No check has a result in this month."
	case targets == 0 && r.Customers:
		return fmt.Sprintf("%s, %s.", events.Count(len(r.Checks), "check"), events.Count(len(r.Outages), "outage"))
	case targets == 0:
		return fmt.Sprintf("%s, %s. No check has a target.", events.Count(len(r.Checks), "check"), events.Count(len(r.Outages), "outage"))
	case missed == 0:
		return fmt.Sprintf("%s, %s. All targets were met.", events.Count(len(r.Checks), "check"), events.Count(len(r.Outages), "outage"))
	default:
		return fmt.Sprintf("%s, %s. %d of %s missed the target.",
			events.Count(len(r.Checks), "check"), events.Count(len(r.Outages), "outage"), missed, events.Count(targets, "check"))
	}
}

// Text returns the whole report as text.
func (r *Report) Text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n%s\n", r.Title(), r.Summary())
	if len(r.Checks) > 0 {
		r.checkTable(&b)
	}
	if len(r.Outages) > 0 {
		r.outageList(&b, len(r.Outages))
	}
	r.noteList(&b)
	return b.String()
}

// ShortText returns the report for a message, which may be read on a phone: without columns, without the checks that were always up, and with
// a limited number of the others. It says what it leaves out.
func (r *Report) ShortText() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n", r.Summary())
	listed, quiet := 0, 0
	for i := range r.Checks {
		switch l := &r.Checks[i]; {
		case !l.Missed && l.Down+l.Silenced+l.Blind+l.Unmonitored < events.Millis(time.Minute):
			quiet++
		case listed == shortChecks:
		default:
			listed++
			l.short(&b)
		}
	}
	if more := len(r.Checks) - listed - quiet; more > 0 {
		fmt.Fprintf(&b, "\n… and %s more\n", events.Count(more, "check"))
	}
	if quiet > 0 {
		fmt.Fprintf(&b, "\nOK all the time: %s\n", events.Count(quiet, "check"))
	}
	if len(r.Outages) > 0 {
		r.outageList(&b, shortOutages)
	}
	r.noteList(&b)
	fmt.Fprintf(&b, "\nAs a page or a table: dmonitor report --month %s --format html (or csv)\n", r.Month)
	return b.String()
}

// short writes the figures of a check in two lines.
func (l *Line) short(b *strings.Builder) {
	fmt.Fprintf(b, "\n%s: %s available", l.Check, l.AvailableText())
	if l.Target > 0 {
		fmt.Fprintf(b, "; target %s", strings.TrimSpace(l.TargetText()+" "+string(l.Verdict())))
	}
	var parts []string
	for _, t := range []struct {
		what string
		d    events.Millis
	}{{"down", l.Down}, {"silenced", l.Silenced}, {"blind", l.Blind}, {"not monitored", l.Unmonitored}} {
		if text := orDash(t.d); text != "-" {
			parts = append(parts, t.what+" "+text)
		}
	}
	fmt.Fprintf(b, "\n  %s\n", strings.Join(parts, ", "))
}

func (r *Report) noteList(b *strings.Builder) {
	if len(r.Notes) > 0 {
		b.WriteString("\nMissing here:\n")
	}
	for _, n := range r.Notes {
		fmt.Fprintf(b, "- %s\n", n)
	}
}

func (r *Report) checkTable(b *strings.Builder) {
	b.WriteByte('\n')
	w := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	row := func(check, target, figures, ours, outages string) {
		cells := []string{check}
		if !r.Customers || r.HasTargets() {
			cells = append(cells, target)
		}
		cells = append(cells, figures)
		if !r.Customers {
			cells = append(cells, ours)
		}
		fmt.Fprintln(w, strings.Join(append(cells, outages), "\t"))
	}
	row("CHECK", "TARGET", "AVAILABLE\tDOWN", "SILENCED\tBLIND\tNOT MONITORED", "OUTAGES")
	for _, l := range r.Checks {
		target := l.TargetText()
		if l.Missed {
			target = "MISSED (" + target + ")"
		}
		ours := orDash(l.Silenced) + "\t" + orDash(l.Blind) + "\t" + l.UnmonitoredText()
		row(l.Check.String(), target, l.AvailableText()+"\t"+orDash(l.Down), ours, strconv.Itoa(l.Outages))
	}
	if t := r.Total; t != nil {
		row("Total", "", t.AvailableText()+"\t"+orDash(t.Down), "", strconv.Itoa(t.Outages))
	}
	_ = w.Flush() // Writing to memory never fails.
	for _, l := range r.Checks {
		if l.HiddenMiss() {
			fmt.Fprintf(b, "%s: %s available if %s time counted as down\n", l.Check, l.WithSilencedText(), r.Silenced())
		}
	}
}

func (r *Report) outageList(b *strings.Builder, most int) {
	b.WriteString("\nOutages (times in UTC)\n")
	for i, o := range r.Outages[:min(len(r.Outages), most)] {
		if i == 0 || o.Check != r.Outages[i-1].Check {
			fmt.Fprintf(b, "\n%s\n", o.Check)
		}
		fmt.Fprintf(b, "  %s  %s\n", o.Times(), r.Length(o))
		for _, e := range o.Proof() {
			fmt.Fprintf(b, "    %s\n", e)
		}
	}
	if more := len(r.Outages) - most; more > 0 {
		fmt.Fprintf(b, "\n… and %d more: dmonitor report --month %s\n", more, r.Month)
	}
}

// HiddenMiss reports whether the check met its target only because silenced time doesn't count.
func (l *Line) HiddenMiss() bool {
	return l.Target > 0 && !l.Missed && l.WithSilenced != nil && *l.WithSilenced < l.Target-past.Rounding
}

func (l *Line) digits() int { return past.Decimals(l.Target) }

// TargetText returns the target for people, or a dash.
func (l *Line) TargetText() string {
	if l.Target == 0 {
		return "-"
	}
	return strconv.FormatFloat(l.Target, 'f', -1, 64) + " %"
}

// AvailableText returns the availability for people, or a dash.
func (l *Line) AvailableText() string { return percentText(l.Available, l.digits()) }

// WithSilencedText returns the availability if silenced time counted as down.
func (l *Line) WithSilencedText() string { return percentText(l.WithSilenced, l.digits()) }

func percentText(p *float64, digits int) string {
	if p == nil {
		return "-"
	}
	return strconv.FormatFloat(*p, 'f', digits, 64) + " %"
}

// orDash returns a time for a table.
func orDash(d events.Millis) string {
	if d.Duration() < time.Second {
		return "-"
	}
	return events.Span(d.Duration())
}

// UnmonitoredText returns the unmonitored time for people. A restart of dmonitor takes some seconds, which nobody needs to see.
func (l *Line) UnmonitoredText() string {
	if l.Unmonitored.Duration() < 10*time.Second {
		return "-"
	}
	return orDash(l.Unmonitored)
}

// Times returns when the outage began and ended.
func (o *Outage) Times() string {
	switch {
	case o.Ended.IsZero():
		return "since " + o.Opened.UTC().Format(minute)
	case o.Ended.UTC().Format(time.DateOnly) == o.Opened.UTC().Format(time.DateOnly):
		return o.Opened.UTC().Format(minute) + " to " + o.Ended.UTC().Format("15:04")
	default:
		return o.Opened.UTC().Format(minute) + " to " + o.Ended.UTC().Format(minute)
	}
}

// Length returns how long an outage lasted in this month.
func (r *Report) Length(o Outage) string {
	counted := o.counted(r.Silenced())
	switch {
	case o.Uncounted == 0:
		return counted
	case r.Customers:
		return counted + ", not measured for " + events.Span(o.Uncounted.Duration())
	default:
		return counted + ", blind or not monitored for " + events.Span(o.Uncounted.Duration())
	}
}

func (o *Outage) counted(silenced string) string {
	switch {
	case o.Silenced == 0:
		return "down for " + events.Span(o.Down.Duration())
	case o.Down.Duration() < time.Second:
		return silenced + " for " + events.Span(o.Silenced.Duration())
	default:
		return "down for " + events.Span(o.Down.Duration()) + ", " + silenced + " for " + events.Span(o.Silenced.Duration())
	}
}

// Proof returns what the nodes reported, in lines.
func (o *Outage) Proof() (lines []string) {
	if o.Evidence != "" {
		lines = append(lines, fmt.Sprintf("%s (%s agreed, %d needed)", o.Evidence, events.Count(o.Sites, events.Voter(o.HaveSites)), o.Agree))
	}
	switch {
	case o.Removed:
		lines = append(lines, "ended when the check was removed or paused")
	case o.End != "":
		lines = append(lines, "ended: "+o.End)
	}
	return lines
}

// Subject returns the title of a message with the report.
func (r *Report) Subject() string {
	switch missed, targets := r.Missed(); {
	case missed > 0:
		return fmt.Sprintf("%s: %s missed the target", r.Title(), events.Count(missed, "check"))
	case targets > 0:
		return r.Title() + ": all targets met"
	default:
		return r.Title()
	}
}
