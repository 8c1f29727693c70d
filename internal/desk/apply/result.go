package apply

import (
	"strconv"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Outcome is how an apply has ended.
type Outcome string

// The outcomes. Only the first one changes anything.
const (
	Applied     Outcome = "applied"     // or would be, in a dry run
	Unchanged   Outcome = "unchanged"   // the folder is in force already
	Invalid     Outcome = "invalid"     // see Result.Problems
	Taken       Outcome = "taken"       // no applied source may have this name
	Unconfirmed Outcome = "unconfirmed" // it needs Request.Yes; see Result.Damage
)

// Result is the answer of the command and of the API. No list is nil.
type Result struct {
	Source   string           `json:"source"`
	Outcome  Outcome          `json:"outcome"`
	Error    string           `json:"error,omitempty"` // why it is refused
	DryRun   bool             `json:"dry_run"`
	Version  int              `json:"version,omitempty"` // of the files in force afterwards; a dry run has none
	Problems confdir.Problems `json:"problems"`
	Ignored  []string         `json:"ignored"` // what dmonitor doesn't read

	// What follows is empty if the outcome is Invalid or Taken.
	Checks    int               `json:"checks"` // in the folder
	Files     FileCounts        `json:"files"`
	Changes   *change.Changes   `json:"changes,omitempty"` // of the configuration of all sources together
	Conflicts []change.Conflict `json:"conflicts"`         // between this source and others, afterwards
	Notes     []string          `json:"notes"`             // valid, but perhaps a mistake
	Defaults  *Defaults         `json:"defaults,omitempty"`

	Damage      []guard.Damage     `json:"damage"`        // why it needs Request.Yes, also if it has that
	OnlyOnNodes []source.NodeFiles `json:"only_on_nodes"` // afterwards

	Backtest *backtest.Report `json:"trial,omitempty"` // only with Request.Since
}

// FileCounts compares a folder with the files of the source in force.
type FileCounts struct {
	Total   int `json:"total"`
	Added   int `json:"added"`
	Changed int `json:"changed"`
	Removed int `json:"removed"`
}

// String returns a text such as "12 files: 1 added, 2 removed".
func (c FileCounts) String() string {
	text, joint := events.Count(c.Total, "file"), ": "
	for i, n := range []int{c.Added, c.Changed, c.Removed} {
		if n > 0 {
			text, joint = text+joint+strconv.Itoa(n)+[]string{" added", " changed", " removed"}[i], ", "
		}
	}
	return text
}

// Refused returns the result for a folder with problems, or else one without an outcome.
func Refused(r Request, problems confdir.Problems) Result {
	result := Result{
		Source: r.Name, DryRun: r.DryRun, Problems: append(confdir.Problems{}, problems[:min(len(problems), mostProblems)]...),
		Ignored: append([]string{}, r.Folder.Ignored...), Conflicts: []change.Conflict{}, Notes: []string{},
		Damage: []guard.Damage{}, OnlyOnNodes: []source.NodeFiles{},
	}
	if len(problems) > 0 {
		result.Outcome, result.Error = Invalid, "the folder has "+events.Count(len(problems), "problem")
	}
	return result
}

// Limits of the lists in a Result.
const (
	mostProblems = 200
	mostNotes    = 100
)
