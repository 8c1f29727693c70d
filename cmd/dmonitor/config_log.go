package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
)

type configLogCmd struct {
	Source string `arg:"" optional:"" help:"Only this source (default: all)."`
	fromFlag
	JSON bool `name:"json" help:"Print as JSON."`
}

// loggedVersion is what --json prints about a version.
type loggedVersion struct {
	Source  string         `json:"source"`
	Version int            `json:"version"`
	Time    time.Time      `json:"time"`
	By      string         `json:"by,omitempty"`   // who has applied it
	Node    string         `json:"node,omitempty"` // or the node that had the files
	Files   int            `json:"files"`
	Changed int            `json:"changed"` // how many differ from the version before
	Changes []files.Change `json:"changes"` // the first of them

	summary string
}

// Run lists the versions, the newest last.
func (c configLogCmd) Run(a *app) error {
	return c.read(a, false, func(_ context.Context, s storedFiles) error {
		if c.Source != "" {
			e, err := s.find(c.Source)
			if err != nil {
				return err
			}
			s.Inventory = source.Inventory{e}
		}
		all := loggedVersions(s.Inventory)
		if c.JSON {
			return printJSON(a.stdout, all, nil)
		}
		if len(all) == 0 {
			fmt.Fprintln(a.stdout, "no files are stored")
			return nil
		}
		var rows [][]string
		for _, v := range all {
			rows = append(rows, []string{moment(v.Time), v.Source, strconv.Itoa(v.Version), source.Who(store.Version{By: v.By, Node: v.Node}), v.summary})
			for i := 0; i < len(v.Changes) && v.Changed > 1; i++ {
				rows = append(rows, []string{"", "", "", "", "  " + v.Changes[i].String()})
			}
			if more := v.Changed - len(v.Changes); more > 0 {
				rows = append(rows, []string{"", "", "", "", fmt.Sprintf("  and %d more", more)})
			}
		}
		table(a.stdout, []string{"TIME", "SOURCE", "VERSION", "BY", "CHANGE"}, rows)
		return nil
	})
}

func loggedVersions(sources source.Inventory) []loggedVersion {
	all := []loggedVersion{}
	for _, e := range sources {
		for _, v := range e.History.Versions {
			one := loggedVersion{e.Name, v.Number, v.Time, v.By, v.Node, v.Files, 0, v.Changes, source.Summary(v)}
			for _, n := range v.Counts {
				one.Changed += n
			}
			all = append(all, one)
		}
	}
	slices.SortStableFunc(all, func(a, b loggedVersion) int { return a.Time.Compare(b.Time) })
	return all
}

type configDiffCmd struct {
	Source  string `arg:"" help:"A name from \"dmonitor config list\"."`
	Version int    `placeholder:"N" help:"Show all changes since this version (default: only the last change)."`
	fromFlag
}

// Help is shown under the command's flags.
func (configDiffCmd) Help() string {
	return "It needs the cluster key. Of a file that may have a secret, it shows only the name."
}

// Run compares a version with the newest one.
func (c configDiffCmd) Run(a *app) error {
	return c.read(a, true, func(ctx context.Context, s storedFiles) error {
		e, err := s.find(c.Source)
		if err != nil {
			return err
		}
		newest, after, err := s.files(ctx, e, 0)
		if err != nil {
			return err
		}
		number, from := c.Version, "nothing"
		if number == 0 || number == newest.Number {
			_, kept := e.History.Version(newest.Number - 1)
			number = 0
			if kept {
				number = newest.Number - 1
			}
		}
		var before []files.File
		if number != 0 {
			var v store.Version
			if v, before, err = s.files(ctx, e, number); err != nil {
				return err
			}
			from = versionText(v)
		}
		fmt.Fprintf(a.stdout, "%s, from %s to %s\n", e.Name, from, versionText(newest))
		changes := files.Compare(before, after)
		for _, change := range changes {
			fmt.Fprint(a.stdout, "\n"+change.Diff())
		}
		if len(changes) == 0 {
			fmt.Fprintln(a.stdout, "no file differs")
		}
		return nil
	})
}

func versionText(v store.Version) string {
	return fmt.Sprintf("version %d (%s, %s)", v.Number, moment(v.Time), source.Who(v))
}
