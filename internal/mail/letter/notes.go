package letter

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// note is a note or a runbook in a letter about many outages.
type note struct {
	Heading string
	Lines   []string
	Link    string // of a runbook, instead of lines
	Links   []fact // of an alert
}

// notes returns all runbooks, then the notes of the checks, then those of the hosts. One that several have appears once, with their names.
func notes(items []Item) (all []note) {
	host := func(i *Item) string { return cleanName(i.Outage.Host) }
	for _, same := range shared(items, host, func(i *Item) string { return events.Cut(line(i.Runbook), maxReason) }) {
		all = append(all, note{Heading: "Runbook of " + same.Name + ":", Link: same.Value})
	}
	check := func(i *Item) string { return cleanName(i.Outage.Check.String()) }
	for _, same := range shared(items, check, func(i *Item) string { return i.Outage.Note }) {
		all = append(all, note{Heading: "Note on " + same.Name + ":", Lines: paragraph(same.Value, maxNoteLines, maxNote)})
	}
	for _, same := range shared(items, host, func(i *Item) string { return i.HostNote }) {
		all = append(all, note{Heading: "About " + same.Name + ":", Lines: paragraph(same.Value, maxNoteLines, maxNote)})
	}
	return all
}

// shared returns each text that the items have, with the names of all that have it, sorted by name.
func shared(items []Item, name, text func(*Item) string) (out []fact) {
	names := map[string][]string{}
	for i := range items {
		if t := text(&items[i]); line(t) != "" {
			names[t] = append(names[t], name(&items[i]))
		}
	}
	for t, of := range names {
		slices.Sort(of)
		out = append(out, fact{strings.Join(slices.Compact(of), ", "), t})
	}
	slices.SortFunc(out, func(a, b fact) int { return strings.Compare(a.Name+"\n"+a.Value, b.Name+"\n"+b.Value) })
	return out
}
