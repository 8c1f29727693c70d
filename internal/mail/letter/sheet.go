package letter

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxLine limits a row of a list in the text, in bytes. It is far below the limit for a line of a mail.
const maxLine = 500

// sheet is a letter that isn't about one outage: a few sentences, and a list with one item per line. All text in it is clean.
type sheet struct {
	Title     string // the subject
	Sentences []string
	Wheres    []fact   // where it breaks
	Asides    []string // what is odd about this letter, such as that it is late
	Facts     []fact
	Heading   string // of the list
	Rows      [][]string
	More      string // what the list leaves out
	Notes     []note
	Ask       string // the words before the answers
	Answers   []fact // addresses that acknowledge outages, with their names
	forAll    bool   // the one answer is for the whole letter, and its name is a button's label
	Effect    string // of the only answer; empty: it stops the reminders
	Page      string // with more about it; empty: none
	Commands  []string
	Foot      string
	tone      tone
}

// text writes the plain part. Rows are not wrapped, so a search for a check finds everything about it on one line.
func (s *sheet) text() string {
	var b strings.Builder
	put := func(prefix string, lines ...string) { putLines(&b, prefix, lines) }
	put("", wrap(strings.Join(s.Sentences, " "), width)...)
	putWheres(&b, s.Wheres)
	putAsides(&b, s.Asides)
	if len(s.Facts) > 0 {
		put("", "")
	}
	putFacts(&b, s.Facts)
	if len(s.Answers) > 0 { // Before the list, which may be long.
		put("", "", s.Ask)
	}
	for _, a := range s.Answers {
		put(indent, a.Name, a.Value)
	}
	if len(s.Rows) > 0 {
		put("", "", s.Heading, "")
	}
	for _, r := range s.Rows {
		put("  ", events.Cut(strings.Join(r, "  "), maxLine))
	}
	if s.More != "" {
		put("", s.More)
	}
	for _, n := range s.Notes {
		put("", "")
		put("", wrap(n.Heading, width)...)
		putPage(&b, n.Link)
		put(indent, n.Lines...)
		for _, l := range n.Links {
			put(indent, l.Name+":", inText(l.Value))
		}
	}
	if len(s.Commands) > 0 {
		put("", "", "For details:")
		putPage(&b, s.Page)
		put(indent, s.Commands...)
	}
	put("", "")
	put("", wrap(s.Foot, width)...)
	return b.String()
}
