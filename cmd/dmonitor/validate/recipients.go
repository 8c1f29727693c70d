package validate

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// NoRecipients returns the note on this node's folder if it has no recipients. Those of the other nodes count as well: if dmonitor runs
// here, the note names them.
func NoRecipients(e proc.Env, ask Ask) string { return noteOnOwnFolder(e, ask, events.Catalog{}) }

// noteOnOwnFolder is NoRecipients for a folder that has been read. Its checks may name recipients themselves.
func noteOnOwnFolder(e proc.Env, ask Ask, folder events.Catalog) string {
	if e.BusURL != "" {
		return nobodyNotified(e.Config, folder)
	}
	all, _, err := contributions(ask)
	if err != nil {
		all, _ = bus.RememberedIn(e.Data) // If the node has never run, only this folder counts.
	}
	var others []string
	for _, c := range all {
		if n := len(c.AllRecipients()); n > 0 && c.Node != e.Node {
			others = append(others, fmt.Sprintf("%s has %d", c.Name(), n))
		}
	}
	if len(others) == 0 {
		return nobodyNotified(e.Config, folder)
	}
	return "no recipients on this node; " + strings.Join(others, ", ")
}

// nobodyNotified says how a folder gets its first recipient.
func nobodyNotified(config string, folder events.Catalog) string {
	dir, first := filepath.Join(config, confdir.AlertDir), ""
	if _, err := os.Stat(dir); err != nil {
		first = "mkdir " + dir + " && "
	}
	return fmt.Sprintf("%s: alert.d is empty (%stouch %s)", source.NoOperators(folder), first, filepath.Join(dir, "you@example.com"))
}
