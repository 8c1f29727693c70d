package dashboard

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Ballot returns the votes of a try.
func (e *editData) Ballot() ballot {
	b := ballot{style: "large"}
	for _, r := range e.Tried.Results {
		b.Cells = append(b.Cells, cell{r.Node, r.Status})
	}
	for _, node := range e.Tried.Silent {
		b.Cells = append(b.Cells, cell{Node: node})
	}
	return b
}

// sideBySide is what the template check-conditions shows.
type sideBySide struct {
	Nodes   []board.NodeResult
	Steps   []board.WebStep
	OneNode bool
}

// Conditions returns what each node found for each condition; nil if the check has none, or a node had no result.
func (e *editData) Conditions() *sideBySide {
	parsed, _ := confdir.ParseCheckText(e.Tried.Check, []byte(e.File()), confdir.Defaults{Agree: 1})
	parsed.Run, _ = parsed.Unwrap()
	d := board.Detail{Definition: &parsed.Definition}
	for _, r := range e.Tried.Results {
		d.Nodes = append(d.Nodes, board.NodeResult{Node: r.Node, Detail: r.Detail, Status: r.Status, Time: time.Now(), Elapsed: r.Elapsed, Response: r.Response})
	}
	steps := d.WebSteps()
	if len(steps) == 0 || slices.ContainsFunc(e.Ballot().Cells, func(c cell) bool { return c.Class() == "off" }) {
		return nil
	}
	return &sideBySide{d.Nodes, steps, len(d.Nodes) == 1}
}

// Worst returns the output of the node that says most about what is wrong; empty if all is well.
func (e *editData) Worst() string {
	for _, class := range []string{"down", "warn"} {
		for _, r := range e.Tried.Results {
			if (cell{Status: r.Status}).Class() == class {
				return fold.Reason(r.Output)
			}
		}
	}
	for _, r := range e.Tried.Results {
		if r.FailedOutput != "" {
			return "It took a retry, after: " + fold.Reason(r.FailedOutput)
		}
	}
	return ""
}

// SelfSigned reports whether the try may have failed for a self-signed certificate.
func (e *editData) SelfSigned() bool {
	return e.Tried != nil && slices.ContainsFunc(e.Tried.Results, func(r events.Result) bool { return board.MayBeSelfSigned(&r) })
}

// Verdict sums a try up.
func (e *editData) Verdict() string {
	count := map[string]int{}
	cells := e.Ballot().Cells
	for _, c := range cells {
		count[c.Class()]++
	}
	text := "Tried from " + events.Count(len(cells), "node") + ": "
	switch {
	case count["off"] == len(cells):
		return text + "none could run it"
	case count["down"] == len(cells):
		return text + "down"
	case count["down"] > 0:
		return text + "down for " + events.Count(count["down"], "node")
	case count["off"] > 0:
		return text + fmt.Sprintf("up for %d, no result from %d", len(cells)-count["off"], count["off"])
	case count["warn"] > 0:
		return text + "up, with a warning"
	}
	return text + "up"
}
