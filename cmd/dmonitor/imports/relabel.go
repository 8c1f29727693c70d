package imports

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// rule is one of relabel_configs, by which Prometheus computes what it asks blackbox_exporter for.
type rule struct {
	action, separator, target, replacement string
	sources                                []string
	regex                                  *regexp.Regexp
}

// Limits of what rules make of a target.
const (
	maxLabels = 200
	maxRules  = 200
)

// parseRules reads relabel_configs.
func parseRules(configs []*tree) (rules []rule, problem string) {
	if len(configs) > maxRules {
		return nil, fmt.Sprintf("its job has more than %d relabel_configs", maxRules)
	}
	for _, t := range configs {
		or := func(key, usual string) string {
			if v := t.get(key); v.quoted || v.text != "" {
				return v.text
			}
			return usual
		}
		r := rule{
			action: strings.ToLower(or("action", "replace")), separator: or("separator", ";"), target: t.str("target_label"),
			replacement: or("replacement", "$1"), sources: t.get("source_labels").texts(),
		}
		var err error
		r.regex, err = regexp.Compile("^(?s:" + or("regex", "(.*)") + ")$")
		if err != nil || len(r.replacement) > events.MaxArgLen || len(r.sources) > maxLabels {
			return nil, "one of the relabel_configs of its job is not valid"
		}
		if !slices.Contains(strings.Fields("replace keep drop keepequal dropequal lowercase uppercase labelmap labeldrop labelkeep"), r.action) {
			return nil, "the action " + events.Excerpt(r.action) + " in the relabel_configs of its job is not known here"
		}
		rules = append(rules, r)
	}
	return rules, ""
}

// apply changes the labels of a target. It reports whether Prometheus keeps the target.
func (r rule) apply(labels map[string]string) (kept bool) {
	values := make([]string, len(r.sources))
	for i, name := range r.sources {
		values[i] = labels[name]
	}
	value := strings.Join(values, r.separator)
	set := func(name, value string) {
		delete(labels, name)
		if value != "" && len(labels) < maxLabels {
			labels[name] = events.Cut(value, 2*events.MaxArgLen) // That is still too long for a check, so it becomes a note.
		}
	}
	switch r.action {
	case "keep", "drop":
		return r.regex.MatchString(value) == (r.action == "keep")
	case "keepequal", "dropequal":
		return (labels[r.target] == value) == (r.action == "keepequal")
	case "lowercase":
		set(r.target, strings.ToLower(value))
	case "uppercase":
		set(r.target, strings.ToUpper(value))
	case "replace":
		if m := r.regex.FindStringSubmatchIndex(value); m != nil {
			set(string(r.regex.ExpandString(nil, r.target, value, m)), string(r.regex.ExpandString(nil, r.replacement, value, m)))
		}
	case "labelmap":
		for _, name := range slices.Sorted(maps.Keys(labels)) {
			if r.regex.MatchString(name) {
				set(events.Cut(cmp.Or(r.regex.ReplaceAllString(name, r.replacement), name), maxLabels), labels[name])
			}
		}
	default:
		maps.DeleteFunc(labels, func(name, _ string) bool { return r.regex.MatchString(name) == (r.action == "labeldrop") })
	}
	return true
}
