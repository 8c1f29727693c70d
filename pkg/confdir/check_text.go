package confdir

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// CheckText is the file of a check that is in no folder.
type CheckText struct {
	events.Definition
	Lines map[string]int // the line of each key that the text has
}

// ParseCheckText reads the file of a check as Read would in the folder of its host. The definition has no time of editing.
func ParseCheckText(c events.Check, text []byte, d Defaults) (CheckText, Problems) {
	if p := hostNameProblem(c.Host); p != nil {
		return CheckText{}, Problems{*p}
	}
	if p := testNameProblem(checkFile(c), c.Test); p != nil {
		return CheckText{}, Problems{*p}
	}
	p := newCheckParser(checkFile(c), text, c, d, time.Time{})
	sortProblems(p.problems)
	return CheckText{p.def, p.at}, p.problems
}

// AtHost returns the run of such a check with the address that its host has in _host.
func AtHost(run events.Run, h events.HostFile) events.Run {
	run, secrets := run.Unwrap()
	run.Args = slices.Clone(run.Args)
	atAddress([]events.Definition{{Run: run}}, h)
	return run.At(h.Address).WithSecrets(secrets)
}
