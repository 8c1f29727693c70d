package letter

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a short message about several outages. They apply after folding.
const (
	shortOpenRows  = 6
	shortEndedRows = 3
	shortNames     = 4
)

// many describes several outages, folded: first what is down, then what has ended.
func (s *short) many(lines []*outageLine) {
	var open, ended []fold.Outage
	for _, x := range latest(lines) {
		o := fold.Of(cmp.Or(x.opened, x.closed))
		o.Apart = x.state()
		if x.acknowledged != nil {
			o.Apart += " (" + acknowledgedBy(x.acknowledged) + ")"
		}
		if why := whyEnded(x.closed); why != "" {
			o.Apart += " (" + why + ")"
		}
		if x.hasEnded() {
			o.Output = ""
			ended = append(ended, o)
		} else {
			open = append(open, o)
		}
	}
	openRows := fold.Rows(s.catalog, open)
	endedRows := fold.Rows(s.catalog, ended)
	s.add(s.Extent)
	if s.Host != nil {
		s.add(s.Host.news(lines))
	}
	if all := slices.Concat(openRows, endedRows); len(all) == 1 && len(all[0].Hosts()) > 1 {
		s.onlyRow(all[0])
	} else {
		s.rows(openRows, shortOpenRows, "DOWN")
		s.rows(endedRows, shortEndedRows, "over")
	}
	if len(openRows) > 0 {
		s.add("Since", s.clock(openRows[0].Outages[0].Opened)+".")
	}
}

// onlyRow describes a message whose outages are all equal.
func (s *short) onlyRow(r fold.Row) {
	s.title = line(r.Outages[0].Apart + " " + brief(r.Name()) + " on " + r.Where(nil))
	text := few(r.Hosts())
	if cause := firstLineOf(r.Cause()); cause != "" {
		text += ": " + cause
	}
	s.add(text)
}

func (s *short) rows(all []fold.Row, most int, state string) {
	shown, left := fold.Limit(all, most, fold.Row.Kind)
	for _, r := range shown {
		names := ""
		if hosts := r.Hosts(); len(hosts) > 1 {
			names = "(" + few(hosts) + ")"
		}
		s.add(r.Outages[0].Apart, events.Cut(r.Line(nil), maxLine), names)
	}
	more := 0
	for _, r := range left {
		more += len(r.Outages)
	}
	if more > 0 {
		s.add(fmt.Sprintf("%d more %s %s.", more, isOrAre(more), state))
	}
}

// few lists the first names, and counts the others.
func few(names []string) string {
	if len(names) <= shortNames {
		return strings.Join(names, ", ")
	}
	return phrase.Few(names, shortNames-1)
}
