package alike

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/moment"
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

var (
	// missingSecret matches the reports of the mailers and of the scheduler, which have different words for the rest.
	missingSecret = regexp.MustCompile(`the secret \S+ is missing`)
	// ofItself matches the first words of a text in which a node speaks of itself.
	ofItself = regexp.MustCompile(`^[Tt]his node\b`)
	// fileOf matches a file that is named after a recipient or a check, perhaps with a line.
	fileOf = regexp.MustCompile(`(?:^|/)(?:alert|hosts)\.d/([^:]+)`)
)

// Causes lists each cause once, the urgent ones first.
func Causes(all []Report) (causes []Cause) {
	for _, group := range Groups(all, Report.gist) {
		causes = append(causes, causeOf(group))
	}
	slices.SortStableFunc(causes, func(a, b Cause) int { return urgentFirst(a.Problem, b.Problem) })
	return causes
}

func urgentFirst(a, b events.Problem) int {
	switch {
	case a.Urgent == b.Urgent:
		return 0
	case a.Urgent:
		return -1
	default:
		return 1
	}
}

// about returns the recipient or file that a report is about: the first word that looks like one. It is empty if there is none.
func (r Report) about() string {
	switch {
	case r.Problem.Kind == events.ProblemUnheard: // Somebody has to acknowledge each of these outages.
		return ""
	case r.Problem.Recipient == events.EverybodyByMail:
		return ""
	case r.Problem.Recipient != "":
		return r.Problem.Recipient
	}
	for word := range strings.FieldsSeq(r.Problem.Text) {
		if strings.ContainsAny(word, "/@") {
			return strings.Trim(word, `.,:;()"`)
		}
	}
	return ""
}

// name is like about, but returns the recipient or check for its file.
func (r Report) name() string {
	about := r.about()
	if match := fileOf.FindStringSubmatch(about); match != nil {
		return match[1]
	}
	return about
}

// stoppingSecret returns the words about the missing secret because of which a recipient can't be notified; empty: the report is about
// something else. A report that also counts other files says more than that.
func (r Report) stoppingSecret() string {
	text := r.Problem.Text
	if !strings.Contains(text, "can't be notified") || strings.Contains(text, " other file") {
		return ""
	}
	return missingSecret.FindString(text)
}

func (r Report) gist() string {
	if secret := r.stoppingSecret(); secret != "" {
		return secret
	}
	return Gist(r.Problem.Kind+"\n"+r.Problem.Text+"\n"+r.Problem.Remedy, r.about(), r.name())
}

// concerned returns how a list names what the report is about.
func (r Report) concerned() string {
	if r.stoppingSecret() != "" {
		return r.name()
	}
	return r.about()
}

func causeOf(group []Report) Cause {
	group = slices.Clone(group)
	slices.SortStableFunc(group, func(a, b Report) int {
		return cmp.Or(urgentFirst(a.Problem, b.Problem), cmp.Compare(a.concerned(), b.concerned()), cmp.Compare(a.Node, b.Node))
	})
	parts := Groups(group, Report.concerned)
	c := Cause{Problem: group[0].Problem, Nodes: nodesOf(parts[0]), Reports: group}
	for _, r := range group {
		c.Since = moment.Sooner(c.Since, r.Problem.Since)
	}
	var others []string
	for _, part := range parts[1:] {
		name := part[0].concerned()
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
	isInNoFolder := strings.Contains(c.Text, "(the file is in the source ")
	return !isOfAll && !isInNoFolder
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
	return ofItself.ReplaceAllLiteralString(text, who)
}
