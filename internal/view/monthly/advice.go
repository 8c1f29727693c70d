package monthly

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// WithAdvice returns a report on who was on call as people should see it today. The logs only say which `for` would have spared outages.
// The configuration says into which file it belongs, and whether there is one that can have it.
func WithAdvice(r shifts.Report, c events.Catalog) shifts.Report {
	r.Checks = slices.Clone(r.Checks)
	for i := range r.Checks {
		l := &r.Checks[i]
		l.File, l.ForNow = fileFor(l, c)
		l.Kind = kindOf(l, c)
		l.Parent = l.For > 0 && isParent(l.Check, c)
		if l.File == "" {
			l.For, l.Spared = 0, 0
		}
	}
	return r
}

// isParent reports whether a check is a parent of some host.
func isParent(check events.Check, c events.Catalog) bool {
	for host, h := range c.Hosts {
		namesIt := slices.Contains(h.Parents, check.Host) || slices.Contains(h.Parents, check.String())
		if namesIt && slices.Contains(cover.Parents(&c, host, c.Matching), check) {
			return true
		}
	}
	return false
}

// kindOf returns the kind of the source that has the file of a check or a sender. Each kind is tried in its own way.
func kindOf(l *shifts.Loud, c events.Catalog) events.SourceKind {
	from := c.Checks[l.Check].From
	if l.Sender != "" {
		from = c.Inbound[l.Sender].From
	}
	if from == events.StoreName {
		return events.SourcePage
	}
	if i := slices.IndexFunc(c.Sources, func(s events.Source) bool { return s.Name == from }); i >= 0 {
		return c.Sources[i].Kind
	}
	return events.SourceNode
}

// fileFor returns the file that decides how long a check or an alert waits, and what it says. There is none for a heartbeat check, for
// what a person has reported, and for what was removed.
func fileFor(l *shifts.Loud, c events.Catalog) (file string, wait events.Millis) {
	if sender, exists := c.Inbound[l.Sender]; exists {
		return confdir.InboundDir + "/" + l.Sender, sender.For
	}
	d, exists := c.Checks[l.Check]
	if !exists || l.Sender != "" || beat.Is(d.Run) {
		return "", 0
	}
	return source.PlaceOf(d), d.For
}
