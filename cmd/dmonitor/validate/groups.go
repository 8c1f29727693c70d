package validate

import (
	"context"
	"fmt"
	"path"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/scheduler"
)

// runHostPrograms runs the programs in a configuration folder that list the hosts of groups, and returns their output.
func runHostPrograms(ctx context.Context, dir string, e *proc.Env) confdir.Programs {
	programs := scheduler.NewHostPrograms(dir, e.Limits(child.DefaultLimits(child.MachineMemory(), 0)))
	programs.RunAll(ctx)
	return programs
}

// notesOnPrograms lists the programs that weren't run, so that the hosts of their groups aren't known.
func notesOnPrograms(s confdir.Snapshot) (notes []string) {
	for _, g := range s.Groups {
		file := path.Join(confdir.GroupsDir, g.Name, g.Source)
		if g.Runs && !g.Known {
			notes = append(notes, fmt.Sprintf("%s: without the list of this program, the hosts of the group %s don't count here", file, g.Name))
		}
	}
	return notes
}
