package setup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A failedCheck is a check that isn't up with the new program.
type failedCheck struct {
	events.Check
	Output string `json:"output"`
}

// surprises is what the new program finds on one node.
type surprises struct {
	failed   []failedCheck    // They are up today.
	mistakes confdir.Problems // in the node's files
	leftOut  int              // checks that it hasn't run
}

// TryChecks runs the checks with the new program on each node that the plan upgrades. The plan gets a warning for each check that is up
// today, and would no longer be, and for each node with mistakes in its files. Nothing is installed.
func (s *Setup) TryChecks(ctx context.Context, p *plan.Plan) {
	warned := map[events.Check]bool{}
	for _, step := range p.Steps {
		if step.Do != plan.Upgrade || step.On.Role != plan.Node {
			continue
		}
		var found surprises
		err := s.showing("Running the checks with the new program on "+step.On.Name, func() (err error) {
			found, err = s.at(step.On).tryChecks(ctx, step.Program)
			return err
		})
		if err != nil {
			p.Warnings = append(p.Warnings, fmt.Sprintf("the checks were not tried with the new program on %s: %v", step.On.Name, err))
		}
		for _, c := range found.failed {
			if !warned[c.Check] {
				p.Warnings = append(p.Warnings, printable(fmt.Sprintf("%s is up today, but not with the new program on %s: %s", c.Check, step.On.Name, c.Output)))
			}
			warned[c.Check] = true
		}
		if len(found.mistakes) > 0 {
			all := events.Count(len(found.mistakes), "mistake")
			p.Warnings = append(p.Warnings, printable(fmt.Sprintf("the new program finds %s on %s, such as %s", all, step.On.Name, found.mistakes[0])))
		}
		if found.leftOut > 0 {
			p.Notes = append(p.Notes, fmt.Sprintf("%s: setup has left out %s, such as those that log in or have their own plugins; the changelog says what changes for them",
				step.On.Name, events.Count(found.leftOut, "check")))
		}
	}
}

func (m *machine) tryChecks(ctx context.Context, p plan.Program) (surprises, error) {
	file, err := os.Open(p.File)
	if err != nil {
		return surprises{}, err
	}
	defer file.Close()
	kind := "program"
	if p.Package {
		kind = "package"
	}
	a, err := m.send(ctx, file, script("try"), kind, p.Sum)
	if err != nil {
		return surprises{}, err
	}
	return surprisesIn(a)
}

// surprisesIn reads the reports of the new program and of the running node.
func surprisesIn(a answer) (surprises, error) {
	var report struct {
		Problems confdir.Problems `json:"problems"`
		Run      *struct {
			NotUp   []failedCheck `json:"not_up"`
			LeftOut int           `json:"left_out"`
		} `json:"run"`
	}
	if json.Unmarshal([]byte(a["run"]), &report) != nil || report.Run == nil {
		return surprises{}, errors.New("its validate --run gave no report")
	}
	var today struct{ Down, Suspected, Partial, Blind []events.Check }
	_ = json.Unmarshal([]byte(a["status"]), &today) // If the node doesn't answer, every check may be up.
	notUp := slices.Concat(today.Down, today.Suspected, today.Partial, today.Blind)
	failed := slices.DeleteFunc(report.Run.NotUp, func(c failedCheck) bool { return slices.Contains(notUp, c.Check) })
	return surprises{failed, report.Problems, report.Run.LeftOut}, nil
}
