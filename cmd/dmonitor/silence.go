package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type silenceCmd struct {
	Pattern string   `arg:"" optional:"" help:"HOST/TEST, or HOST for all its checks. Both may have the wildcards * and ?, in quotes: 'www.*/http'. @GROUP stands for the hosts of a group."`
	Label   []string `sep:"none" placeholder:"NAME=VALUE" help:"Silence only the alerts with this label, on all hosts unless you name some. The value may have wildcards, or be several: 'team=db|web'. Repeat it for more labels."`
	For     string   `required:"" placeholder:"TIME" help:"Duration, such as 30m, 2h or 3d; at most 90 days."`
	From    string   `placeholder:"TIME" help:"Begin later: \"tue 22:00\", \"2026-12-24 18:00\", \"tomorrow 09:00\", or 2h for in two hours."`
	Because string   `placeholder:"TEXT" help:"The reason, for the others. If it begins with public:, status pages announce the rest as maintenance."`
	DryRun  bool     `help:"Print what would be silenced, and what customers would see. Store nothing, and run no command."`

	command []string // what follows --
}

// Help is shown under the command's flags.
func (silenceCmd) Help() string {
	return "The checks still run, but their outages cause no notifications. If a check is still down when the silence ends, people are notified then.\n" +
		"A silence hides nothing on status pages: the command says what customers will see.\n" +
		"For regular maintenance, use the file _maintenance in the host's folder.\n\n" +
		"A command may follow after --. The silence then ends when the command ends. Input, output, signals and the exit code pass through.\n" +
		"If the silence can't be stored, the command doesn't run.\n\n" +
		"    dmonitor silence --label team=db --for 2h\n" +
		"    dmonitor silence db1 --for 1h -- ./deploy.sh\n" +
		"    dmonitor silence db1 --for 2h --from \"tue 22:00\""
}

// Run silences checks for a while.
func (c silenceCmd) Run(a *app) error {
	o, err := c.order(time.Now())
	if err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	if len(c.command) > 0 && !c.DryRun {
		return c.around(a, o)
	}
	_, err = c.silence(a, a.stdout, o)
	return err
}

func (c silenceCmd) order(now time.Time) (events.Order, error) {
	if c.command != nil && len(c.command) == 0 {
		return events.Order{}, errors.New("no command follows after --")
	}
	if len(c.command) > 0 && c.From != "" {
		return events.Order{}, errors.New("--from plans a silence for later, but a command runs now: leave out one of them")
	}
	if c.Pattern == "" && len(c.Label) == 0 {
		return events.Order{}, errors.New("want HOST, HOST/TEST or --label NAME=VALUE")
	}
	if slices.ContainsFunc(c.Label, func(l string) bool { return strings.TrimSpace(l) == "" }) { // A script's variable may be empty.
		return events.Order{}, errors.New("--label is empty: want NAME=VALUE, such as team=db")
	}
	pattern, err := view.TypedSilencePattern(c.Pattern, c.Label...)
	if err = cmp.Or(err, view.ValidateSilencePattern(pattern)); err != nil {
		return events.Order{}, err
	}
	o, err := view.SilenceOrder(pattern, c.For, c.From, c.Because, now)
	if err != nil {
		return o, fmt.Errorf("--%w", err)
	}
	return o, nil
}

// silence stores a silence, unless it is a dry run. It prints which checks it covers, and what customers see.
func (c silenceCmd) silence(a *app, w io.Writer, o events.Order) (*events.Silence, error) {
	b, _, err := a.connect()
	if err != nil {
		return nil, err
	}
	defer closeBus(b)
	if len(c.Label) > 0 {
		o.Pattern = a.grant(b).Narrowed(o.Pattern)
	}
	done := bus.Done{Silence: new(incident.SilenceOf(o, a.now()))}
	if !c.DryRun {
		if done, err = a.do(b, o, nil); err != nil {
			return nil, err
		}
	}
	s := done.Silence
	switch {
	case c.DryRun:
		fmt.Fprintf(w, "Would silence %s from %s until %s. Nothing was stored.\n", oncall.ShownPattern(s.Pattern), moment(s.From), moment(s.Until))
	case o.Kind == events.OrderPlan:
		fmt.Fprintf(w, "Planned a silence of %s from %s until %s.\n", oncall.ShownPattern(s.Pattern), moment(s.From), moment(s.Until))
	default:
		fmt.Fprintf(w, "Silenced %s until %s.\n", oncall.ShownPattern(s.Pattern), moment(s.Until))
	}
	a.printMatching(w, b, s.Pattern)
	if !c.DryRun && len(c.command) == 0 {
		fmt.Fprintf(w, "To remove it: dmonitor unsilence %s\n", s.ID)
	}
	outlook, err := incident.Foresee(a.ctx, b, a.counter(b), *s, a.now(), true)
	switch {
	case err != nil && c.DryRun:
		return nil, logGone(err)
	case err != nil:
		fmt.Fprintln(w, incident.Unforeseen)
	}
	for _, one := range outlook {
		fmt.Fprintln(w, strings.Join(one.Sentences, "\n  "))
	}
	return s, nil
}

func (a *app) printMatching(w io.Writer, b *bus.Bus, pattern string) {
	meant, alerts, err := view.Matching(a.ctx, b, pattern)
	if len(alerts) > 0 {
		fmt.Fprintf(w, "  %s: %s\n", events.Count(len(alerts), "open alert"), someNames(alerts))
	}
	switch {
	case err != nil:
		fmt.Fprintln(w, "  The list of these checks can't be read now.")
	case len(meant) == 0 && len(alerts) > 0:
	case events.HasLabels(pattern):
		fmt.Fprintln(w, "  WARNING  no open alert has these labels; dmonitor why HOST shows an alert's labels. It applies to future alerts, and to no check")
	case len(meant) == 0 && strings.HasPrefix(pattern, events.GroupPrefix):
		fmt.Fprintln(w, "  WARNING  no check matches; dmonitor groups lists the groups")
	case len(meant) == 0:
		fmt.Fprintln(w, "  WARNING  no check matches; write HOST/TEST or HOST, with the names in hosts.d. It applies to future alerts, too")
	default:
		fmt.Fprintf(w, "  %s: %s\n", events.Count(len(meant), "check"), someOf(meant))
	}
}

// someOf names the first few checks.
func someOf(checks []events.Check) string {
	var names []string
	for _, c := range checks {
		names = append(names, c.String())
	}
	return someNames(names)
}

// someNames returns the first few of some names. It changes the list.
func someNames(names []string) string {
	slices.Sort(names)
	return phrase.Few(names, 8)
}

type liftCmd struct {
	Which string `arg:"" name:"id-or-pattern" help:"The id of the silence, its pattern, or its labels, such as team=db. A planned silence needs its id."`
}

// Run removes silences.
func (c liftCmd) Run(a *app) error {
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	active, err := view.Silences(a.ctx, b, a.now(), false)
	if err != nil {
		return logGone(err)
	}
	pattern := c.Which
	if byLabel, err := view.TypedSilencePattern("", c.Which); err == nil {
		pattern = byLabel
	}
	active = slices.DeleteFunc(active, func(s view.Silence) bool {
		return s.ID != c.Which && !strings.EqualFold(oncall.ShownPattern(s.Pattern), oncall.ShownPattern(pattern))
	})
	// A deployment that ends its silence by the pattern must not cancel next week's.
	if begun := slices.DeleteFunc(slices.Clone(active), func(s view.Silence) bool { return s.Planned }); len(begun) > 0 {
		active = begun
	} else if len(active) > 0 && active[0].ID != c.Which {
		return hintError{fmt.Errorf("no silence of %s has begun", c.Which), "to remove the planned one: dmonitor unsilence " + active[0].ID}
	}
	if len(active) == 0 {
		return hintError{fmt.Errorf("no silence has the id or pattern %q", c.Which), "dmonitor silences lists them"}
	}
	return a.liftAll(b, active)
}

// liftAll removes silences, and prints that.
func (a *app) liftAll(b *bus.Bus, all []view.Silence) error {
	removed, err := desk.Each(all, func(s view.Silence) (view.Silence, error) {
		_, err := a.do(b, events.Order{Kind: events.OrderLift, Silence: s.ID}, nil)
		return s, err
	})
	if err == nil && len(removed) == 0 {
		return fmt.Errorf("the silence has just ended: %w", bus.ErrNotFound)
	}
	for _, s := range removed {
		if s.Planned {
			fmt.Fprintf(a.stdout, "Removed the silence of %s that was planned for %s.\n", oncall.ShownPattern(s.Pattern), moment(s.From))
			continue
		}
		fmt.Fprintf(a.stdout, "Removed the silence of %s. People are notified now if a check is still down.\n", oncall.ShownPattern(s.Pattern))
	}
	return err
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
	all, err := view.Silences(a.ctx, b, a.now(), c.All)
	if err != nil {
		return logGone(err)
	}
	if c.JSON {
		return printJSON(a.stdout, all, nil)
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
		} else if s.Planned {
			left = "planned"
		}
		rows = append(rows, []string{s.ID, oncall.ShownPattern(s.Pattern), left, moment(s.From), moment(s.Until), s.By, cmp.Or(s.Because, "-")})
	}
	table(a.stdout, []string{"ID", "CHECKS", "LEFT", "FROM", "UNTIL", "BY", "REASON"}, rows)
	return nil
}
