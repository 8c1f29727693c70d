package letter

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Detail is how much a letter says. A mail server that rejects a mail for its text may accept a shorter one.
type Detail int

// The details, from the longest letter to the shortest.
const (
	Full          Detail = iota
	WithoutOutput        // without text from plugins and mail servers
	Bare                 // only host, test and state
)

// Details lists all of them, in the order in which they are tried.
var Details = []Detail{Full, WithoutOutput, Bare}

// cutShort explains why the letter has no output.
func cutShort(o Options) []string {
	if o.Detail == Full {
		return nil
	}
	return []string{"Shortened: the mail server rejected this mail while it contained the output of the plugins. To see the output: dmonitor why HOST/TEST"}
}

// withoutOutput returns a copy of the notice without text that comes from outside.
func withoutOutput(n events.Notice) events.Notice {
	if n.Bulletin != nil {
		return n
	}
	n.Outage.Votes, n.Outage.Where = slices.Clone(n.Outage.Votes), nil
	for i := range n.Outage.Votes {
		n.Outage.Votes[i].Output = ""
	}
	if a := n.Outage.Alert; a != nil {
		n.Outage.Alert = &events.Alert{Title: a.Title, Manual: a.Manual}
	}
	if n.Trouble != nil {
		t := *n.Trouble
		t.Reason, t.Checks = "", slices.Clone(t.Checks)
		for i := range t.Checks {
			t.Checks[i].Reason = ""
		}
		n.Trouble = &t
	}
	return n
}

// shorten applies the detail to the items.
func (o Options) shorten(items []Item) []Item {
	if o.Detail == Full {
		return items
	}
	items = slices.Clone(items)
	for i := range items {
		items[i].Notice, items[i].Failure = withoutOutput(items[i].Notice), ""
	}
	return items
}

// bare makes a letter of these lines alone.
func (l Letter) bare(subject string, lines ...string) Letter {
	for i := range lines {
		lines[i] = events.Cut(lines[i], maxLine)
	}
	l.Subject, l.Text, l.HTML = events.Cut(subject, maxSubject), strings.Join(lines, "\n")+"\n", ""
	return l
}
