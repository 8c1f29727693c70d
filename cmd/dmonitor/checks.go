package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
)

type checksCmd struct {
	Pattern  string `arg:"" optional:"" help:"HOST/TEST for all settings of one check. HOST, @GROUP or a pattern such as 'www.*' or '*/ssh' for a part of the list."`
	Problems bool   `help:"List only checks that aren't OK."`
	Down     bool   `help:"List only checks that are DOWN."`
	JSON     bool   `name:"json" help:"Print as JSON."`
}

// Help is shown under the command's flags.
func (checksCmd) Help() string {
	return "Lists every check with its state, the folder of the file that defines it, and who is notified. What is wrong comes first.\n" +
		"With HOST/TEST: the value of each setting and where it comes from, the command that the nodes run, and who would be notified now.\n" +
		"Where dmonitor doesn't run, the files in the configuration folder count, and no states are known."
}

// checkRow is one check in `dmonitor checks --json`.
type checkRow struct {
	events.Check
	State      events.CheckState `json:"state"` // "unknown" where dmonitor doesn't run
	Quiet      *board.Quiet      `json:"quiet"` // why nobody is notified now; null: people are
	Node       string            `json:"node"`  // whose file is in force
	File       string            `json:"file"`  // in that node's configuration folder
	Recipients []string          `json:"recipients"`

	severity int // of the state: the worst is 0
}

// stateUnknown is the state of every check if no node can be asked.
const stateUnknown events.CheckState = "unknown"

// inventory is the merged configuration, and the state of its checks.
type inventory struct {
	catalog  events.Catalog
	silences []events.Silence
	board    *board.Board              // nil: dmonitor doesn't run here, so no state is known
	several  bool                      // there are several nodes
	others   map[events.CheckState]int // the numbers of checks that the catalog lacks
	listed   []events.ListedChecks     // which the catalog lacks
	env      proc.Env
}

// Run lists checks, or shows the settings of one.
func (c checksCmd) Run(a *app) error {
	if host, test, _ := strings.Cut(c.Pattern, "/"); events.ValidatePattern(c.Pattern) != nil {
		if ascii, ok := confdir.ASCIIHost(host); ok {
			c.Pattern = strings.TrimSuffix(ascii+"/"+test, "/")
		}
	}
	if err := events.ValidatePattern(c.Pattern); err != nil && c.Pattern != "" {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	i, err := a.takeInventory(c.Pattern, c.Pattern == "" && (c.Problems || c.Down))
	if err != nil {
		return err
	}
	now := time.Now()
	if check, err := events.ParseCheck(c.Pattern); err == nil {
		if known, ok := i.catalog.Spelled(check); ok {
			return i.show(a, c.JSON, known, now)
		}
	}
	rows := i.rows(c.Pattern, now)
	if c.Pattern != "" && len(rows) == 0 {
		return hintError{fmt.Errorf("no check matches %s", c.Pattern), otherChecks(i.named(), c.Pattern)}
	}
	shown := slices.DeleteFunc(slices.Clone(rows), func(r checkRow) bool {
		return c.Down && r.State != events.StateDown || c.Problems && r.State == events.StateOK
	})
	if c.JSON {
		return printJSON(a.stdout, shown, nil)
	}
	i.print(a.stdout, widthOf(a.stdout), shown, i.count(rows, now))
	return nil
}

// takeInventory asks a node for the configuration and the states of the checks that match a pattern. If no check does, it has all of them. If
// the bus of this host can't be reached, it reads the configuration folder. If only what isn't OK is wanted, the rest may be missing.
func (a *app) takeInventory(pattern string, wrong bool) (inventory, error) {
	b, e, err := a.connect()
	if catalog, ok := a.inFolder(&e, err, "and no states are known"); ok {
		return inventory{catalog: catalog, env: e}, nil
	}
	if err != nil {
		return inventory{}, err
	}
	defer closeBus(b)
	i, err := readInventory(a.ctx, b, pattern, wrong)
	i.env = e
	return i, err
}

func readInventory(ctx context.Context, b *bus.Bus, pattern string, wrong bool) (inventory, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var k known
	var silent []events.Silence
	reading, together := errgroup.WithContext(ctx)
	reading.Go(func() (err error) {
		if pattern != "" && !strings.ContainsAny(pattern, "*?[") {
			if k, err = learn(together, b, events.StatesRequest{Pattern: pattern}); err != nil || len(k.catalog.Checks) > 0 || k.contributions != nil {
				return err
			}
		}
		k, err = learn(together, b, events.StatesRequest{List: true, Wrong: wrong})
		return err
	})
	reading.Go(func() (err error) {
		silent, err = b.Silences(together)
		return err
	})
	if err := reading.Wait(); err != nil {
		return inventory{}, unread(err)
	}
	i := inventoryOf(&k, silent)
	if pattern == "" {
		i.others = k.others
	}
	return i, nil
}

func inventoryOf(k *known, silent []events.Silence) inventory {
	i := inventory{catalog: k.catalog, listed: k.listed, silences: silent, several: k.several, board: boardOf(k.catalog, k.last, k.results)}
	k.complete(i.board)
	for _, s := range silent {
		i.board.Silence(s)
	}
	for _, n := range k.nodes {
		i.board.Presence(board.LastPresence{Presence: n, Time: time.Now()})
	}
	return i
}

// rows returns the checks that match a pattern, the worst first. An empty pattern matches all.
func (i *inventory) rows(pattern string, now time.Time) []checkRow {
	condition := func(events.Check) (events.CheckState, *board.Quiet) { return stateUnknown, nil }
	if i.board != nil {
		condition = i.board.Conditions(now)
	}
	size := len(i.catalog.Checks)
	for _, l := range i.listed {
		size += len(l.Tests)
	}
	rows := make([]checkRow, 0, size)
	for check, d := range i.catalog.Checks {
		if pattern != "" && !i.catalog.Groups.Match(pattern, check) {
			continue
		}
		r := checkRow{Check: check, Node: d.From, File: confdir.FileOf(d), Recipients: list(i.catalog.RecipientsOf(check))}
		r.State, r.Quiet = condition(check)
		r.severity = slices.Index(events.CheckStates, r.State)
		rows = append(rows, r)
	}
	slices.SortFunc(i.listed, func(a, b events.ListedChecks) int { return cmp.Compare(a.Host, b.Host) }) // Sorting the rows takes less time then.
	for _, l := range i.listed {
		slices.Sort(l.Tests)
		severity := slices.Index(events.CheckStates, l.State)
		for _, test := range l.Tests {
			d := l.Definition(test)
			if pattern != "" && !i.catalog.Groups.Match(pattern, d.Check) {
				continue
			}
			recipients := i.catalog.RecipientsOf(d.Check)
			if len(d.Recipients) > 0 {
				recipients = events.Catalog{Checks: map[events.Check]events.Definition{d.Check: d}}.RecipientsOf(d.Check)
			}
			rows = append(rows, checkRow{
				Check: d.Check, State: l.State, Quiet: i.board.Quiet(d.Check, now), Node: d.From, File: confdir.FileOf(d), Recipients: list(recipients), severity: severity,
			})
		}
	}
	slices.SortFunc(rows, func(a, b checkRow) int { return cmp.Or(cmp.Compare(a.severity, b.severity), a.Check.Compare(b.Check)) })
	return rows
}

// named returns the configuration with all checks, also those that are only listed.
func (i *inventory) named() events.Catalog {
	c := i.catalog
	c.Checks = maps.Clone(c.Checks)
	for _, l := range i.listed {
		for _, test := range l.Tests {
			d := l.Definition(test)
			c.Checks[d.Check] = d
		}
	}
	return c
}

// count returns the last line of the list: how many checks match, and their states as in `dmonitor status`.
func (i *inventory) count(rows []checkRow, now time.Time) string {
	var tally events.Tally
	for _, r := range rows {
		tally.Add(r.State)
	}
	checks := len(rows)
	for state, n := range i.others {
		tally.AddMany(state, n)
		checks += n
	}
	all := events.Count(checks, "check")
	if i.board == nil || checks == 0 {
		return all
	}
	tally.NodesUp = len(i.board.Present(now))
	tally.Nodes = tally.NodesUp
	if tally.NodesUp == 0 {
		return all + ": " + tally.String()
	}
	states, _, _ := strings.Cut(tally.String(), "; ")
	return all + ": " + states
}

// otherChecks says which checks there are instead of those that a pattern names.
func otherChecks(c events.Catalog, pattern string) string {
	host, test, _ := strings.Cut(pattern, "/")
	if node, off := c.Off[events.Check{Host: host, Test: test}]; off {
		return fmt.Sprintf("%s switches it off, on %s", path.Join(confdir.HostsDir, host, test), node)
	}
	if strings.ContainsAny(host, "*?[@") {
		return "dmonitor checks lists all checks; patterns are 'www.*', '*/ssh' and @GROUP"
	}
	hosts, tests := map[string]string{}, []string{}
	for check := range c.Checks {
		hosts[strings.ToLower(check.Host)] = check.Host
		if events.SameHost(check.Host, host) {
			tests = append(tests, check.Test)
		}
	}
	slices.Sort(tests)
	if len(tests) > 0 {
		if meant := confdir.Nearest(test, tests); meant != "" {
			return fmt.Sprintf("did you mean %s/%s?", hosts[strings.ToLower(host)], meant)
		}
		return fmt.Sprintf("%s has %s; to add a check: dmonitor add %s %s", host, strings.Join(tests[:min(len(tests), 8)], ", "), host, test)
	}
	names := make([]string, 0, len(hosts))
	for name := range hosts {
		names = append(names, name)
	}
	slices.Sort(names)
	if meant := hosts[confdir.Nearest(host, names)]; meant != "" {
		if test != "" {
			meant += "/" + test
		}
		return "did you mean " + meant + "?"
	}
	if part := strings.ToLower(host); slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, part) }) {
		return fmt.Sprintf("some hosts have that in their names: dmonitor checks '*%s*'", host)
	}
	return fmt.Sprintf("dmonitor checks lists all checks; to add one: dmonitor add %s %s", host, cmp.Or(test, "ping"))
}
