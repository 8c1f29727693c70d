package source

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/uptime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// LongWaits returns a note if a check's `for` is longer than the `after` of a status page that shows it, one if a parent's is longer than
// that of a check behind it, and one if a sender's is as long as its `expire`. Each names the first such file, and counts the others. All
// may be on purpose, so they are no flaws.
func LongWaits(c events.Catalog) confdir.Problems {
	ofSenders := longerThanAlerts(c).note()
	if !anyCheckWaits(c) {
		return ofSenders
	}
	checks := c.Sorted()
	return slices.Concat(longerThanPages(c, checks).note(), longerThanChildren(c, checks).note(), ofSenders)
}

func anyCheckWaits(c events.Catalog) bool {
	for _, d := range c.Checks {
		if d.For > 0 {
			return true
		}
	}
	return false
}

// alike collects the files that deserve the same kind of note.
type alike struct {
	first confdir.Problem
	files map[string]bool
}

// add counts a file. Only the first one needs its words.
func (a *alike) add(file string, words func() (message, remedy string)) {
	if a.files == nil {
		a.files = map[string]bool{}
		a.first.File = file
		a.first.Message, a.first.Remedy = words()
	}
	a.files[file] = true
}

func (a alike) note() confdir.Problems {
	if len(a.files) == 0 {
		return nil
	}
	if others := len(a.files) - 1; others > 0 {
		a.first.Message += " (and " + events.Count(others, "other file") + ")"
	}
	return confdir.Problems{a.first}
}

func longerThanPages(c events.Catalog, checks []events.Definition) (found alike) {
	for _, d := range checks {
		for _, p := range c.Pages {
			if d.NoRecipients || d.For <= p.After || !shows(c, &p, d.Check) {
				continue
			}
			found.add(PlaceOf(d), func() (string, string) {
				return fmt.Sprintf("for: people are notified after %s, but the status page %s shows the outage after %s",
						inFile(d.For), p.Name, inFile(p.After)),
					fmt.Sprintf(`shorten it, or write "after: %s" into %s`, inFile(d.For), path.Join(confdir.StatusDir, p.Name, confdir.PageFile))
			})
		}
	}
	return found
}

func longerThanAlerts(c events.Catalog) (found alike) {
	for _, name := range slices.Sorted(maps.Keys(c.Inbound)) {
		in := c.Inbound[name]
		if in.NoRecipients || in.Expire == 0 || in.For < in.Expire {
			continue
		}
		found.add(path.Join(confdir.InboundDir, name), func() (string, string) {
			return fmt.Sprintf("for: people are notified after %s, but an alert that isn't repeated ends after %s, and notifies nobody",
				inFile(in.For), inFile(in.Expire)), "shorten it, or make expire longer"
		})
	}
	return found
}

func shows(c events.Catalog, p *events.StatusPage, check events.Check) bool {
	matches := func(pattern string) bool { return uptime.Match(&c, pattern, check) }
	return slices.ContainsFunc(p.Components, func(part events.Component) bool { return slices.ContainsFunc(part.Checks, matches) })
}

// longerThanChildren finds the parents that suppress nothing for a while, because nobody has been notified of them yet. A heartbeat check
// can't have the key, so it is no reason for a note.
func longerThanChildren(c events.Catalog, checks []events.Definition) (found alike) {
	parentsOf := cover.AllParents(&c)
	for _, child := range checks {
		if child.NoRecipients || beat.Is(child.Run) {
			continue
		}
		for _, check := range parentsOf[child.Host] {
			parent := c.Checks[check]
			if parent.For <= child.For {
				continue
			}
			found.add(PlaceOf(parent), func() (string, string) {
				return fmt.Sprintf("for: this parent waits %s, but %s behind it waits %s, so people hear of that check first",
						inFile(parent.For), child.Check, inFile(child.For)),
					fmt.Sprintf(`shorten it, or write "for: %s" into the checks behind it`, inFile(parent.For))
			})
		}
	}
	return found
}

// PlaceOf returns the file of a check, or its name if it has none.
func PlaceOf(d events.Definition) string { return cmp.Or(confdir.FileOf(d), d.Check.String()+OfPage) }

func inFile(m events.Millis) string { return confdir.Duration(m.Duration()) }
