package inbound

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// longestDescription is where Opsgenie cuts a description, in characters. Senders that know it cut there, too.
const longestDescription = 15_000

// list is the firing alerts of a group, as the templates of Alertmanager and Grafana write them: JSON, or text.
type list struct {
	text    string
	isJSON  bool
	preface string // what the text says before its first member, unless the members say it, too
	members []member
	cut     bool // it may have had more
}

// readList returns a list without members if the text has another form.
func readList(text string) list {
	l := list{text: text}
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

// pairIn reads a line of a list of labels or annotations.
func pairIn(line string) (name, value string, ok bool) {
	pair, isItem := strings.CutPrefix(line, " - ")
	name, value, ok = strings.Cut(pair, " = ")
	if !ok {
		name, ok = strings.CutSuffix(pair, " =")
	}
	return name, value, ok && isItem
}

// readText reads the members up to those that are resolved. A member whose labels may be cut is left out: it would look like another one.
func (l *list) readText() {
	preface, _, _ := strings.Cut("\n"+l.text, "\nLabels:\n")
	var r textReader
	isCut := isCutText(l.text)
	for line := range strings.SplitSeq(strings.ReplaceAll(l.text, "\r\n", "\n"), "\n") {
		if line == "Alerts Resolved:" || line == "**Resolved**" {
			r.inLabels = false
			isCut = false
			break
		}
		r.read(line)
		if len(r.members) > MaxGroup {
			break
		}
	}
	hasOnlyLabels := !isCut && !strings.Contains(l.text, "\nAnnotations:")
	l.members = r.members
	l.cut = isCut
	if r.inLabels && !hasOnlyLabels {
		l.members = l.members[:len(l.members)-1]
		l.cut = true
	}
	l.keepPreface(preface)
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
func (l *list) keepPreface(text string) {
	var lines []string
	for line := range strings.SplitSeq(events.Cut(text, events.MaxAlertDescription), "\n") {
		if line != "Alerts Firing:" && line != "**Firing**" && !strings.HasPrefix(line, "Value: ") {
			lines = append(lines, line)
		}
	}
	text = strings.TrimSpace(strings.Join(lines, "\n"))
	notes := l.shared(func(a member) fields { return a.Annotations })
	var values []string
	for _, name := range slices.Sorted(maps.Keys(notes)) {
		values = append(values, notes[name])
	}
	if !slices.Equal(strings.Fields(text), strings.Fields(strings.Join(values, " "))) {
		l.preface = text
	}
}

// textReader reads a list line by line.
type textReader struct {
	members  []member
	into     fields // the labels or annotations that it is in; nil: neither
	name     string // of the last of them, whose value may have more lines
	inLabels bool
	values   string // of the next member; Grafana writes them first
}

func (r *textReader) read(line string) {
	heading, rest, _ := strings.Cut(line, ": ")
	switch {
	case heading == "Value":
		r.values = rest
		return
	case line == "Labels:":
		r.enter(fields{})
		r.inLabels = true
		r.members = append(r.members, member{Labels: r.into, Annotations: fields{"values": r.values}})
		r.values = ""
		return
	case len(r.members) == 0:
		return
	}
	a := &r.members[len(r.members)-1]
	link := a.linkAfter(strings.TrimSuffix(heading, ":"))
	switch name, value, isPair := pairIn(line); {
	case line == "Annotations:":
		r.enter(a.Annotations)
	case link != nil:
		*link = text(rest)
		r.enter(nil)
	case isPair && r.into != nil && len(r.into) < mostFields:
		r.into[name] = value
		r.name = name
	case !isPair && r.name != "" && line != "" && len(r.into[r.name]) < events.MaxAlertDescription:
		r.into[r.name] += "\n" + line
	}
}

// enter begins a part of a member.
func (r *textReader) enter(part fields) {
	r.into = part
	r.name = ""
	r.inLabels = false
}

// linkAfter returns where the link after a heading belongs; nil if no link follows it.
func (a *member) linkAfter(heading string) *text {
	switch heading {
	case "Source":
		return &a.Generator
	case "Dashboard":
		return &a.Dashboard
	case "Panel":
		return &a.Panel
	case "Silence":
		return new(text) // Silences are made here.
	}
	return nil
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

// described returns a list without its headings, and without the labels that all of its alerts have.
func (l list) described(common fields) string {
	var b strings.Builder
	if l.isJSON {
		for _, a := range l.members {
			if one := a.report("").Alert; b.Len() <= events.MaxAlertDescription {
				b.WriteString(strings.TrimSpace(one.Title+"\n"+one.Description) + "\n\n")
			}
		}
		return b.String()
	}
	for line := range strings.SplitSeq(l.text, "\n") {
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
