package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type importCmd struct {
	Nagios       importNagiosCmd       `cmd:"" help:"Import objects.cache of Nagios, Naemon or Icinga 1."`
	Icinga       importIcingaCmd       `cmd:"" help:"Import the output of \"icinga2 object list\"."`
	Gatus        importGatusCmd        `cmd:"" help:"Import config.yaml of Gatus, or its folder."`
	Kuma         importKumaCmd         `cmd:"" help:"Import kuma.db of Uptime Kuma, or a backup in JSON."`
	UptimeRobot  importUptimeRobotCmd  `cmd:"" name:"uptimerobot" help:"Import the list of monitors of UptimeRobot, as CSV."`
	Upptime      importUpptimeCmd      `cmd:"" help:"Import .upptimerc.yml of Upptime."`
	Healthchecks importHealthchecksCmd `cmd:"" help:"Import the list of checks of Healthchecks, as its API returns it."`
	Prometheus   importPrometheusCmd   `cmd:"" help:"Import the blackbox targets in prometheus.yml."`
}

// Help is shown under the command's flags.
func (importCmd) Help() string {
	return "Writes the files of a configuration folder, and lists what needs you. The configuration in force stays as it is.\n" +
		"See docs/guides/migrating.md."
}

// importFlags are the common arguments of all tools.
type importFlags struct {
	File string `arg:"" help:"File to import; - is standard input."`
	To   string `default:"dmonitor-import" placeholder:"DIR" help:"Folder to write to, new or empty (default: ./dmonitor-import)."`
	Node string `placeholder:"NODE" help:"Node that runs the checks of the old tool's own machine, such as its disks."`
	JSON bool   `name:"json" help:"Print as JSON."`
}

// defaultImport is the default of --to.
const defaultImport = "dmonitor-import"

// Sizes of the largest files that are read. 100,000 checks of Nagios take 100 MB; the files of other tools are much smaller.
const (
	maxImport      = 1 << 30
	maxSmallImport = 64 << 20
)

func (a *app) readInput(name string) ([]byte, error) { return a.readUpTo(name, maxImport) }

func (a *app) readUpTo(name string, limit int64) ([]byte, error) {
	in, tooLarge := a.stdin, fmt.Errorf("%s has more than %d MB", name, limit>>20)
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", proc.ErrUsage, err)
		}
		defer f.Close()
		if info, err := f.Stat(); err == nil && info.Size() > limit {
			return nil, tooLarge
		}
		in = f
	}
	data, err := io.ReadAll(io.LimitReader(in, limit+1))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if int64(len(data)) > limit {
		return nil, tooLarge
	}
	return data, nil
}

// name returns how notes call the input.
func (f importFlags) name() string {
	if f.File == "-" {
		return "standard input"
	}
	return filepath.Base(f.File)
}

// text converts a file that is read as a whole.
func (f importFlags) text(a *app, o imports.Options, limit int64, convert func(imports.Options, string, []byte) (imports.Result, error)) (imports.Result, error) {
	data, err := a.readUpTo(f.File, limit)
	if err != nil {
		return imports.Result{}, err
	}
	return convert(o, f.name(), data)
}

// run converts the input and writes the result.
func (f importFlags) run(a *app, convert func(imports.Options) (imports.Result, error)) error {
	e, err := a.env()
	if err != nil {
		return err
	}
	if f.Node != "" {
		if err := events.ValidateNode(f.Node); err != nil {
			return fmt.Errorf("%w: --node: %w", proc.ErrUsage, err)
		}
	}
	if f.To == defaultImport && unix.Access(".", unix.W_OK) != nil { // as in a container
		f.To = filepath.Join(os.TempDir(), defaultImport)
	}
	if err := usableFolder(f.To); err != nil {
		return err
	}
	r, err := convert(imports.Options{Node: f.Node, Zone: e.Defaults().Zone, Now: time.Now()})
	if err != nil {
		return err
	}
	if len(r.Files) == 0 {
		printImport(a.stderr, r, "")
		return fmt.Errorf("%s: nothing to convert", f.name())
	}
	if err := writeImport(f.To, r.Files); err != nil {
		return err
	}
	if err := checkImport(f.To, e.Defaults()); err != nil {
		return err
	}
	if f.JSON {
		return printJSON(a.stdout, r, nil)
	}
	printImport(a.stdout, r, f.To)
	return nil
}
