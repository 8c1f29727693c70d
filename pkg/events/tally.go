package events

import (
	"fmt"
	"strings"
	"time"
)

// CheckState is the state of a check. A check has exactly one.
type CheckState string

// The states, the worst first.
const (
	StateDown      CheckState = "down"      // an outage is open
	StateBlind     CheckState = "blind"     // too few nodes can run it
	StateSuspected CheckState = "suspected" // a node reports DOWN, and too few agree
	StatePending   CheckState = "pending"   // no node has run it yet, or its job has never reported
	StateWarning   CheckState = "warning"   // up, and a node reports a warning
	StateOK        CheckState = "ok"
)

// CheckStates lists every state, the worst first.
var CheckStates = []CheckState{StateDown, StateBlind, StateSuspected, StatePending, StateWarning, StateOK}

// Word returns the state as people read it.
func (s CheckState) Word() string {
	if s == StateDown || s == StateOK {
		return strings.ToUpper(string(s))
	}
	return string(s)
}

// Stale reports whether a result of this age says nothing about the check any more: its next three runs are overdue.
func (d *Definition) Stale(age time.Duration) bool {
	return age > 3*d.Interval.Duration()+d.Timeout.Duration()+lateResult
}

// lateResult is how late a result may arrive on a busy machine.
const lateResult = 5 * time.Second

// Tally counts the checks by state, and the nodes.
type Tally struct {
	Checks  map[CheckState]int
	NodesUp int
	Nodes   int // that should be up
}

// Add counts a check.
func (t *Tally) Add(s CheckState) { t.AddMany(s, 1) }

// AddMany counts n checks.
func (t *Tally) AddMany(s CheckState, n int) {
	if t.Checks == nil {
		t.Checks = map[CheckState]int{}
	}
	t.Checks[s] += n
}

// String writes the counts in one line: "1 DOWN, 26 OK, 2 warnings; 3 of 3 nodes up". States without a check are left out, but OK is
// always there if anything is checked.
func (t *Tally) String() string {
	var parts []string
	add := func(s CheckState, one, many string) {
		switch n := t.Checks[s]; {
		case n == 1:
			parts = append(parts, "1 "+one)
		case n > 1, s == StateOK && len(t.Checks) > 0:
			parts = append(parts, fmt.Sprintf("%d %s", n, many))
		}
	}
	add(StateDown, "DOWN", "DOWN")
	add(StateSuspected, "suspected", "suspected")
	add(StateOK, "OK", "OK")
	add(StateWarning, "warning", "warnings")
	add(StateBlind, "blind", "blind")
	add(StatePending, "pending", "pending")
	checks := strings.Join(parts, ", ")
	nodes := fmt.Sprintf("%d of %d nodes up", t.NodesUp, t.Nodes)
	if t.Nodes == 1 {
		nodes = fmt.Sprintf("%d of 1 node up", t.NodesUp)
	}
	switch {
	case checks == "":
		return "no checks configured; " + nodes
	case t.NodesUp == 0:
		return nodes + "; last known: " + checks
	default:
		return checks + "; " + nodes
	}
}
