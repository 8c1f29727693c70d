package alike

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Report is a problem, and the node that has it.
type Report struct {
	Node    string
	Problem events.Problem
}

// Cause is what people read of all reports with one cause. It is urgent if one report is, and lasts since the first one. Its text
// and remedy may say "this node", so whoever shows them puts Nodes before them.
type Cause struct {
	events.Problem
	Nodes   []string // that have the problem with what the text names first, sorted
	Reports []Report
}

// Causes lists each cause once, the urgent ones first. A node that is offline leads, because that explains others, such as failing mail.
func Causes(all []Report) (causes []Cause) {
	for _, group := range Groups(all, Report.group) {
		causes = append(causes, causeOf(group))
	}
	slices.SortStableFunc(causes, func(a, b Cause) int {
		return cmp.Or(trueFirst(a.Kind == problem.KindOffline, b.Kind == problem.KindOffline), urgentFirst(a.Problem, b.Problem))
	})
	return causes
}

func urgentFirst(a, b events.Problem) int { return trueFirst(a.Urgent, b.Urgent) }

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	default:
		return 1
	}
}

func (r Report) group() problem.Group { return problem.GroupOf(r.Problem) }

func (r Report) subject() string { return r.Problem.Subject }

func causeOf(group []Report) Cause {
	group = slices.Clone(group)
	slices.SortStableFunc(group, func(a, b Report) int {
		return cmp.Or(urgentFirst(a.Problem, b.Problem), cmp.Compare(a.subject(), b.subject()), cmp.Compare(a.Node, b.Node))
	})
	parts := Groups(group, Report.subject)
	c := Cause{Problem: group[0].Problem, Nodes: nodesOf(parts[0]), Reports: group}
	for _, r := range group {
		c.Since = moment.Sooner(c.Since, r.Problem.Since)
	}
	var others []string
	for _, part := range parts[1:] {
		name := part[0].subject()
		if nodes := nodesOf(part); !slices.Equal(nodes, c.Nodes) {
			name += " (on " + strings.Join(nodes, ", ") + ")"
		}
		others = append(others, name)
	}
	c.Text = strings.TrimRight(naming(c.Text, c.Nodes), ".") + SameFor(others)
	return c
}

// IsOfNodes reports whether Nodes have the problem. Otherwise they only report it.
func (c Cause) IsOfNodes() bool {
	isOfAll := c.Kind == events.ProblemUnheard || c.Kind == string(events.TroubleMajority)
	return !isOfAll && !problem.IsInNoFolder(c.Problem)
}

// NeedsMajority reports whether a lost majority explains the cause.
func (c Cause) NeedsMajority() bool { return problem.FollowsLostMajority(c.Problem) }

// Consequences returns the end of a sentence about a lost majority: what the nodes report because of that, without the errors of the bus.
func Consequences(causes []Cause) (text string) {
	for _, c := range causes {
		if c.NeedsMajority() {
			what, _, _ := strings.Cut(c.Text, ": ")
			text += "; on " + List(c.Nodes) + ": " + what
		}
	}
	return text
}

func nodesOf(all []Report) (nodes []string) {
	for _, r := range all {
		nodes = append(nodes, r.Node)
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// naming names the node in a text that begins with "this node". The rest stays, because it may quote a server, a program or a file.
func naming(text string, nodes []string) string {
	who := "the node"
	if len(nodes) == 1 {
		who = "node " + nodes[0]
	}
	for _, itself := range []string{"this node", "This node"} {
		rest, found := strings.CutPrefix(text, itself)
		endsWord := strings.IndexFunc(rest, unicode.IsLetter) != 0
		if found && endsWord {
			return who + rest
		}
	}
	return text
}
