package letter

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// indent sets text from outside apart from the letter's own words.
const indent = "    "

// text writes the plain part.
func (v *view) text() string {
	var b strings.Builder
	put := func(prefix string, lines ...string) { putLines(&b, prefix, lines) }
	put("", wrap(strings.Join(v.Sentences, " "), width)...)
	putWheres(&b, v.Wheres)
	putAsides(&b, v.Asides)
	if v.Alert != nil {
		v.Alert.write(put)
	}
	if len(v.Facts)+len(v.Note)+len(v.HostNote) > 0 {
		put("", "")
	}
	putFacts(&b, v.Facts)
	if len(v.Note) > 0 {
		put("", "Note:")
		put(indent, v.Note...)
	}
	if len(v.HostNote) > 0 {
		put("", "About the host:")
		put(indent, v.HostNote...)
	}
	if v.Ack != "" {
		if v.AckAll > 0 && v.AckPage != "" {
			put("", "", fmt.Sprintf("To acknowledge all %d outages and stop their reminders:", v.AckAll))
			putPage(&b, v.AckPage)
			put("", "To acknowledge only this outage:")
		} else {
			put("", "", "To acknowledge it and stop the reminders:")
			putPage(&b, v.AckPage)
		}
		put(indent, v.Ack)
	}
	if v.Close != "" {
		put("", "", v.HowToClose()+":")
		put(indent, v.Close)
	}
	put("", "", "For details:")
	putPage(&b, v.Page)
	put(indent, v.Commands...)
	if v.State != stateRemoved && v.State != statePaused && v.Alert == nil && !v.alone { // Otherwise there are no votes to show.
		put("", "", "Result of each node:", "")
		v.table(put)
	}
	if len(v.Evidence) > 0 {
		put("", "")
	}
	putFacts(&b, v.Evidence)
	put("", "")
	put("", wrap(v.Foot, width)...)
	return b.String()
}

// putWheres writes where it breaks. That is part of the first paragraph, which channels show as ordinary text.
func putWheres(b *strings.Builder, wheres []fact) {
	for _, w := range wheres {
		putAsides(b, []string{w.sentence()})
	}
}

// putAsides writes each aside with its later lines indented.
func putAsides(b *strings.Builder, asides []string) {
	for _, a := range asides {
		lines := wrap(a, width-len(indent))
		putLines(b, "", lines[:min(1, len(lines))])
		putLines(b, indent, lines[min(1, len(lines)):])
	}
}

// putPage writes the address of a page on a line of its own, so that mail programs make it a link.
func putPage(b *strings.Builder, page string) {
	if page != "" {
		putLines(b, indent, []string{page})
	}
}

func putLines(b *strings.Builder, prefix string, lines []string) {
	for _, l := range lines {
		b.WriteString(strings.TrimRight(prefix+l, " ") + "\n")
	}
}

// putFacts writes facts with their names in a column.
func putFacts(b *strings.Builder, facts []fact) {
	for _, f := range facts {
		lines := wrap(f.Value, width-9)
		putLines(b, "", []string{fmt.Sprintf("%-8s %s", f.Name+":", strings.Join(lines[:min(1, len(lines))], ""))})
		putLines(b, "         ", lines[min(1, len(lines)):])
	}
}

// table writes the votes in columns, and under each the output of the plugin.
func (v *view) table(put func(prefix string, lines ...string)) {
	cells := [][]string{v.columns("node", "site", "vote", "status", "response time", "at ("+v.Zone+")")}
	for _, r := range v.Rows {
		cells = append(cells, v.columns(r.Node, r.Site, r.Vote, r.Status, r.ResponseTime, r.At))
	}
	widths := make([]int, len(cells[0]))
	for _, row := range cells {
		for i, c := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(c))
		}
	}
	for i, row := range cells {
		var l strings.Builder
		for j, c := range row {
			l.WriteString(c + strings.Repeat(" ", widths[j]-utf8.RuneCountInString(c)+2))
		}
		put("", l.String())
		if i > 0 {
			put(indent, v.Rows[i-1].Output...)
		}
	}
	if v.MoreRows > 0 {
		put("", fmt.Sprintf("and %d more %s", v.MoreRows, events.Plural(v.MoreRows, "node")))
	}
}

// columns leaves the site out where it says the same as the node.
func (v *view) columns(node, site string, rest ...string) []string {
	if v.ShowSite {
		return append([]string{node, site}, rest...)
	}
	return append([]string{node}, rest...)
}
