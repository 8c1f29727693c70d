package view

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// CheckRow is one check in a list.
type CheckRow struct {
	events.Check
	State      events.CheckState `json:"state"` // "unknown" where dmonitor doesn't run
	Quiet      *board.Quiet      `json:"quiet"` // why nobody is notified now; null: people are
	Node       string            `json:"node"`  // whose file is in force
	File       string            `json:"file"`  // in that node's configuration folder; empty: it was made on the page or by the API
	Recipients []string          `json:"recipients"`

	NoRecipients bool     `json:"no_recipients,omitempty"` // its file says that nobody is wanted
	LastResort   []string `json:"last_resort,omitempty"`   // the operators, if it has no recipients and doesn't say none

	severity int // of the state: the worst is 0
}

// StatePaused is the state of a check that doesn't run until somebody resumes it.
const StatePaused events.CheckState = "paused"

// stateUnknown is the state of every check if no node can be asked.
const stateUnknown events.CheckState = "unknown"

// Inventory is the merged configuration, and the state of its checks.
type Inventory struct {
	Catalog  events.Catalog
	Silences []events.Silence
	Board    *board.Board              // nil: dmonitor doesn't run here, so no state is known
	Several  bool                      // there are several nodes
	others   map[events.CheckState]int // the numbers of checks that the catalog lacks
	listed   []events.ListedChecks     // which the catalog lacks
}

// ReadInventory asks a node for the configuration and the states of the checks that match a pattern. If no check does, it has all of them. If
// only what isn't OK is wanted, the rest may be missing.
func ReadInventory(ctx context.Context, b *bus.Bus, pattern string, wrong bool, now time.Time) (Inventory, error) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	var k Known
	var silent []events.Silence
	reading, together := errgroup.WithContext(ctx)
	reading.Go(func() (err error) {
		if pattern != "" && !strings.ContainsAny(pattern, "*?[") {
			if k, err = Learn(together, b, events.StatesRequest{Pattern: pattern}); err != nil || len(k.Catalog.Checks) > 0 || k.Contributions != nil {
				return err
			}
		}
		k, err = Learn(together, b, events.StatesRequest{List: true, Wrong: wrong})
		return err
	})
	reading.Go(func() (err error) {
		silent, err = b.Silences(together)
		return err
	})
	if err := reading.Wait(); err != nil {
		return Inventory{}, err
	}
	i := InventoryOf(&k, silent, now)
	if pattern == "" {
		i.others = k.Others
	}
	return i, nil
}

// InventoryOf returns the inventory of what is known.
func InventoryOf(k *Known, silent []events.Silence, now time.Time) Inventory {
	i := Inventory{Catalog: k.Catalog, listed: k.answer.Listed, Silences: silent, Several: k.Several, Board: k.Board(now)}
	for _, s := range silent {
		if s.Until.After(now) { // Each is compared with every check, and a year has many.
			i.Board.Silence(s)
		}
	}
	return i
}

// Checks returns the checks that match a pattern, the worst first. An empty pattern matches all.
func (i *Inventory) Checks(pattern string, now time.Time) []CheckRow {
	condition := func(events.Check) (events.CheckState, *board.Quiet) { return stateUnknown, nil }
	if i.Board != nil {
		judge := i.Board.Judgements(now)
		condition = func(c events.Check) (events.CheckState, *board.Quiet) { return judge(c).State, i.Board.Quiet(c, now) }
	}
	size := len(i.Catalog.Checks)
	for _, l := range i.listed {
		size += len(l.Tests)
	}
	rows := make([]CheckRow, 0, size)
	for check, d := range i.Catalog.Checks {
		if pattern != "" && !i.Catalog.Groups.Match(pattern, check) {
			continue
		}
		r := CheckRow{Check: check, Node: d.From, File: fileOf(&d), Recipients: list(i.Catalog.RecipientsOf(check))}
		r.NoRecipients = d.NoRecipients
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
			if pattern != "" && !i.Catalog.Groups.Match(pattern, d.Check) {
				continue
			}
			recipients := i.Catalog.RecipientsOf(d.Check)
			if len(d.Recipients) > 0 || d.NoRecipients {
				recipients = events.Catalog{Checks: map[events.Check]events.Definition{d.Check: d}}.RecipientsOf(d.Check)
			}
			rows = append(rows, CheckRow{
				Check: d.Check, State: l.State, Quiet: i.Board.Quiet(d.Check, now), Node: d.From, File: fileOf(&d), Recipients: list(recipients), severity: severity,
				NoRecipients: d.NoRecipients,
			})
		}
	}
	operators := i.Catalog.Operators()
	for n := range rows {
		if r := &rows[n]; len(r.Recipients) == 0 && !r.NoRecipients {
			r.LastResort = operators
		}
	}
	for _, p := range i.Catalog.PausedMatching(cmp.Or(pattern, "*")) {
		rows = append(rows, CheckRow{Check: p.Check, State: StatePaused, Node: events.StoreName, Recipients: []string{}, severity: len(events.CheckStates)})
	}
	slices.SortFunc(rows, func(a, b CheckRow) int { return cmp.Or(cmp.Compare(a.severity, b.severity), a.Check.Compare(b.Check)) })
	return rows
}

func fileOf(d *events.Definition) string {
	if d.Stored() {
		return ""
	}
	return confdir.FileOf(*d)
}

// Named returns the configuration with all checks, also those that are only listed.
func (i *Inventory) Named() events.Catalog {
	c := i.Catalog
	c.Checks = maps.Clone(c.Checks)
	for _, l := range i.listed {
		for _, test := range l.Tests {
			d := l.Definition(test)
			c.Checks[d.Check] = d
		}
	}
	return c
}

// Count returns the last line of the list: how many checks match, and their states as in `dmonitor status`.
func (i *Inventory) Count(rows []CheckRow, now time.Time) string {
	var tally events.Tally
	paused := 0
	for _, r := range rows {
		if r.State == StatePaused {
			paused++
		} else {
			tally.Add(r.State)
		}
	}
	checks := len(rows)
	for state, n := range i.others {
		tally.AddMany(state, n)
		checks += n
	}
	all := events.Count(checks, "check")
	if i.Board == nil || checks == 0 {
		return all
	}
	tally.NodesUp = len(i.Board.Present(now))
	tally.Nodes = tally.NodesUp
	if tally.NodesUp == 0 {
		return all + ": " + tally.String()
	}
	states, _, _ := strings.Cut(tally.String(), "; ")
	if paused > 0 {
		states += fmt.Sprintf(", %d paused", paused)
	}
	return all + ": " + states
}

// Matching lists the checks that match a pattern, and the hosts and titles of the open alerts that do.
func Matching(ctx context.Context, b *bus.Bus, pattern string) (checks []events.Check, alerts []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	request := events.StatesRequest{Pattern: pattern}
	if strings.ContainsAny(pattern, "*?[@") { // They may be many, and names are enough.
		request = events.StatesRequest{List: true}
	}
	var c events.Catalog
	if s, err := b.AskStates(ctx, request); err == nil {
		c = (&Inventory{Catalog: s.Catalog(), listed: s.Listed}).Named()
	} else if all, err := b.Contributions(ctx); err == nil {
		c = events.Merge(all)
	} else {
		return nil, nil, err
	}
	AddAlerts(ctx, b, &c)
	for _, check := range c.Matching(pattern) {
		if a, ok := c.Alerts[check]; ok {
			alerts = append(alerts, check.Host+": "+strings.Join(strings.Fields(a.Title), " "))
		} else {
			checks = append(checks, check)
		}
	}
	return checks, alerts, nil
}
