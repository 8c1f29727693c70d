package inbound

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// missingMember stands for the members that a list lacks because it was cut.
const missingMember = "missing"

// countInTitle matches how many alerts fire, in the default title of Alertmanager and Grafana.
var countInTitle = regexp.MustCompile(`^\[FIRING:(\d+)`)

// message returns what a firing in a vendor's format says. If it lists the members of a group, each is an alert. count is how many of them
// fire, if the sender says that apart from the title.
func (f firing) message(l list, count string) Message {
	whole := f.whole(l).report()
	m := Message{ID: f.key, reports: []alert.Report{whole}}
	if len(l.members) == 0 {
		return m
	}
	complete, lost := l.extent(f.title, count)
	m.reports, m.whole = nil, m.reports
	m.scope = &listScope{list: l, complete: complete}
	if l.severitiesDiffer() { // Templates then say P4, or nothing. That is true of no member.
		f.severity = ""
	}
	if len(l.members) > 1 || countInTitle.MatchString(f.title) { // A title of the team's own describes a single member best.
		f.name, f.title = f.title, ""
	}
	f.description = l.preface
	for _, a := range l.members {
		m.reports = append(m.reports, f.listed(a))
	}
	if lost != "" {
		m.Lost = lost + " of a group didn't arrive: the sender has cut the list"
		m.reports = append(m.reports, f.missing(m.Lost))
	}
	return m
}

// extent reports whether a list certainly has all members that fire. lost says how many it lacks, if it is known to lack some.
func (l list) extent(title, count string) (complete bool, lost string) {
	if inTitle := countInTitle.FindStringSubmatch(title); inTitle != nil {
		count = cmp.Or(count, inTitle[1])
	}
	switch firing, err := strconv.Atoi(count); {
	case err == nil && firing > len(l.members):
		return false, events.Count(firing-len(l.members), "alert")
	case err == nil:
		return !l.cut && firing == len(l.members), ""
	case l.cut:
		return false, "Some alerts"
	default:
		return l.isJSON || strings.HasSuffix(l.text, "\n"), ""
	}
}

// listed returns the report of one member of the group f. What the member says about itself counts before what the group says.
func (f firing) listed(a member) alert.Report {
	one := a.firing(f.key)
	one.title = cmp.Or(f.title, one.title)
	one.name = cmp.Or(a.Labels["alertname"], one.title, stateInTitle.ReplaceAllString(f.name, ""))
	one.description = strings.TrimSpace(one.description + "\n\n" + f.description)
	one.severity = cmp.Or(one.severity, f.severity)
	one.hosts = append([]string{a.Labels["host"], a.Labels["instance"]}, f.hosts...)
	one.vendor, one.linked = f.vendor, f.linked
	one.labels = maps.Clone(f.labels)
	if a.Labels["instance"] != "" {
		delete(one.labels, "host")
	}
	maps.Copy(one.labels, a.Labels)
	for _, l := range f.links {
		one.link(l.Text, l.URL)
	}
	r := one.report()
	r.Member = a.identity()
	return r
}

// missing returns the alert that stands for the members of the group f that its list lacks.
func (f firing) missing(lost string) alert.Report {
	f.name, f.title, f.description = missingMember, lost, lookAtSender
	r := f.report()
	r.Member = missingMember
	return r
}

// whole returns the group as one alert. What all members have becomes the labels, and the rest the description. A summary that they share
// replaces the template's title.
func (f firing) whole(l list) firing {
	if l.text == "" {
		return f
	}
	common := l.shared(func(a member) fields { return a.Labels })
	f.description = l.described(common)
	if countInTitle.MatchString(f.title) {
		f.title = cmp.Or(l.shared(func(a member) fields { return a.Annotations })["summary"], f.title)
	}
	maps.Copy(common, f.labels)
	f.labels = common
	return f
}

// identity is the same for a member in each list, whatever the form of the list.
func (a member) identity() string {
	return hash(fmt.Sprintf("%q", map[string]string(a.Labels))) // sorted by name
}

// isPartOf reports whether an alert that stands for a whole group has this member, to judge by the text that whole has given it.
// Where that text was cut, a member that agrees with the group's labels counts as a part.
func (a member) isPartOf(whole *events.Alert, l list) bool {
	var lines []string // that only its description can have
	agrees := false
	for name, value := range a.Labels {
		i := slices.IndexFunc(whole.Labels, func(l events.AlertLabel) bool { return l.Name == name })
		switch {
		case i >= 0 && whole.Labels[i].Value != oneLine(value, events.MaxAlertLabel):
			return false
		case i >= 0:
			agrees = true
		case value == "" || strings.HasPrefix(name, "__") || strings.Contains(value, "\n"):
		case slices.ContainsFunc(whole.Links, func(l events.AlertLink) bool { return l.URL == value }):
		default:
			lines = append(lines, name+": "+value)
		}
	}
	if strings.HasSuffix(whole.Description, "…") || len(whole.Labels) == events.MaxAlertLabels {
		return agrees
	}
	if l.isJSON { // Such a description has titles in place of labels.
		lines = []string{a.report("").Alert.Title}
	}
	for paragraph := range strings.SplitSeq(whole.Description, "\n\n") {
		has := strings.Split(paragraph, "\n")
		if !slices.ContainsFunc(lines, func(line string) bool { return !slices.Contains(has, line) }) {
			return agrees || len(lines) > 0
		}
	}
	return false
}
