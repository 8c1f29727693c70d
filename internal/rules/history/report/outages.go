package report

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxEvidence limits the evidence of an outage, in bytes: a report may have thousands.
const maxEvidence = 500

// Outage is one outage of a month, with its evidence.
type Outage struct {
	events.Check
	Opened    time.Time     `json:"opened"`
	Ended     time.Time     `json:"ended,omitzero"` // zero if it isn't over
	Removed   bool          `json:"removed,omitempty"`
	Down      events.Millis `json:"down_ms"`                // as far as it lay in the month, outside silences and maintenance windows
	Silenced  events.Millis `json:"silenced_ms,omitempty"`  // as far as it lay in the month, in a silence or a maintenance window
	Uncounted events.Millis `json:"uncounted_ms,omitempty"` // the rest of it in the month: blind, or not monitored
	Agree     int           `json:"agree,omitempty"`        // sites needed
	Sites     int           `json:"sites,omitempty"`        // sites that reported DOWN
	Evidence  string        `json:"evidence,omitempty"`     // what each node reported at the beginning; empty if the log has forgotten it
	End       string        `json:"end,omitempty"`          // what each node reported at the end

	HaveSites bool `json:"-"` // otherwise the text calls the sites nodes
	joined    bool // it began before its host joined the group, so it has no evidence
}

// outage is an outage that the ledger has read about.
type outage struct {
	Outage
	proven bool // its opening was read
}

// AddOutage adds an event. For an outage that began before the month, the last event of its check is enough.
func (l *Ledger) AddOutage(o events.Outage) {
	if !o.Opened.Before(l.until) || o.Alert != nil { // Alerts have no availability.
		return
	}
	known := l.outages[o.Outage]
	if known == nil {
		known = &outage{Check: o.Check, Opened: o.Opened}
		l.outages[o.Outage] = known
	}
	if paired, ends := (past.Outage{Until: known.Ended, Removed: known.Removed}).With(&o); ends {
		known.Ended, known.Removed, known.End = paired.Until, paired.Removed, evidence(o.Votes)
	}
	l.AddOpening(o)
}

// AddOpening adds the opening of an outage that the ledger knows from its end.
func (l *Ledger) AddOpening(o events.Outage) {
	if known := l.outages[o.Outage]; known != nil && o.Event == events.Opened {
		known.proven, known.Agree, known.Sites, known.Evidence = true, o.Agree, len(o.Witnesses(events.Down)), evidence(o.Votes)
		known.HaveSites = events.HaveSites(o.Votes)
	}
}

// Unproven returns when the first of those outages began whose opening wasn't read. Zero: there are none.
func (l *Ledger) Unproven() (first time.Time) {
	for _, o := range l.outages {
		if !o.proven && l.concerns(o) && (first.IsZero() || o.Opened.Before(first)) {
			first = o.Opened
		}
	}
	return first
}

// concerns reports whether a part of the outage lay in the month.
func (l *Ledger) concerns(o *outage) bool { return o.Ended.IsZero() || o.Ended.After(l.from) }

// evidence lists what each node reported: "DOWN fra, nyc: connection refused; UP sgp: OK".
func evidence(votes []events.NodeVote) string {
	type said struct {
		vote events.Vote
		text string
	}
	var order []said
	nodes := map[said][]string{}
	for _, v := range votes {
		if v.Vote == events.None {
			continue
		}
		first, _, _ := strings.Cut(v.Output, "\n")
		s := said{v.Vote, events.CleanText(first, maxEvidence/3)}
		if nodes[s] == nil {
			order = append(order, s)
		}
		nodes[s] = append(nodes[s], v.Node)
	}
	slices.SortStableFunc(order, func(a, b said) int { return cmp.Compare(a.vote, b.vote) }) // down, up
	var parts []string
	for _, s := range order {
		part := strings.ToUpper(string(s.vote)) + " " + strings.Join(nodes[s], ", ")
		if s.text != "" {
			part += ": " + s.text
		}
		parts = append(parts, part)
	}
	return events.CleanText(strings.Join(parts, "; "), maxEvidence)
}

// begin identifies an outage of a check by the second in which it began, or the month did.
type begin struct {
	events.Check
	second int64
}

// outagesByCheck returns the outages of each check, the oldest first, without their times. Those that the log has forgotten come from the stored totals.
func (l *Ledger) outagesByCheck() map[events.Check][]Outage {
	all := map[events.Check][]Outage{}
	begins := map[begin]bool{}
	for _, o := range l.outages {
		if !l.concerns(o) {
			continue
		}
		all[o.Check] = append(all[o.Check], o.Outage)
		begins[begin{o.Check, moment.Later(o.Opened, l.from).Unix()}] = true
	}
	for c, t := range l.stored {
		for _, o := range t.Longest {
			if !begins[begin{c, o.From.Unix()}] {
				all[c] = append(all[c], Outage{Check: c, Opened: o.From, Ended: o.Until})
			}
		}
	}
	for _, some := range all {
		slices.SortFunc(some, func(a, b Outage) int { return a.Opened.Compare(b.Opened) })
	}
	return all
}

// longest returns the longest outages of a check for its totals.
func (l *Ledger) longest(all []Outage) (out []events.MonthOutage) {
	all = slices.Clone(all)
	length := func(o Outage) time.Duration { return l.during(&o).length() }
	slices.SortStableFunc(all, func(a, b Outage) int { return cmp.Compare(length(b), length(a)) })
	for _, o := range all[:min(len(all), events.MaxMonthOutages)] {
		from := moment.Later(o.Opened, l.from)
		out = append(out, events.MonthOutage{From: from, Until: from.Add(length(o))})
	}
	slices.SortFunc(out, func(a, b events.MonthOutage) int { return a.From.Compare(b.From) })
	return out
}
