package board

import (
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// WebStep is one request of a web check, and what each node found. All lists of findings are in the order of Detail.Nodes.
type WebStep struct {
	Request    string // "step 1: GET /health"; without the number if it is the only one
	Answers    []WebFinding
	Conditions []WebCondition
}

// WebCondition is one condition of a step.
type WebCondition struct {
	Rule     string
	Warns    bool // it only warns
	Findings []WebFinding
}

// WebFinding is what one node found. It is empty if the node didn't get that far.
type WebFinding struct {
	Status events.Status
	Found  string
	Times  []string // of an answer: "DNS 2 ms", "connection 1 ms"
}

var (
	stepLine      = regexp.MustCompile(`^(step \d+: [A-Z]+ .*?): (status \d+|no answer|skipped, because .*?)(?:[;,] ((?:DNS|connection|TLS|first byte) .*))?$`)
	conditionLine = regexp.MustCompile(`^  (ok|WARNING|FAIL|UNKNOWN) +(.*\))$`)
	findingStatus = map[string]events.Status{"ok": events.OK, "WARNING": events.Warning, "FAIL": events.Fail, "UNKNOWN": events.Unknown}
)

// WebSteps returns the details of a web check's latest results, side by side; nothing for other checks.
func (d *Detail) WebSteps() (steps []WebStep) {
	if d.Definition == nil || d.Definition.Plugin != events.WebPlugin {
		return nil
	}
	for node, r := range d.Nodes {
		step := -1
		for line := range strings.SplitSeq(r.Detail, "\n") {
			if m := stepLine.FindStringSubmatch(line); m != nil {
				step++
				if step == len(steps) {
					steps = append(steps, WebStep{Request: m[1], Answers: make([]WebFinding, len(d.Nodes))})
				}
				steps[step].Answers[node] = WebFinding{Found: m[2]}
				if m[3] != "" {
					steps[step].Answers[node].Times = strings.Split(m[3], ", ")
				}
			} else if m := conditionLine.FindStringSubmatch(line); m != nil && step >= 0 {
				if rule, found, ok := cutFinding(m[2]); ok {
					c := steps[step].condition(rule, node, len(d.Nodes))
					c.Findings[node] = WebFinding{Status: findingStatus[m[1]], Found: found}
					c.Warns = c.Warns || m[1] == "WARNING" || slices.Contains(d.Definition.Args, "--warn="+rule) && !slices.Contains(d.Definition.Args, "--assert="+rule)
				}
			}
		}
	}
	if len(steps) == 1 {
		steps[0].Request = strings.TrimPrefix(steps[0].Request, "step 1: ")
	}
	return steps
}

// condition returns the first condition with a rule for which a node has no finding yet, and adds it if there is none.
func (s *WebStep) condition(rule string, node, nodes int) *WebCondition {
	i := slices.IndexFunc(s.Conditions, func(c WebCondition) bool { return c.Rule == rule && c.Findings[node].Status == "" })
	if i < 0 {
		i, s.Conditions = len(s.Conditions), append(s.Conditions, WebCondition{Rule: rule, Findings: make([]WebFinding, nodes)})
	}
	return &s.Conditions[i]
}

// cutFinding splits `$.queue < 100 (is 184)` at the first parenthesis that is outside of the rule's quotes and brackets.
func cutFinding(text string) (rule, found string, ok bool) {
	var quote byte
	depth := 0
	for i := 0; i < len(text)-1; i++ {
		switch c := text[i]; {
		case quote != 0 && c == '\\':
			i++
		case quote != 0 && c == quote:
			quote = 0
		case quote != 0:
		case c == '"' || c == '\'':
			quote = c
		case c == '[':
			depth++
		case c == ']':
			depth--
		case depth == 0 && c == ' ' && text[i+1] == '(':
			return text[:i], strings.TrimPrefix(text[i+2:len(text)-1], "is "), true
		}
	}
	rule, found, ok = strings.Cut(text[:len(text)-1], " (") // The rule was too long, and lacks its end.
	return rule, strings.TrimPrefix(found, "is "), ok
}
