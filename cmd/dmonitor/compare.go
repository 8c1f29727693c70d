package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/history"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/sqlite"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type compareCmd struct {
	Tool   string   `arg:"" enum:"nagios,icinga,gatus,kuma,uptimerobot" help:"The other tool: nagios, icinga, gatus, kuma or uptimerobot."`
	Files  []string `arg:"" name:"file" help:"Its log or database; for logs also the archives, the oldest first."`
	Since  string   `default:"7d" help:"Start: \"2026-12-17 03:00\", 03:00, or 2h for two hours ago (default: ${default})."`
	Config string   `placeholder:"DIR" help:"Folder with the imported files, which have the old names (default: DMONITOR_CONFIG, or /etc/dmonitor)."`
	JSON   bool     `name:"json" help:"Print as JSON."`
}

// Help explains what is compared.
func (compareCmd) Help() string {
	return `For the time in which dmonitor runs beside another tool. It lists the outages that only one of them reported, and which nodes saw
the host up. It also counts the outages of which dmonitor would have notified people, by the rules for silences, maintenance, parents and
flapping. Checks are found by the names in the files that "dmonitor import" wrote.`
}

// Run compares.
func (c compareCmd) Run(a *app) error {
	now := time.Now()
	since, err := view.ParseMoment(c.Since, now)
	if err != nil {
		return fmt.Errorf("%w: --since: %w", proc.ErrUsage, err)
	}
	e, err := a.env()
	if err != nil {
		return err
	}
	if c.Config != "" {
		e.Config = c.Config
	}
	names, err := imports.OldNames(os.DirFS(e.Config), c.Tool)
	if err != nil {
		return fmt.Errorf("read the old names in %s: %w", e.Config, err)
	}
	if len(names) == 0 {
		return hintError{
			fmt.Errorf("%w: no file in %s has the name of a check in %s", proc.ErrUsage, e.Config, toolNames[c.Tool]),
			"dmonitor import writes these names into the files; name their folder with --config DIR",
		}
	}
	alarms, err := c.alarms(since)
	if err != nil {
		return err
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, replayTimeout)
	defer cancel()
	ours, failed, err := readOurs(ctx, b, since, e.Flapping)
	if err == nil {
		r := history.Compare(alarms, names, ours)
		if err = *failed; err == nil {
			return c.print(a, r, since)
		}
	}
	return fmt.Errorf("%w: read what dmonitor reported: %w", errBusGone, err)
}

// alarms reads what the other tool reported.
func (c compareCmd) alarms(since time.Time) (all []history.Alarm, err error) {
	for _, name := range c.Files {
		some, err := c.read(name, since)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("%w: %w", proc.ErrUsage, err)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		all = append(all, some...)
	}
	slices.SortStableFunc(all, func(a, b history.Alarm) int { return a.From.Compare(b.From) })
	return all, nil
}

func (c compareCmd) read(name string, since time.Time) ([]history.Alarm, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	switch c.Tool {
	case "nagios":
		return history.Nagios(f, since)
	case "icinga":
		return history.Icinga(f, since)
	case "uptimerobot":
		return history.UptimeRobot(f, since, time.Local)
	}
	file, size, log, err := openDatabase(name)
	if err != nil {
		return nil, err
	}
	if file == nil {
		return nil, errors.New("not an SQLite database")
	}
	defer file.Close()
	db, err := openTables(file, size, log)
	if err != nil {
		return nil, err
	}
	if c.Tool == "gatus" {
		return history.Gatus(db, since)
	}
	return history.Kuma(db, since)
}

// openTables opens a database with its write-ahead log, which may be missing.
func openTables(file *os.File, size int64, log *os.File) (*sqlite.DB, error) {
	if log == nil {
		return sqlite.Open(file, size, nil)
	}
	return sqlite.Open(file, size, log)
}

// readOurs reads what dmonitor reported. The periods are read only when they are needed; failed has the first error about them.
func readOurs(ctx context.Context, b *bus.Bus, since time.Time, flaps int) (ours history.Ours, failed *error, err error) {
	var log []bus.Committed
	err = b.Outages(ctx, since.Add(-history.Before), func(o bus.Committed) error {
		if o.Alert == nil {
			log = append(log, o)
		}
		return nil
	})
	if err != nil {
		return ours, nil, err
	}
	withheld, err := readWithheld(ctx, b, log, flaps, time.Now())
	if err != nil {
		return ours, nil, err
	}
	log = slices.DeleteFunc(log, func(o bus.Committed) bool { return o.Stored.Before(since) })
	for _, s := range view.OutagesIn(log) {
		o := history.Outage{Check: s.Check, From: s.Opened, To: s.Ended, Withheld: withheld[s.ID]}
		for _, v := range s.Votes {
			if v.Vote == events.Down {
				o.Down = append(o.Down, v.Node)
			}
		}
		ours.Outages = append(ours.Outages, o)
	}
	err = b.Rounds(ctx, since, func(r events.Round) error {
		if r.Verdict == events.Dismissed && !r.Closing {
			r.Tape = "" // It is long, and only needed for replays.
			ours.Rounds = append(ours.Rounds, r)
		}
		return nil
	})
	failed = new(error)
	known := map[events.Check][]events.Summary{}
	ours.Periods = func(c events.Check) []events.Summary {
		if all, ok := known[c]; ok {
			return all
		}
		for _, p := range []events.Period{events.Hour, events.Day} {
			all, err := view.Summaries(ctx, b, c, p, since.Truncate(p.Length()))
			if err != nil && *failed == nil {
				*failed = err
			}
			known[c] = append(known[c], all...)
		}
		return known[c]
	}
	return ours, failed, err
}

// readWithheld returns the outages of which people are not notified, and why. The log has all events from history.Before before the comparison on.
func readWithheld(ctx context.Context, b *bus.Bus, log []bus.Committed, flaps int, now time.Time) (map[string]events.Cause, error) {
	if len(log) == 0 {
		return nil, nil
	}
	catalog, err := b.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	silences, err := b.Silences(ctx)
	if err != nil {
		return nil, err
	}
	var remarks []events.Remark
	if err := b.Remarks(ctx, log[0].Time, func(r events.Remark) error {
		remarks = append(remarks, r)
		return nil
	}); err != nil {
		return nil, err
	}
	all := make([]events.Outage, len(log))
	for i := range log {
		all[i] = log[i].Outage
	}
	return history.Withheld(all, catalog, silences, remarks, flaps, now), nil
}
