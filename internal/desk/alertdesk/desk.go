// Package alertdesk raises and closes alerts for people. The command line, the API and the page all go through a Desk.
//
// A request succeeds when its report is as safe as that of any sender. It may be repeated after an error.
package alertdesk

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// Wait is the time limit for a request.
	Wait = 25 * time.Second
	// sideWait is the time limit for what an alert can do without, so that one is raised without a majority, too.
	sideWait = 3 * time.Second
	askAgain = 20 * time.Millisecond
	// askArbiterAgain is longer, because an answer may describe thousands of checks.
	askArbiterAgain = 100 * time.Millisecond
)

// Desk is the way to people's alerts. Everybody who has the cluster key may make one.
type Desk struct {
	bus    *bus.Bus
	intake *store.Intake
	now    func() time.Time
	log    zerolog.Logger
}

// New returns a desk on a node.
func New(b *bus.Bus, node string, now func() time.Time, log zerolog.Logger) *Desk {
	return &Desk{bus: b, intake: store.NewIntake(b, node, now), now: now, log: log}
}

// Raise raises an alert.
func (d *Desk) Raise(ctx context.Context, who access.Person, r Raising) (Raised, error) {
	ctx, stop := context.WithTimeout(ctx, Wait)
	defer stop()
	sources, err := d.bus.Contributions(ctx)
	if err != nil {
		return Raised{}, err
	}
	catalog := events.Merge(sources)
	report, err := r.report(catalog, who)
	if err != nil {
		return Raised{}, err
	}
	side, cancel := context.WithTimeout(ctx, sideWait)
	defer cancel()
	silences, _ := d.bus.Silences(side) // They only change the answer's text.
	out, err := foresee(catalog, silences, report, d.now())
	if err != nil {
		return Raised{}, err
	}
	out.Again = d.isOpen(side, out.Check)
	taken, err := d.intake.Take(ctx, []alert.Report{report})
	if err != nil {
		return Raised{}, err
	}
	if !out.Again {
		out.Waits = !d.shows(ctx, true, out.Check)
		d.audit(ctx, entryOf(actOf(taken[0]), out.Title))
	}
	return out, nil
}

// Close closes the open alerts that match, whoever has reported them. Warnings are among them, outages of checks never.
func (d *Desk) Close(ctx context.Context, who access.Person, r Closing) ([]Closed, error) {
	ctx, stop := context.WithTimeout(ctx, Wait)
	defer stop()
	if err := r.validate(who); err != nil {
		return nil, err
	}
	open, err := d.matching(ctx, r.Pattern)
	if err != nil {
		return nil, err
	}
	if err := d.close(ctx, who.Name, open, r.Pattern, strings.Join(strings.Fields(r.Because), " ")); err != nil {
		return nil, err
	}
	return open, nil
}

// close closes some open alerts in somebody's name. of says for the audit how she has chosen them.
func (d *Desk) close(ctx context.Context, by string, open []Closed, of, because string) error {
	reports := make([]alert.Report, len(open))
	checks := make([]events.Check, len(open))
	for i, a := range open {
		checks[i] = a.Check
		reports[i] = alert.Report{Action: alert.Close, Check: a.Check, By: by, Reason: because}
	}
	taken, err := d.intake.Take(ctx, reports)
	if err != nil {
		return err
	}
	entry := entryOf(actOf(taken[0]), open[0].Title)
	if len(open) > 1 { // The event of each one names the person, too.
		entry = summaryOf(taken, of)
	}
	d.audit(ctx, entry) // Meanwhile the arbiters end the outages.
	d.shows(ctx, false, checks...)
	return nil
}

// matching returns the open alerts that match a pattern, sorted. It refuses if there is none.
func (d *Desk) matching(ctx context.Context, pattern string) (open []Closed, _ error) {
	if err := problem.UnlessSlow(d.bus.Majority(ctx)); err != nil { // Otherwise "nothing is open" might be old news.
		return nil, err
	}
	matches, err := view.Matcher(ctx, d.bus, pattern)
	if err != nil {
		return nil, err
	}
	outages, err := d.bus.OpenOutages(ctx)
	if err != nil {
		return nil, err
	}
	warnings, err := d.bus.Findings(ctx)
	if err != nil {
		return nil, err
	}
	none := "No open alert matches " + pattern + "."
	for c, o := range outages {
		switch {
		case !matches(c):
		case o.Alert != nil:
			open = append(open, Closed{c, o.Alert.Title, o.ReportedBy, o.Alert.Manual})
		default:
			none = "No open alert matches " + pattern + ". The outage of a check ends when the check recovers; until then you can acknowledge or silence it."
		}
	}
	for _, w := range warnings {
		if w.Alert != nil && w.Ended.IsZero() && matches(w.Check) {
			open = append(open, Closed{w.Check, w.Alert.Title, w.ReportedBy, w.Alert.Manual})
		}
	}
	if len(open) == 0 {
		return nil, refusal.New(refusal.NotFound, none)
	}
	slices.SortFunc(open, func(a, b Closed) int { return a.Compare(b.Check) })
	return slices.CompactFunc(open, func(a, b Closed) bool { return a.Check == b.Check }), nil
}

// shows waits a moment until the history and an arbiter have all these alerts open, or none, so that the next command shows that. It
// reports whether the history has.
func (d *Desk) shows(ctx context.Context, open bool, checks ...events.Check) bool {
	ctx, stop := context.WithTimeout(ctx, sideWait)
	defer stop()
	for _, c := range checks {
		waitWhile(ctx, askAgain, func() bool { return d.isOpenHere(ctx, c) != open })
	}
	stored := ctx.Err() == nil
	waitWhile(ctx, askArbiterAgain, func() bool { return d.arbiterLags(ctx, open, checks) })
	return stored
}

func waitWhile(ctx context.Context, every time.Duration, holds func() bool) {
	for ctx.Err() == nil && holds() {
		sleep.For(ctx, every)
	}
}

// arbiterLags reports whether the arbiter that answers commands has one of these alerts in the other state. If none answers, commands read
// the history.
func (d *Desk) arbiterLags(ctx context.Context, open bool, checks []events.Check) bool {
	request := events.StatesRequest{Unusual: true, Blind: 1}
	if len(checks) == 1 {
		request = events.StatesRequest{Pattern: checks[0].String()}
	}
	states, err := d.bus.AskStates(ctx, request)
	if err != nil {
		return false
	}
	down := map[events.Check]bool{}
	for i := range states.Described {
		down[states.Described[i].Check] = states.Described[i].Outage != nil
	}
	return slices.ContainsFunc(checks, func(c events.Check) bool { return down[c] != open })
}

// isOpenHere is isOpen for the nearest copy of the history, which is the one that the next command reads.
func (d *Desk) isOpenHere(ctx context.Context, c events.Check) bool {
	var last events.Event
	err := d.bus.OutagesOf(ctx, c, time.Time{}, func(o bus.Committed) error { last = o.Event; return nil })
	return err == nil && last == events.Opened
}

func (d *Desk) isOpen(ctx context.Context, c events.Check) bool {
	last, err := d.bus.LastOutage(ctx, c)
	return err == nil && last.Event == events.Opened
}
