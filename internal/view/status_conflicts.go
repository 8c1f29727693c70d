package view

import (
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
)

// findFileConflicts lists the files about which two sources differ. Secrets are left out if the scheduler has reported them: it knows
// which are urgent.
func (s *Status) findFileConflicts() (found []Finding) {
	all := slices.DeleteFunc(slices.Clone(s.FileConflicts), func(c change.Conflict) bool {
		return slices.ContainsFunc(s.Problems, func(p NodeProblem) bool { return problem.IsSecretConflict(p.Problem, c.File) })
	})
	for _, c := range all[:min(len(all), mostAlike)] {
		found = append(found, Finding{What: "CONFLICT", Text: c.File + ": " + c.Text(), Remedy: c.Remedy(), Later: true})
	}
	if more := len(all) - mostAlike; more > 0 {
		found = append(found, Finding{What: "CONFLICT", Text: fmt.Sprintf("and %d more", more), Remedy: "to list them all: dmonitor status --json", Later: true})
	}
	return found
}
