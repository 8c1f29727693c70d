package inbound

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The templates write each member as "Labels:", pairs, "Annotations:", pairs, and links such as "Source:". They escape nothing, so an
// annotation may have such lines, too. A line is a heading only if the lines around it are as a template writes them.

const (
	labelsHeading = "Labels:"
	notesHeading  = "Annotations:"
	valuesHeading = "Value: " // Grafana writes it before a member.
	sourceLink    = "Source"
)

// lines are a part of a list in text form.
type lines []string

func isFiringHeading(line string) bool   { return line == "Alerts Firing:" || line == "**Firing**" }
func isResolvedHeading(line string) bool { return line == "Alerts Resolved:" || line == "**Resolved**" }

// isGap reports whether a line may stand between two members.
func isGap(line string) bool { return line == "" || strings.HasPrefix(line, valuesHeading) }

// pairIn reads a line of a list of labels or annotations.
func pairIn(line string) (name, value string, ok bool) {
	pair, isItem := strings.CutPrefix(line, " - ")
	name, value, ok = strings.Cut(pair, " = ")
	if !ok {
		name, ok = strings.CutSuffix(pair, " =")
	}
	return name, value, ok && isItem
}

func isPair(line string) bool {
	_, _, ok := pairIn(line)
	return ok
}

// linkIn reads a line that has only a heading and an address, which may be empty.
func linkIn(line string) (heading, address string, ok bool) {
	heading, address, ok = strings.Cut(line, ":")
	address = strings.TrimSpace(address)
	return heading, address, ok && new(member).linkAfter(heading) != nil && !strings.Contains(address, " ")
}

func isLink(line string) bool {
	_, _, ok := linkIn(line)
	return ok
}

// withoutGap returns the lines from the first one that isn't a gap.
func (t lines) withoutGap() lines {
	for len(t) > 0 && isGap(t[0]) {
		t = t[1:]
	}
	return t
}

// hasLabels reports whether the lines begin with a list of labels.
func (t lines) hasLabels() bool { return len(t) > 1 && t[0] == labelsHeading && isPair(t[1]) }

// isMember reports whether the lines begin with labels and annotations, as far as the text goes.
func (t lines) isMember() bool {
	if len(t) == 0 || t[0] != labelsHeading {
		return false
	}
	for _, line := range t[1:] {
		if line == labelsHeading || isLink(line) || line == notesHeading {
			return line == notesHeading && t.hasLabels()
		}
	}
	return true
}

// firstMember returns where the members begin. Opsgenie's description has the common annotations before them.
func (t lines) firstMember() int {
	for i, line := range t {
		if isFiringHeading(line) && t[i+1:].withoutGap().hasLabels() {
			return len(t) - len(t[i+1:].withoutGap())
		}
	}
	for i := range t {
		if t[i:].hasLabels() {
			return i
		}
	}
	return len(t)
}

// sections are the members of a text, each with its lines.
type sections struct {
	firing   []lines
	resolved lines // what follows the heading of the resolved members; nil without it
}

// split finds the members. With needsLink, the annotations of each one go on up to a link, as in the default templates.
func (t lines) split(needsLink bool) (s sections) {
	first := t.firstMember()
	if first == len(t) {
		return s
	}
	start := t.withValues(first)
	inNotes, afterLink := false, false
	for i := first + 1; i < len(t) && len(s.firing) <= MaxGroup; i++ {
		mayEnd := afterLink || !needsLink
		switch line := t[i]; {
		case line == labelsHeading && (!inNotes || mayEnd && t[i:].isMember()):
			s.firing = append(s.firing, t[start:t.withValues(i)])
			start = t.withValues(i)
			inNotes = false
		case isResolvedHeading(line) && (!inNotes || mayEnd && t[i+1:].mayBeMembers()):
			return sections{firing: append(s.firing, t[start:i]), resolved: t[i+1:]}
		case line == notesHeading:
			inNotes = true
		}
		if !isGap(t[i]) {
			afterLink = isLink(t[i])
		}
	}
	s.firing = append(s.firing, t[start:])
	return s
}

// mayBeMembers reports whether the lines begin with a member, or are cut before that shows.
func (t lines) mayBeMembers() bool {
	t = t.withoutGap()
	return len(t) <= 1 || t.isMember()
}

// withValues returns where the member begins whose labels are at i.
func (t lines) withValues(i int) int {
	if i > 0 && strings.HasPrefix(t[i-1], valuesHeading) {
		return i - 1
	}
	return i
}

// firstLink returns where the links of a member begin: after its last pair, and at its last source if it has one.
func (t lines) firstLink() int {
	first := len(t)
	for i, line := range slices.Backward(t) {
		heading, _, ok := linkIn(line)
		switch {
		case isPair(line):
			return first
		case ok && heading == sourceLink:
			return i
		case ok:
			first = i
		}
	}
	return first
}

// member reads the lines of one member. inLabels means that nothing follows its labels, so they may be cut.
func (t lines) member() (a member, inLabels bool) {
	a = member{Labels: fields{}, Annotations: fields{"values": ""}}
	if values, ok := strings.CutPrefix(t[0], valuesHeading); ok {
		a.Annotations["values"] = values
	}
	links := t.firstLink()
	for _, line := range t[links:] {
		if heading, address, ok := linkIn(line); ok {
			*a.linkAfter(heading) = text(address)
		}
	}
	notes := slices.Index(t[:links], notesHeading)
	if notes < 0 {
		t[:links].readPairs(a.Labels)
		return a, links == len(t)
	}
	t[:notes].readPairs(a.Labels)
	t[notes+1 : links].readPairs(a.Annotations)
	return a, false
}

// readPairs reads labels or annotations, whose values may have several lines. If a value has a heading, the pairs below it are its text, up
// to one that gives the alert its title.
func (t lines) readPairs(into fields) {
	var last string
	inText := false
	for _, line := range t {
		name, value, ok := pairIn(line)
		isTitle := name == "summary" || name == "title"
		switch {
		case ok && len(into) >= mostFields:
			return
		case ok && (!inText || isTitle):
			into[name] = value
			last = name
			inText = false
		case last != "" && line != "" && len(into[last]) < events.MaxAlertDescription:
			into[last] += "\n" + line
			inText = inText || line == labelsHeading || line == notesHeading
		}
	}
}

// linkAfter returns where the link after a heading belongs; nil if no link follows it.
func (a *member) linkAfter(heading string) *text {
	switch heading {
	case sourceLink:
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
