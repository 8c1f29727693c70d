package validate

import (
	"context"
	"os"
	"slices"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

// HarmlessRuns returns the runs of those checks that may be repeated. A check from the web page keeps the limits of editors.yaml.
func HarmlessRuns(checks []events.Definition, e *proc.Env) (runs []events.Run) {
	editors, _ := confdir.ReadEditors(os.DirFS(e.Config)) // After a mistake, Allow refuses.
	for _, d := range checks {
		inner, fromPage := d.Unrestricted()
		isIncluded := fromPage || machine.IsIncluded(e, d.Plugin)
		if run, err := editors.Allow(d.Run); err == nil && isIncluded && plugins.OnlyReads(inner.Plugin, d.Host, inner.Args) {
			runs = append(runs, run)
		}
	}
	return runs
}

// ChecksWith returns the checks that would be in force with the folder. Those of other sources count, too, if the cluster answers.
func ChecksWith(ask Ask, v Report, dir string, e *proc.Env) []events.Definition {
	var sources []events.Contribution
	_ = ask(func(ctx context.Context, b *bus.Bus) (err error) { // Without an answer, the folder has to do.
		sources, err = b.Contributions(ctx)
		return err
	})
	own := v.Source
	if v.Changes == nil {
		s, _ := confdir.Read(os.DirFS(dir), e.Defaults()) // The report has the problems.
		own = events.Contribution{Checks: s.Checks, Hosts: s.Hosts, Off: s.Off, Cluster: s.Cluster}
	}
	sources = slices.DeleteFunc(sources, func(c events.Contribution) bool { return c.Node == own.Node })
	return events.Merge(append(sources, own)).Sorted()
}
