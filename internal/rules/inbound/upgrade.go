package inbound

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An older node has taken a group for one alert. If that is still open, it goes on standing for the members that it had. Only its text says
// who they are. In doubt a member is its own alert: to be notified twice is better than never.

// withOwn replaces the members for which the group's own alert stands by one repetition of that. Its text stays, because it says who they are.
func (l *listScope) withOwn(members []alert.Report, own alert.State, open []alert.State) (all []alert.Report) {
	isPart := l.partsOf(own, open)
	var worst *alert.Report
	for _, r := range members {
		switch {
		case !isPart[r.Member]:
			all = append(all, r)
		case worst == nil || worst.Warning && !r.Warning:
			worst = &r
		}
	}
	if worst == nil {
		return all
	}
	text := *own.Alert
	text.Severity = worst.Alert.Severity
	worst.Member = ""
	worst.Host = own.Host
	worst.Alert = text
	return append(all, *worst)
}

// partsOf returns the members for which a group's own alert stands.
func (l list) partsOf(own alert.State, open []alert.State) map[string]bool {
	isOpen := map[string]bool{}
	for _, s := range open {
		isOpen[s.Member] = true
	}
	alike := map[string][]string{} // the members that the text can't tell apart, by the lines that it has of them
	for _, a := range l.members {
		beganLater := a.Starts.time().After(own.Latest)
		if isOpen[a.identity()] || beganLater {
			continue
		}
		if lines, fits := a.linesIn(own.Alert, l.isJSON); fits {
			key := strings.Join(lines, "\n")
			alike[key] = append(alike[key], a.identity())
		}
	}
	isPart := map[string]bool{missingMember: !isOpen[missingMember]}
	for lines, members := range alike {
		if lines != "" && len(members) > paragraphsWith(own.Alert.Description, strings.Split(lines, "\n")) {
			continue // One of them is new.
		}
		for _, member := range members {
			isPart[member] = true
		}
	}
	return isPart
}

// linesIn returns the lines that the description of a whole group has of a member, and whether the member fits the group's labels. If that
// text was cut, it needs no lines, but a label in common.
func (a member) linesIn(whole *events.Alert, isJSON bool) (lines []string, fits bool) {
	agrees := false
	for name, value := range a.Labels {
		i := slices.IndexFunc(whole.Labels, func(l events.AlertLabel) bool { return l.Name == name })
		switch {
		case i >= 0 && whole.Labels[i].Value != oneLine(value, events.MaxAlertLabel):
			return nil, false
		case i >= 0:
			agrees = true
		case value == "" || strings.HasPrefix(name, "__") || strings.Contains(value, "\n"):
		case slices.ContainsFunc(whole.Links, func(l events.AlertLink) bool { return l.URL == value }):
		default:
			lines = append(lines, name+": "+value)
		}
	}
	if strings.HasSuffix(whole.Description, "…") || len(whole.Labels) == events.MaxAlertLabels {
		return nil, agrees
	}
	if isJSON { // Such a description has titles in place of labels.
		return []string{a.report("").Alert.Title}, true
	}
	slices.Sort(lines)
	return lines, agrees || len(lines) > 0
}

// paragraphsWith returns how many paragraphs of a text have all of some lines.
func paragraphsWith(text string, lines []string) (n int) {
	for paragraph := range strings.SplitSeq(text, "\n\n") {
		has := strings.Split(paragraph, "\n")
		if !slices.ContainsFunc(lines, func(line string) bool { return !slices.Contains(has, line) }) {
			n++
		}
	}
	return n
}
