package guard

import (
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// No file lists the alerts that a sender will report. So the guard makes some up, from the patterns in the files.

// unnamed is a character that only wildcards match in practice.
const unnamed = "\uFFFD"

// wildcard finds the parts of a pattern that don't stand for themselves.
var wildcard = regexp.MustCompile(`\\.|\[(?:\\.|[^\]\\])+\]|[*?]`)

// examples returns texts that match some patterns. A class such as [1-3] gives two, with its first and its last character.
func examples(patterns ...string) (all []string) {
	for _, pattern := range patterns {
		first := wildcard.ReplaceAllStringFunc(pattern, func(part string) string { return fillers(part)[0] })
		last := wildcard.ReplaceAllStringFunc(pattern, func(part string) string {
			texts := fillers(part)
			return texts[len(texts)-1]
		})
		all = append(all, first, last)
	}
	return slices.Compact(all)
}

// fillers returns at least one text that can stand for a wildcard.
func fillers(part string) []string {
	if part == "*" {
		return []string{unnamed + unnamed} // too long for a ?
	}
	matches := func(text string) bool {
		ok, _ := path.Match(part, text) // The file was valid.
		return ok
	}
	listed := slices.DeleteFunc(strings.Split(part, ""), func(char string) bool { return !matches(char) })
	if matches(unnamed) || len(listed) == 0 {
		return []string{unnamed}
	}
	return listed
}

// sampleAlerts returns an alert without labels, and one for each pattern in two versions of a sender's rules. A rule that is new or has
// moved may take only some alerts of another, so there is also an alert for each pair of an old and a new rule.
func sampleAlerts(old, next []events.AlertRule) []events.Alert {
	all := append([]events.Alert{{}}, alertsFor(old)...)
	if reflect.DeepEqual(old, next) {
		return all
	}
	all = append(all, alertsFor(next)...)
	for _, a := range old {
		for _, b := range next {
			if labels, possible := labelsFor(slices.Concat(a.Labels, b.Labels)); possible {
				all = append(all, events.Alert{Labels: labels})
			}
		}
	}
	return all
}

// alertsFor returns an alert for each pattern in some rules. It meets the other conditions of that rule, too.
func alertsFor(rules []events.AlertRule) (all []events.Alert) {
	for _, rule := range rules {
		labels, _ := labelsFor(rule.Labels)
		for i := range labels {
			for _, value := range examples(rule.Labels[i].Patterns...) {
				varied := slices.Clone(labels)
				varied[i].Value = value
				all = append(all, events.Alert{Labels: varied})
			}
		}
	}
	return all
}

// labelsFor returns one label for each condition. Conditions on the same label get the same value; it reports whether it has found one.
func labelsFor(conditions []events.LabelMatch) (labels []events.AlertLabel, possible bool) {
	for _, condition := range conditions {
		onLabel := slices.DeleteFunc(slices.Clone(conditions), func(m events.LabelMatch) bool { return !strings.EqualFold(m.Name, condition.Name) })
		value, found := commonValue(onLabel)
		if !found {
			return nil, false
		}
		labels = append(labels, events.AlertLabel{Name: condition.Name, Value: value})
	}
	return labels, true
}

// commonValue returns the first example of some conditions that all of them accept.
func commonValue(conditions []events.LabelMatch) (value string, found bool) {
	for _, condition := range conditions {
		for _, pattern := range condition.Patterns {
			example := examples(pattern)[0]
			if !slices.ContainsFunc(conditions, func(m events.LabelMatch) bool { return !m.Accepts(example) }) {
				return example, true
			}
		}
	}
	return "", false
}

// sampleChecks returns hosts and tests that a file in alert.d wants. Its first host stands for a group.
func sampleChecks(file *events.Recipient) (all []events.Check) {
	for _, pattern := range orEvery(file.Hosts) {
		hosts := examples(pattern)
		if members := file.Groups[events.GroupOf(pattern)]; len(members) > 0 {
			hosts = []string{slices.Min(slices.Collect(maps.Keys(members)))}
		}
		for _, host := range hosts {
			for _, test := range examples(orEvery(file.Tests)...) {
				all = append(all, events.Check{Host: host, Test: test})
			}
		}
	}
	return all
}

// orEvery returns the patterns of hosts or tests in a file of alert.d, where an empty list means all.
func orEvery(patterns []string) []string {
	if len(patterns) == 0 {
		return []string{"*"}
	}
	return patterns
}
