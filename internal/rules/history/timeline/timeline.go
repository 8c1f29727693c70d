// Package timeline tells the story of several outages as one list, for the morning after.
//
// What happens alike within a minute is one line: thirty hosts that fail, one press that acknowledges them, and their notifications.
// A failed notification is never folded with those that were sent, and different comments are never folded.
package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	together    = time.Minute // how long after its first fact a line takes more
	mostDetails = 50          // of one line
)

// Outage is one outage from its beginning to its end.
type Outage struct {
	ID      string
	Host    string
	Name    string // of the test, or the title of an alert
	Output  string // at its beginning
	Opened  time.Time
	Ended   time.Time // zero: it is open
	Removed bool      // it has ended without a recovery
}

func (o *Outage) subject() string { return o.Host + "/" + o.Name }

// Line is an entry of the timeline.
type Line struct {
	Time    time.Time
	Kind    string // an event, a kind of remark, or the outcome of a delivery
	Text    string
	Details []Line // what is folded into it; none if that is only one fact
	More    int    // details that are left out
}

// Total returns for how long at least one of the outages was open.
func Total(outages []Outage, now time.Time) (total time.Duration) {
	var counted time.Time
	for _, o := range slices.SortedFunc(slices.Values(outages), func(a, b Outage) int { return a.Opened.Compare(b.Opened) }) {
		from, until := moment.Later(o.Opened, counted), cmp.Or(o.Ended, now)
		if until.After(from) {
			total += until.Sub(from)
			counted = until
		}
	}
	return total
}

// Of returns the timeline of some outages, the oldest line first. It ignores the remarks and deliveries of other outages.
func Of(outages []Outage, remarks []events.Remark, deliveries []events.Delivery) []Line {
	facts := factsOf(outages, remarks, deliveries)
	slices.SortStableFunc(facts, func(a, b fact) int { return a.at.Compare(b.at) })
	var groups []*group
	latest := map[topic]*group{}
	place := map[string]int{} // by subject: the last line that says how it stands
	for _, f := range facts {
		g := latest[f.topic]
		subject := f.outage.subject()
		// Suppose a check is down, up and down again within a minute. Its last line must say that it is down.
		fits := g != nil && f.at.Sub(g.facts[0].at) <= together && g.place >= place[subject]
		if !fits {
			g = &group{place: len(groups)}
			groups = append(groups, g)
			latest[f.topic] = g
		}
		g.facts = append(g.facts, f)
		if f.recipient == "" {
			place[subject] = g.place
		}
	}
	lines := make([]Line, len(groups))
	for i, g := range groups {
		lines[i] = g.line()
	}
	return lines
}

// group is the facts of one line.
type group struct {
	place int
	facts []fact
}

func (g *group) line() Line {
	l := lineOf(g.facts)
	if len(g.facts) == 1 {
		return l
	}
	for i := range min(len(g.facts), mostDetails) {
		l.Details = append(l.Details, lineOf(g.facts[i:i+1]))
	}
	l.More = len(g.facts) - len(l.Details)
	return l
}

// lineOf describes facts of one topic: "Notified ann and bob of DOWN db1/ssh".
func lineOf(facts []fact) Line {
	first := facts[0]
	words := []string{first.verb}
	if first.recipient != "" {
		words = append(words, alike.List(distinct(facts, func(f fact) string { return f.recipient })), "of", first.news)
	}
	words = append(words, alike.Few(distinct(facts, func(f fact) string { return f.outage.subject() })))
	text := strings.Join(words, " ")
	usual, reasons := fold.Usual(facts, func(f fact) (string, string) { return f.outage.Host, f.reason })
	if reasons > 0 {
		text += ": " + sharedReason(usual)
	}
	if reasons > 1 {
		text += fmt.Sprintf(" (and %s)", events.Count(reasons-1, "other reason"))
	}
	return Line{Time: first.at, Kind: first.kind, Text: strings.Join(strings.Fields(text), " ")}
}

// sharedReason returns what facts with the same reason say. It leaves out what differs from host to host: "… MB left".
func sharedReason(facts []fact) string {
	if len(distinct(facts, func(f fact) string { return f.reason })) == 1 {
		return facts[0].reason
	}
	var row fold.Row
	for _, f := range facts {
		row.Outages = append(row.Outages, fold.Outage{Output: f.reason})
	}
	return row.Cause()
}

// distinct returns one text of each fact, in their order, without empty and repeated ones.
func distinct(facts []fact, textOf func(fact) string) (all []string) {
	seen := map[string]bool{"": true}
	for _, f := range facts {
		if text := textOf(f); !seen[text] {
			seen[text] = true
			all = append(all, text)
		}
	}
	return all
}
