package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/sqlite"
	"github.com/dmonitor/dmonitor/internal/proc"
)

type importNagiosCmd struct {
	importFlags
	Resource       string `placeholder:"FILE" help:"resource.cfg, with the values of USER2 and the like."`
	IntervalLength uint16 `default:"60" placeholder:"SECONDS" help:"interval_length in nagios.cfg: the unit of its intervals (default: 60)."`
}

// Run imports from Nagios.
func (c importNagiosCmd) Run(a *app) error {
	if c.IntervalLength == 0 {
		return fmt.Errorf("%w: --interval-length: want a number of seconds, 1 or more", proc.ErrUsage)
	}
	return c.run(a, func(o imports.Options) (imports.Result, error) {
		o.IntervalLength = time.Duration(c.IntervalLength) * time.Second
		if c.Resource != "" {
			text, err := a.readInput(c.Resource)
			if err != nil {
				return imports.Result{}, err
			}
			o.Macros = imports.NagiosMacros(text)
		}
		return c.text(a, o, maxImport, imports.Nagios)
	})
}

type importIcingaCmd struct{ importFlags }

// Run imports from Icinga 2.
func (c importIcingaCmd) Run(a *app) error {
	return c.run(a, func(o imports.Options) (imports.Result, error) { return c.text(a, o, maxImport, imports.Icinga) })
}

type importUptimeRobotCmd struct{ importFlags }

// Run imports from UptimeRobot.
func (c importUptimeRobotCmd) Run(a *app) error {
	return c.run(a, func(o imports.Options) (imports.Result, error) {
		return c.text(a, o, maxSmallImport, imports.UptimeRobot)
	})
}

type importHealthchecksCmd struct{ importFlags }

// Run imports from Healthchecks.
func (c importHealthchecksCmd) Run(a *app) error {
	return c.run(a, func(o imports.Options) (imports.Result, error) {
		return c.text(a, o, maxSmallImport, imports.Healthchecks)
	})
}

type importKumaCmd struct{ importFlags }

// Run imports from Uptime Kuma. A database can have gigabytes of heartbeats, so only the pages that are needed are read.
func (c importKumaCmd) Run(a *app) error {
	return c.run(a, func(o imports.Options) (imports.Result, error) {
		db, size, log, err := openDatabase(c.File)
		if err != nil {
			return imports.Result{}, err
		}
		if db == nil {
			return c.text(a, o, maxSmallImport, imports.KumaBackup)
		}
		defer db.Close()
		if log == nil {
			return imports.KumaDatabase(o, c.name(), db, size, nil)
		}
		defer log.Close()
		return imports.KumaDatabase(o, c.name(), db, size, log)
	})
}

// openDatabase opens an SQLite database and the write-ahead log beside it, if there is one. It returns nil for other files.
func openDatabase(name string) (db *os.File, size int64, log *os.File, err error) {
	if name == "-" {
		return nil, 0, nil, nil
	}
	if db, err = os.Open(name); err != nil {
		return nil, 0, nil, fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	start := make([]byte, 16)
	if _, err := io.ReadFull(db, start); err != nil || !sqlite.Is(start) {
		return nil, 0, nil, db.Close()
	}
	info, err := db.Stat()
	if err == nil {
		log, err = os.Open(name + "-wal")
	}
	if errors.Is(err, fs.ErrNotExist) {
		log, err = nil, nil
	}
	if err != nil {
		return nil, 0, nil, errors.Join(err, db.Close())
	}
	return db, info.Size(), log, nil
}
