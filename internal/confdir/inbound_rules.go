package confdir

import (
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	ruleKeys   = []string{"labels", "recipients", "as"}
	treatments = []string{string(events.AsOutage), string(events.AsWarning), string(events.AsIgnored)}
)

const (
	writeLabels = `write for example "labels: {team: db}"`
	writeRule   = `begin each rule with a dash, as in "  - labels: {team: db}", and write recipients or as below labels`
	// operatorMarks are in the matchers of Alertmanager, which people copy.
	operatorMarks = "=~!"
)

// rules reads the key rules of a file in inbound.d.
func (l *lines) rules(f field) (all []events.AlertRule) {
	list, isList := f.node.(*ast.SequenceNode)
	switch {
	case !isList:
		l.report(f.line, "rules: want a list of rules", writeRule)
		return nil
	case len(list.Values) > events.MaxAlertRules:
		l.report(f.line, fmt.Sprintf("rules: %d of them", len(list.Values)),
			fmt.Sprintf("at most %d are allowed; a label may have a list of values", events.MaxAlertRules))
		return nil
	}
	for _, item := range list.Values {
		if m, ok := item.(*ast.MappingNode); ok {
			all = append(all, l.rule(m))
		} else {
			l.report(max(lineOf(item), f.line), "rules: want labels, with recipients or as", writeRule)
		}
	}
	return all
}

func (l *lines) rule(m *ast.MappingNode) events.AlertRule {
	r := events.AlertRule{Line: lineOf(m)}
	before := len(l.problems)
	for _, f := range l.mapping(m, ruleKeys) {
		switch f.key {
		case "labels":
			r.Labels = l.labels(f)
		case "recipients":
			r.Recipients, r.NoRecipients = l.ruleRecipients(f)
		case "as":
			r.As = l.treatment(f)
		}
	}
	switch {
	case len(l.problems) > before:
	case len(r.Labels) == 0:
		l.report(r.Line, "the rule has no labels", writeLabels+"; the recipients of all other alerts belong at the top of the file")
	case !r.Routes() && r.As == "":
		l.report(r.Line, "the rule has no effect", "write recipients or as below its labels, without another dash")
	case len(r.Recipients) > 0 && r.As == events.AsIgnored:
		l.report(r.Line, "the rule ignores its alerts, so its recipients get nothing", "remove recipients or as")
	}
	return r
}

func (l *lines) ruleRecipients(f field) (recipients []string, none bool) {
	if len(f.vals) == 0 {
		l.report(f.line, "recipients: the list is empty", "name somebody; if nobody is wanted, write recipients: "+setting.None)
		return nil, false
	}
	return setting.ReadRecipients(settingValue{l, f})
}

func (l *lines) treatment(f field) events.Treatment {
	s, ok := l.one(f)
	word := strings.ToLower(s.text)
	if !ok || slices.Contains(treatments, word) {
		return events.Treatment(word)
	}
	remedy := "write outage, warning or ignored"
	if meant := Nearest(word, treatments); meant != "" {
		remedy = "did you mean " + meant + "?"
	}
	l.report(s.line, "as: "+l.quoted(s.text)+" is unknown", remedy)
	return ""
}

// labels reads the conditions of a rule.
func (l *lines) labels(f field) (all []events.LabelMatch) {
	m, ok := f.node.(*ast.MappingNode)
	if !ok || len(m.Values) == 0 {
		l.report(f.line, "labels: want at least one name with its value", writeLabels+", with a space after each colon")
		return nil
	}
	first := map[string]int{}
	for _, kv := range m.Values {
		name := keyText(kv.Key)
		one := field{key: "label " + l.quoted(name), line: lineOf(kv.Key)}
		_, isEmpty := kv.Value.(*ast.NullNode)
		switch at := first[strings.ToLower(name)]; {
		case at > 0:
			l.report(one.line, fmt.Sprintf("%s stands on line %d already", one.key, at), "write its values as one list: [a, b]")
		case strings.ContainsAny(name, operatorMarks), isEmpty && strings.Contains(name, ":"):
			l.report(one.line, "labels: want a name, a colon, a space and a value", writeLabels+"; a rule has no operators")
		case isEmpty:
			l.report(one.line, one.key+": has no value", `write one, or "*" for every value; several belong in brackets: [a, b]`)
		case l.value(&one, kv.Value):
			all = append(all, l.labelMatch(name, withListed(name, one, kv.Value)))
		}
		first[strings.ToLower(name)] = one.line
	}
	return all
}

// sentenceLabels have texts for people, in which a comma is only a comma.
var sentenceLabels = []string{"summary", "description", "message", "title"}

// withListed reads "team: db, web" as a list. The whole text stays a value, too, because a label may really have a comma. A text in quotes
// is never a list.
func withListed(label string, f field, value ast.Node) field {
	isBare := !f.list && value.GetToken().Type == token.StringType
	if !isBare || slices.Contains(sentenceLabels, strings.ToLower(label)) {
		return f
	}
	whole := f.vals[0]
	parts := strings.Split(strings.TrimSuffix(whole.text, ","), ",")
	if !strings.Contains(whole.text, ",") || len(parts) >= events.MaxList {
		return f
	}
	var listed []scalar
	for _, part := range parts {
		part = strings.Trim(part, ` "'`)
		if !standsAlone(label, part) {
			return f
		}
		listed = append(listed, scalar{part, whole.line})
	}
	f.vals = append(listed, whole)
	return f
}

// standsAlone reports whether a text between commas is a value of its own. The pieces of "db[1,2]" and of "prod,*" aren't.
func standsAlone(label, part string) bool {
	isPattern := events.LabelMatch{Name: label, Patterns: []string{part}}.Validate() == nil
	return isPattern && strings.Trim(part, "*?") != "" && regexpRemedy(label, part) == ""
}

func (l *lines) labelMatch(name string, f field) events.LabelMatch {
	m := events.LabelMatch{Name: name}
	for _, s := range f.vals {
		m.Patterns = append(m.Patterns, s.text)
		if remedy := regexpRemedy(name, s.text); remedy != "" {
			l.report(s.line, f.key+": a value is a pattern with * and ?, not an expression", remedy)
		}
	}
	if err := m.Validate(); err != nil {
		message, remedy, _ := strings.Cut(err.Error(), "; ")
		l.report(f.line, f.key+": "+message, remedy)
	}
	return m
}

// regexpRemedy returns what to write in place of a value that is meant as a regular expression or a negation; empty for other values.
// Such a rule would never match, and nobody would notice.
func regexpRemedy(label, value string) string {
	value = strings.NewReplacer(`\\`, "", `\|`, "").Replace(value)
	switch {
	case strings.Contains(value, "|"):
		return `write a list, such as [db, web], or \| for the character itself`
	case strings.HasPrefix(value, "!"):
		return "there is no negation: put a rule for the exception above this one"
	}
	return setting.ExpressionRemedy(label, value)
}

// hostLabels reads the key host_labels.
func (l *lines) hostLabels(f field) []string {
	return l.names(f, events.MaxRuleLabels, "the labels host and instance count", func(name string) error {
		if strings.ContainsAny(name, ",;") {
			return fmt.Errorf("want one name for each label; write a list in brackets, such as [node, instance]")
		}
		return events.LabelMatch{Name: name, Patterns: []string{"*"}}.Validate()
	})
}

// fitsAlerts reports a file that names more labels than each of its alerts can be made to store.
func (l *lines) fitsAlerts(in *events.Inbound) {
	if n := len(in.LabelNames()); n > events.MaxRuleLabels && len(l.problems) == 0 {
		l.report(in.Rules[0].Line, fmt.Sprintf("rules and host_labels name %d different labels", n),
			fmt.Sprintf("at most %d are allowed; let the sender add one label, such as team", events.MaxRuleLabels))
	}
}

// rules lists the rules of a sender that can never count, because those above them take all their alerts.
func (f *flaws) rules(in *events.Inbound) {
	for n := range in.Rules {
		r := &in.Rules[n]
		var routing, treating *events.AlertRule
		for i := n - 1; i >= 0; i-- {
			above := &in.Rules[i]
			if above.Routes() && includes(above, r) {
				routing = above
			}
			if above.As != "" && includes(above, r) {
				treating = above
			}
		}
		switch {
		case r.Routes() && routing != nil:
			f.hiddenRule(in, r, "recipients", routing)
		case r.As != "" && treating != nil:
			f.hiddenRule(in, r, "as", treating)
		}
	}
}

func (f *flaws) hiddenRule(in *events.Inbound, r *events.AlertRule, key string, by *events.AlertRule) {
	message := fmt.Sprintf("%s: never counts in the rule on line %d, because the rule on line %d matches first", key, r.Line, by.Line)
	f.report(inboundFile(in.Name), message, "move the narrower rule above the wider one")
}

// includes reports whether a rule surely matches all alerts that another one matches.
func includes(wide, narrow *events.AlertRule) bool {
	for _, w := range wide.Labels {
		if !slices.ContainsFunc(narrow.Labels, func(n events.LabelMatch) bool { return implies(n, w) }) {
			return false
		}
	}
	return true
}

func implies(narrow, wide events.LabelMatch) bool {
	if !strings.EqualFold(narrow.Name, wide.Name) {
		return false
	}
	for _, p := range narrow.Patterns {
		isPlain := !strings.ContainsAny(p, `*?[\`)
		isListed := slices.Contains(wide.Patterns, p) || slices.Contains(wide.Patterns, "*")
		if !isListed && !(isPlain && wide.Accepts(p)) {
			return false
		}
	}
	return true
}
