package setup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A failedCheck is a check that isn't up with the new program.
type failedCheck struct {
	events.Check
	Output string `json:"output"`
}

// TryChecks runs the checks with the new program on each node that the plan upgrades. The plan gets a warning for each check that is up
// today, and would no longer be. Nothing is installed.
func (s *Setup) TryChecks(ctx context.Context, p *plan.Plan) {
	warned := map[events.Check]bool{}
	for _, step := range p.Steps {
		if step.Do != plan.Upgrade || step.On.Role != plan.Node {
			continue
		}
		var failed []failedCheck
		err := s.showing("Running the checks with the new program on "+step.On.Name, func() (err error) {
			failed, err = s.at(step.On).tryChecks(ctx, step.Program)
			return err
		})
		if err != nil {
			p.Warnings = append(p.Warnings, fmt.Sprintf("the checks were not tried with the new program on %s: %v", step.On.Name, err))
		}
		for _, c := range failed {
			if !warned[c.Check] {
				p.Warnings = append(p.Warnings, printable(fmt.Sprintf("%s is up today, but not with the new program on %s: %s", c.Check, step.On.Name, c.Output)))
			}
			warned[c.Check] = true
		}
	}
}

func (m *machine) tryChecks(ctx context.Context, p plan.Program) ([]failedCheck, error) {
	file, err := os.Open(p.File)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	kind := "program"
	if p.Package {
		kind = "package"
	}
	a, err := m.send(ctx, file, script("try"), kind, p.Sum)
	if err != nil {
		return nil, err
	}
	return newlyFailed(a)
}

// newlyFailed returns the checks that fail with the new program, without those that fail today, too.
func newlyFailed(a answer) ([]failedCheck, error) {
	var report struct {
		Run *struct {
			NotUp []failedCheck `json:"not_up"`
		} `json:"run"`
	}
	if json.Unmarshal([]byte(a["run"]), &report) != nil || report.Run == nil {
		return nil, errors.New("its validate --run gave no report")
	}
	var today struct{ Down, Suspected, Partial, Blind []events.Check }
	_ = json.Unmarshal([]byte(a["status"]), &today) // If the node doesn't answer, every check may be up.
	notUp := slices.Concat(today.Down, today.Suspected, today.Partial, today.Blind)
	return slices.DeleteFunc(report.Run.NotUp, func(c failedCheck) bool { return slices.Contains(notUp, c.Check) }), nil
}
