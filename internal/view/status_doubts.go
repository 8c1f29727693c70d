package view

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Warning is a check that is up with a warning.
type Warning struct {
	events.Check
	Node   string   `json:"node"`   // the first one that reports it
	Output string   `json:"output"` // from that node's plugin
	Nodes  []string `json:"nodes"`  // all that report a warning

	Since time.Time `json:"since,omitzero"` // if two nodes report it
	Flaky bool      `json:"-"`              // it fails again and again, which no single node reports
	board.Report
}

// Cause returns a key that warnings with one cause share.
func (w Warning) Cause() string {
	if w.Flaky {
		return events.FindingName(events.FindingFlaky, w.Check)
	}
	if own := alike.OwnWarning(w.Output); own != "" && w.Alert == nil {
		return w.Node + " " + own
	}
	return w.Check.String()
}

// SuspectedCheck is a check that some nodes report DOWN, too few for an outage.
type SuspectedCheck struct {
	events.Check
	Since  time.Time         `json:"since,omitzero"` // if that is known
	Output string            `json:"output"`         // of a node that reports DOWN
	Votes  []events.NodeVote `json:"votes"`          // the latest result of each node
}

// PartialOutage is a check that too few sites report DOWN for an outage, for a long time.
type PartialOutage struct {
	events.Check
	Since  time.Time         `json:"since"`
	Output string            `json:"output"` // of a node that reports DOWN
	Votes  []events.NodeVote `json:"votes"`  // what each node reported when it was found
}

// listDoubts lists the checks that are up, but not OK.
func (s *Status) listDoubts(o *board.Overview, b *board.Board, results []bus.Arrived, now time.Time) {
	s.Partial, s.Suspected, s.Warnings = []PartialOutage{}, []SuspectedCheck{}, []Warning{}
	for _, f := range o.Partial {
		s.Partial = append(s.Partial, PartialOutage{f.Check, f.Since, f.Output, f.Votes})
	}
	for _, c := range o.Suspected {
		one := SuspectedCheck{Check: c.Check, Since: c.Since, Votes: c.Votes}
		if all := c.Outputs(); len(all) > 0 {
			one.Output = all[0].Output
		}
		s.Suspected = append(s.Suspected, one)
	}
	type report struct {
		events.Check
		node string
	}
	whole := map[report]string{} // The board shortens outputs.
	for i := range results {
		if r := &results[i]; r.Status == events.Warning {
			whole[report{r.Check, r.Node}] = r.Output
		}
	}
	for _, w := range o.Warnings {
		one := Warning{Check: w.Check, Since: w.Since, Flaky: w.Flaky, Report: w.Report}
		if w.Flaky {
			one.Output = w.Outputs[0].Output
			one.Nodes = []string{}
			s.Warnings = append(s.Warnings, one)
			continue
		}
		if w.Alert != nil {
			one.Output, one.Nodes = w.Called(w.Test), []string{}
			s.Warnings = append(s.Warnings, one)
			continue
		}
		for _, v := range b.Latest(w.Check, now) {
			if v.Status == events.Warning {
				one.Nodes = append(one.Nodes, v.Node)
			}
		}
		if len(one.Nodes) > 0 {
			one.Node, one.Output = one.Nodes[0], whole[report{w.Check, one.Nodes[0]}]
			s.Warnings = append(s.Warnings, one)
		}
	}
}
