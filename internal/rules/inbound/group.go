package inbound

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// missingMember stands for the members that a list lacks because it was cut.
const missingMember = "missing"

// longestGroupTitle is how much of its group's title each member gets to read. That is more than any alert keeps.
const longestGroupTitle = 16 * events.MaxAlertTitle

// countInTitle matches how many alerts fire, in the default title of Alertmanager and Grafana.
var countInTitle = regexp.MustCompile(`^\[FIRING:(\d+)`)

// countOf returns how many members of a group fire; empty if the sender doesn't say. It may say that apart from the title.
func countOf(title, apart string) string {
	if inTitle := countInTitle.FindStringSubmatch(title); inTitle != nil {
		return cmp.Or(apart, inTitle[1])
	}
	return apart
}

// message returns what a firing in a vendor's format says. If it lists the members of a group, each is an alert.
func (f firing) message(l list) Message {
	if len(l.members) == 0 {
		if l.text != "" {
			f.description = l.described()
		}
		return Message{ID: f.key, reports: []alert.Report{f.report()}}
	}
	complete, lost := l.extent()
	m := Message{ID: f.key, scope: &listScope{list: l, complete: complete}}
	group := f
	f.title = events.Cut(f.title, longestGroupTitle)
	if l.isMixed(f.severity, lost != "") {
		f = f.withoutSeverity()
	}
	if len(l.members) > 1 || countInTitle.MatchString(f.title) { // A title of the team's own describes a single member best.
		f.name = f.title
		f.title = ""
	}
	f.description = l.preface
	for _, a := range l.members {
		m.reports = append(m.reports, f.listed(a))
	}
	if lost != "" {
		m.Lost = lost + " of a group didn't arrive: the sender has cut the list"
		m.reports = append(m.reports, group.missing(l, m.Lost))
	}
	return m
}

// isMixed reports whether the members of a group have several severities. Those that a cut list lacks may be why a group is a warning.
func (l list) isMixed(ofGroup string, lacksSome bool) bool {
	first := l.members[0].Labels["severity"]
	if slices.ContainsFunc(l.members, func(a member) bool { return a.Labels["severity"] != first }) {
		return true
	}
	listedWake := first != "" && !isWarning(first)
	return lacksSome && listedWake && isWarning(ofGroup)
}

// withoutSeverity returns a group without its severity and its priority. For a mixed one, templates say P4 or nothing, which is true of no
// member. So no rule or silence may find it, either.
func (f firing) withoutSeverity() firing {
	isGrade := func(name string) bool {
		return strings.EqualFold(name, "priority") || strings.EqualFold(name, "severity")
	}
	f.severity = ""
	f.vendor = slices.DeleteFunc(slices.Clone(f.vendor), func(l events.AlertLabel) bool { return isGrade(l.Name) })
	f.labels = maps.Clone(f.labels)
	maps.DeleteFunc(f.labels, func(name, _ string) bool { return isGrade(name) })
	return f
}

// extent reports whether a list certainly has all members that fire. lost says how many it lacks, if it is known to lack some.
func (l list) extent() (complete bool, lost string) {
	switch firing, err := strconv.Atoi(l.count); {
	case err == nil && firing > len(l.members):
		return false, events.Count(firing-len(l.members), "alert")
	case err == nil:
		return firing == len(l.members), "" // A member is read only if it has all its labels, so no cut matters.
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
	one.vendor = f.vendor
	one.linked = f.linked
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

// missing returns the alert that stands for the members of the group f that its list lacks. They may be quite unlike the listed ones, so
// it has only what the sender says of the whole group. And it isn't on the listed ones' host, whose silence would hide the others.
func (f firing) missing(l list, lost string) alert.Report {
	host := f.report().Host
	f.labels = maps.Clone(f.labels)
	for name, value := range l.shared(func(a member) fields { return a.Labels }) {
		if f.saysOfAll(name, value) {
			f.labels[name] = value
		}
	}
	f.severity = cmp.Or(f.labels["severity"], f.severity)
	if isWarning(f.severity) && !l.agreesWith(f.severity) {
		f = f.withoutSeverity()
	}
	f.severity = l.worstSeverity(f.severity)
	f.name = missingMember
	f.title = lost
	f.description = lookAtSender
	r := f.report()
	r.Member = missingMember
	r.Host = host
	return r
}

// saysOfAll reports whether the group f confirms that all its members have a label. The default title has the values of such labels.
func (f firing) saysOfAll(name, value string) bool {
	spaced := strings.NewReplacer("(", " ", ")", " ").Replace
	isInTitle := countInTitle.MatchString(f.title) && strings.Contains(spaced(f.title)+" ", " "+spaced(value)+" ")
	return isInTitle || name == "severity" && strings.EqualFold(f.severity, value)
}

// agreesWith reports whether no member has a severity of its own that differs. P4 never agrees with a label: it may mean a mixed group.
func (l list) agreesWith(severity string) bool {
	return !slices.ContainsFunc(l.members, func(a member) bool { return !strings.EqualFold(cmp.Or(a.Labels["severity"], severity), severity) })
}

// standsForMissing reports whether missing has made a report.
func standsForMissing(r *alert.Report) bool {
	return r.Member == missingMember && r.Name == missingMember
}

// worstSeverity returns the group's, or that of a member which is worse.
func (l list) worstSeverity(ofGroup string) string {
	all := []string{ofGroup}
	for _, a := range l.members {
		all = append(all, cmp.Or(a.Labels["severity"], ofGroup))
	}
	return slices.MaxFunc(all, func(a, b string) int { return cmp.Compare(severityRank(a), severityRank(b)) })
}

// severityRank is higher for a worse severity.
func severityRank(severity string) int {
	switch {
	case strings.EqualFold(severity, "critical"):
		return 3
	case !isWarning(severity):
		return 2
	case strings.EqualFold(severity, "warning"):
		return 1
	}
	return 0
}

// identity is the same for a member in each list, whatever the form of the list.
func (a member) identity() string {
	return hash(fmt.Sprintf("%q", map[string]string(a.Labels))) // sorted by name
}
