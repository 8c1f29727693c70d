package inbound

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// readGroup reads a list of alerts as the templates of Alertmanager and Grafana write it: JSON, or text. What all of them have becomes the
// labels, and the rest the description. A summary that they share replaces the template's title.
func (f *firing) readGroup(list string) {
	var labels, notes []fields
	var texts []string
	each(json.RawMessage(list), func(entry json.RawMessage) bool {
		a, _ := decode[member](entry) // A bad one has no labels.
		labels, notes = append(labels, a.Labels), append(notes, maps.Clone(a.Annotations))
		one := a.report("").Alert
		texts = append(texts, strings.TrimSpace(one.Title+"\n"+one.Description))
		return len(labels) < MaxGroup
	})
	if texts == nil {
		labels, notes = readText(list)
	}
	common := shared(labels)
	if f.description = strings.Join(texts, "\n\n"); texts == nil {
		f.description = shortened(list, common)
	}
	if strings.HasPrefix(f.title, "[FIRING:") {
		f.title = cmp.Or(shared(notes)["summary"], f.title)
	}
	maps.Copy(common, f.labels)
	f.labels = common
}

// pairIn reads a line of a list of labels or annotations.
func pairIn(line string) (name, value string, ok bool) {
	pair, isItem := strings.CutPrefix(line, " - ")
	name, value, ok = strings.Cut(pair, " = ")
	return name, value, ok && isItem
}

// readText returns the labels and the annotations of each alert in a list.
func readText(list string) (labels, notes []fields) {
	into := fields{}
	for line := range strings.SplitSeq(list, "\n") {
		switch name, value, isPair := pairIn(line); {
		case isPair:
			into[name] = value
		case line == "Labels:" && len(labels) == MaxGroup:
			return labels, notes
		case line == "Labels:":
			into = fields{}
			labels, notes = append(labels, into), append(notes, fields{})
		case line == "Annotations:" && len(notes) > 0:
			into = notes[len(notes)-1]
		}
	}
	return labels, notes
}

// shortened returns a list without its headings, and without the labels that all of its alerts have.
func shortened(list string, common fields) string {
	var b strings.Builder
	for line := range strings.SplitSeq(list, "\n") {
		switch name, value, isPair := pairIn(line); {
		case isPair && common[name] != value:
			b.WriteString(name + ": " + value + "\n")
		case line == "Labels:":
			b.WriteString("\n")
		case !isPair && !slices.Contains([]string{"", "Alerts Firing:", "Annotations:", "Source:"}, strings.TrimSpace(line)):
			b.WriteString(line + "\n")
		}
	}
	return b.String()
}

// shared returns the fields that all have.
func shared(all []fields) fields {
	common := fields{}
	for i, one := range all {
		if i == 0 {
			maps.Copy(common, one)
		}
		maps.DeleteFunc(common, func(name, value string) bool { return one[name] != value })
	}
	return common
}
