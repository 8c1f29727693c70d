package inbound

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// longestDescription is where Opsgenie cuts a description, in characters. Senders that know it cut there, too.
const longestDescription = 15_000

// list is the firing alerts of a group, as the templates of Alertmanager and Grafana write them: JSON, or text.
type list struct {
	text    string
	count   string // how many members the sender says that it has; empty: unknown
	isJSON  bool
	preface string // what the text says before its first member, unless the members say it, too
	members []member
	cut     bool // it may have had more

	resolved []member // those that the sender lists as resolved
}

// readList returns a list without members if the text has another form.
func readList(text, count string) list {
	l := list{text: text, count: count}
	each(json.RawMessage(text), func(entry json.RawMessage) bool {
		a, _ := decode[member](entry) // A bad one has no labels.
		l.members = append(l.members, a)
		return len(l.members) <= MaxGroup
	})
	l.isJSON = len(l.members) > 0
	if l.isJSON {
		l.cut = !json.Valid([]byte(text))
	} else {
		l.readText()
	}
	all := len(l.members)
	l.members = slices.DeleteFunc(l.members[:min(all, MaxGroup)], func(a member) bool { return len(a.Labels) == 0 })
	l.cut = l.cut || len(l.members) < all
	return l
}

// readText reads the members. One whose labels may be cut is left out: it would look like another one.
func (l *list) readText() {
	all := lines(strings.Split(strings.ReplaceAll(l.text, "\r\n", "\n"), "\n"))
	needsLink := l.hasLinks(all)
	s := all.split(needsLink)
	l.cut = s.resolved == nil && isCutText(l.text)
	hasOnlyLabels := !l.cut && !strings.Contains(l.text, "\n"+notesHeading)
	for i, part := range s.firing {
		a, inLabels := part.member()
		isLast := i == len(s.firing)-1 && s.resolved == nil
		if isLast && inLabels && !hasOnlyLabels {
			l.cut = true
			break
		}
		l.members = append(l.members, a)
	}
	for _, part := range s.resolved.split(needsLink).firing {
		a, _ := part.member() // With cut labels it is nobody.
		l.resolved = append(l.resolved, a)
	}
	l.keepPreface(all[:all.firstMember()])
}

// hasLinks reports whether each member ends with a link, as in the default templates. A team's own template may write none.
func (l *list) hasLinks(all lines) bool {
	with, without := all.split(true), all.split(false)
	takesResolvedForText := with.resolved == nil && len(without.resolved.split(false).firing) > 0
	if takesResolvedForText && len(without.firing) == len(with.firing) {
		return false
	}
	hasAll := strconv.Itoa(len(with.firing)) == l.count
	return hasAll || len(with.firing) > 1 && isCutText(l.text)
}

// isCutText reports whether a list ends as no template ends it.
func isCutText(text string) bool {
	lastLine := text[strings.LastIndex(text, "\n")+1:]
	hasMark := strings.HasSuffix(lastLine, "…") || strings.HasSuffix(lastLine, "...")
	endsInPair := strings.HasPrefix(lastLine, " -")
	endsInHeading := lastLine != "" && strings.HasPrefix("Labels:", lastLine)
	isAtLimit := len([]rune(text)) == longestDescription
	return hasMark || endsInPair || endsInHeading || isAtLimit
}

// keepPreface keeps what a team's own template has put before the list. The default one only repeats annotations there.
func (l *list) keepPreface(preface lines) {
	for len(preface) > 0 && (isGap(preface[len(preface)-1]) || isFiringHeading(preface[len(preface)-1])) {
		preface = preface[:len(preface)-1]
	}
	text := strings.TrimSpace(events.Cut(strings.Join(preface, "\n"), events.MaxAlertDescription))
	notes := l.shared(func(a member) fields { return a.Annotations })
	var values []string
	for _, name := range slices.Sorted(maps.Keys(notes)) {
		values = append(values, notes[name])
	}
	if !slices.Equal(strings.Fields(text), strings.Fields(strings.Join(values, " "))) {
		l.preface = text
	}
}

// shared returns the labels or annotations that all members have.
func (l list) shared(of func(member) fields) fields {
	common := fields{}
	for i, a := range l.members {
		if i == 0 {
			maps.Copy(common, of(a))
		}
		maps.DeleteFunc(common, func(name, value string) bool { return of(a)[name] != value })
	}
	return common
}

// described returns a list in which no member could be read, without its headings.
func (l list) described() string {
	if l.isJSON {
		return ""
	}
	var b strings.Builder
	for line := range strings.SplitSeq(l.text, "\n") {
		switch name, value, ok := pairIn(line); {
		case ok && value != "":
			b.WriteString(name + ": " + value + "\n")
		case line == "Labels:":
			b.WriteString("\n")
		case !ok && !slices.Contains([]string{"", "Alerts Firing:", "Annotations:", "Source:"}, strings.TrimSpace(line)):
			b.WriteString(line + "\n")
		}
	}
	return b.String()
}
