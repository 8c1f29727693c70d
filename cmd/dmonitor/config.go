package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/internal/view/backup"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type configCmd struct {
	List    configListCmd    `cmd:"" default:"withargs" help:"List the sources of the configuration, with their last changes."`
	Log     configLogCmd     `cmd:"" help:"List the versions of the files, and what each one changed."`
	Diff    configDiffCmd    `cmd:"" help:"Show how the files of a source have changed."`
	Restore configRestoreCmd `cmd:"" help:"Write the files of a source back into a folder."`
	Drop    configDropCmd    `cmd:"" help:"Take a source out of force."`
	Ping    configPingCmd    `cmd:"" hidden:"" name:"create-ping" help:"Create secrets.d/ping if the cluster has never had it."`
}

// configTimeout is how long a command may read stored files. A source may have a hundred thousand.
const configTimeout = 5 * time.Minute

// fromFlag is for commands that read the stored files.
type fromFlag struct {
	From string `placeholder:"FILE" help:"Read a file that \"dmonitor backup\" wrote, not the cluster. No node has to run."`
}

// storedFiles is the sources in a cluster or in a backup.
type storedFiles struct {
	source.Inventory
	versions store.Versions
	ring     *key.Ring // nil: there is none, or the command needs none
	dir      string    // this node's configuration folder
}

// read calls use with the sources. The content of files needs the cluster key.
func (f fromFlag) read(a *app, content bool, use func(context.Context, storedFiles) error) error {
	ctx, cancel := context.WithTimeout(a.ctx, configTimeout)
	defer cancel()
	var s storedFiles
	e, err := a.env()
	s.dir = e.Config
	kind := events.CredentialOperator
	if err == nil && content {
		kind = events.CredentialNode
		s.ring, err = keyForSources(&e)
	}
	if err != nil {
		return err
	}
	if f.From != "" {
		return readBackup(ctx, f.From, e.Logger(a.stderr).Level(zerolog.WarnLevel), func(b *bus.Bus) error {
			if s.Inventory, err = backup.Inventory(ctx, b); err != nil {
				return err
			}
			s.versions = store.NewVersions(b)
			return use(ctx, s)
		})
	}
	b, _, err := a.connectAs(kind)
	if err != nil {
		return err
	}
	defer closeBus(b)
	if s.Inventory, err = source.ReadInventory(ctx, b); err != nil {
		return hintError{fmt.Errorf("%w: %w", errBusGone, err), "start more than half of the nodes in nodes.txt, or read a backup: --from FILE"}
	}
	s.versions = store.NewVersions(b)
	return use(ctx, s)
}

// keyForSources returns the cluster key, nil on a node without one. An operator's credentials aren't enough.
func keyForSources(e *proc.Env) (*key.Ring, error) {
	if e.BusCreds != "" {
		return nil, hintError{errors.New("this command needs the cluster key"), "run it as root on a node, without DMONITOR_BUS_CREDS"}
	}
	return e.LoadKey()
}

func readBackup(ctx context.Context, name string, log zerolog.Logger, use func(*bus.Bus) error) error {
	f, err := os.Open(name)
	if err != nil {
		return fmt.Errorf("read the backup: %w", err)
	}
	defer f.Close()
	_, err = bus.ReadBackup(ctx, f, log, use)
	if errors.Is(err, bus.ErrDamaged) || errors.Is(err, bus.ErrNoBackup) {
		return restoreError(fmt.Errorf("read %s: %w", name, err))
	}
	return err
}

// find returns a source that has stored files.
func (s storedFiles) find(name string) (source.Entry, error) {
	e, err := s.Find(name)
	if why := e.WhyNoFiles(); err == nil && why != "" {
		err = hintError{
			fmt.Errorf("%s has no stored files: %s", name, why),
			"it stays in force; dmonitor checks HOST/TEST and dmonitor whom HOST/TEST show its settings",
		}
	}
	return e, err
}

// files returns a version of a source and its files; the number 0 stands for the newest.
func (s storedFiles) files(ctx context.Context, e source.Entry, number int) (store.Version, []files.File, error) {
	v, ok := e.History.Version(cmp.Or(number, e.History.Newest().Number))
	if !ok {
		return v, nil, hintError{
			fmt.Errorf("%s has no version %d; it has %d to %d", e.Name, number, e.History.Versions[0].Number, e.History.Newest().Number),
			"dmonitor config log " + e.Name + " lists them",
		}
	}
	all, err := s.versions.Files(ctx, e.History, v.Number, s.ring)
	if errors.Is(err, store.ErrLost) {
		err = hintError{err, "cluster.key may have several lines: add the key that was in use then, or name its file in DMONITOR_KEY_FILE"}
	}
	return v, all, err
}

type configListCmd struct {
	fromFlag
	All  bool `help:"Also list the dropped sources, whose files can be restored."`
	JSON bool `name:"json" help:"Print as JSON."`
}

func (c configListCmd) Run(a *app) error {
	return c.read(a, false, func(_ context.Context, s storedFiles) error {
		shown := slices.DeleteFunc(s.Rows(), func(r source.Row) bool { return r.Dropped() && !c.All })
		if c.JSON {
			return printJSON(a.stdout, shown, nil)
		}
		var rows [][]string
		for _, r := range shown {
			count, version := "-", "-"
			if r.Version > 0 {
				count, version = strconv.Itoa(r.Files), strconv.Itoa(r.Version)
			}
			rows = append(rows, []string{r.Name, r.What(), count, version, moment(r.Changed), r.Who(), r.Change})
		}
		if len(rows) == 0 {
			fmt.Fprintln(a.stdout, "no source is in force: no node has files, and nobody has applied a folder")
		} else {
			table(a.stdout, []string{"SOURCE", "KIND", "FILES", "VERSION", "CHANGED", "BY", "LAST CHANGE"}, rows)
		}
		for _, r := range shown {
			if r.NoFiles != "" {
				fmt.Fprintf(a.stdout, "\n%s has no stored files: %s\n", r.Name, r.NoFiles)
			}
			if r.Kind == events.SourceOld && r.NoFiles == "" {
				fmt.Fprintf(a.stdout, "\nNobody can edit %s. To get its files back: %s\n", r.Name, source.RestoreCommand(r.Name, s.dir))
			}
		}
		if dropped := len(s.Inventory) - len(shown); dropped > 0 {
			fmt.Fprintf(a.stdout, "\nThe files of %s can be restored: dmonitor config list --all\n", events.Count(dropped, "dropped source"))
		}
		return nil
	})
}
