package confdir

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// CheckText is the file of a check that is in no folder.
type CheckText struct {
	events.Definition
	Lines  map[string]int    // the line of each key that the text has
	Values map[string]string // as it was written, for each key with one value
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
	values := map[string]string{}
	for _, f := range (&lines{}).fields(text, checkKeys) {
		if !f.list && len(f.vals) == 1 {
			values[f.key] = f.vals[0].text
		}
	}
	return CheckText{p.def, p.at, values}, p.problems
}

// AtHost returns the run of such a check with the address that its host has in _host.
func AtHost(run events.Run, h events.HostFile) events.Run {
	run, secrets := run.Unwrap()
	run.Args = slices.Clone(run.Args)
	atAddress([]events.Definition{{Run: run}}, h)
	return run.At(h.Address).WithSecrets(secrets)
}
