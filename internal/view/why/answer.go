package why

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Name is the name of a gate: a condition that must be true for people to be notified. Programs read it in --json, so it never changes;
// people read its Label.
type Name string

// The gates.
const (
	Configured Name = "configured"
	Checked    Name = "looked at"
	Seen       Name = "seen down"
	Able       Name = "judged"    // enough sites can judge it; otherwise it is blind
	Agreed     Name = "agreed"    // in one round
	Committed  Name = "committed" // the outage is in the log
	Wanted     Name = "to be told"
	Sent       Name = "sent"
)

// Names lists the gates in their order.
var Names = []Name{Configured, Checked, Seen, Able, Agreed, Committed, Wanted, Sent}

var labels = map[Name]string{Checked: "checked", Seen: "reported DOWN", Able: "enough nodes", Wanted: "notification due"}

// Label returns the name of the gate for people.
func (n Name) Label() string { return cmp.Or(labels[n], string(n)) }

// State is the result at a gate.
type State string

// The states.
const (
	Passed    State = "passed"
	Stopped   State = "stopped"
	Unclear   State = "unclear" // the evidence isn't stored, or can't be read
	Unreached State = "not reached"
)

// Gate is one gate, with its reason and its proof.
type Gate struct {
	Name       Name              `json:"gate"`
	State      State             `json:"state"`
	Why        string            `json:"why,omitempty"` // part of a sentence, for people
	Votes      []events.NodeVote `json:"votes,omitempty"`
	Remarks    []events.Remark   `json:"remarks,omitempty"`
	Silence    *events.Silence   `json:"silence,omitempty"`
	Deliveries []events.Delivery `json:"deliveries,omitempty"`
	Needless   bool              `json:"-"` // the gate means nothing for this outage

	lead string   // start of the answer if this is the last gate reached; empty: "not notified"
	more []string // further parts of Why, which the answer leaves out

	// Of the last gate:
	general []string // the parts of more that are about no single person
	queued  []string // recipients whose notification has no result yet
}

// Answer explains why people were notified, or why not.
type Answer struct {
	events.Check
	At       time.Time         `json:"at"`
	Answer   string            `json:"answer"`           // one sentence
	Notified bool              `json:"told"`             // somebody was notified
	Ended    Name              `json:"ended,omitempty"`  // the gate that stopped the notification; empty: none did
	Gates    []Gate            `json:"gates"`            // all of them, in their order
	Votes    []events.NodeVote `json:"votes"`            // of the round, or the latest results at that time; sorted by node
	Round    string            `json:"round,omitempty"`  // its id
	Outage   string            `json:"outage,omitempty"` // its id
	Unread   []Source          `json:"unread,omitempty"` // sources that could not be read

	State     events.CheckState `json:"state,omitempty"` // of the check; empty if the question is about the past, or about no configured check, such as an alert
	Obstacles string            `json:"-"`               // why the check is blind, if the answer is about an earlier outage

	Where  *events.Where  `json:"where,omitempty"`  // nil: the evidence allows no conclusion, or Unread has Diagnoses
	Traces []events.Trace `json:"traces,omitempty"` // sorted by node
	Over   bool           `json:"-"`                // the outage has ended, so Where is about the past

	Reply *cause.Reply `json:"reply,omitempty"` // only for people who have logged in

	FailedTries *FailedTries `json:"failed_tries,omitempty"` // nil: no stored result of about the hour before At has one

	Addresses string `json:"addresses,omitempty"` // see OtherAddress
	Changed   string `json:"changed,omitempty"`   // how the check was changed shortly before the outage
	board.Report

	People []Person `json:"-"` // programs read the deliveries of the last gate
	short  string   // Answer without what People say; empty: Answer is about one address, or nobody was notified
}

const deliveriesUnread = "the results of notifications can't be read"

// Explain checks the evidence at each gate, up to the first one that stops the notification.
func Explain(e Evidence) Answer {
	e.Deliveries = delivery.Verdicts(e.Deliveries)
	m := choose(&e)
	a := Answer{Check: e.Check, At: e.At, Votes: append([]events.NodeVote{}, m.votes...), Outage: m.outage(), Unread: e.Unread}
	a.Addresses, a.Changed = m.otherAddress(), m.changedBefore()
	a.Where, a.Traces = m.where()
	a.Reply = m.reply()
	a.FailedTries = e.FailedTries.Shown(e.Definition)
	a.Over = m.closed != nil
	if e.now() && e.Definition != nil && e.Alert == nil {
		a.State = e.Judgement.State
	}
	if e.isNow(events.StateBlind) && !m.isJudgedNow() {
		a.Obstacles = alike.Obstacles(e.obstacles())
	}
	if m.round != nil {
		a.Round = m.round.ID
	}
	var ended, unclear *Gate
	gates := []func() Gate{m.configured, m.checked, m.seen, m.judged, m.agreed, m.committed, m.wanted, m.sent}
	a.Report = e.Report
	if a.Alert != nil {
		a.Votes = a.Votes[:0]
		m.alertGates(gates)
	}
	for i, judge := range gates {
		g := Gate{State: Unreached}
		if ended == nil && (m.happened() || m.Warning != nil || i <= slices.Index(Names, Able)) { // The later gates only make sense if a node reported DOWN.
			g = judge()
		}
		if g.State == Stopped && i >= slices.Index(Names, Wanted) && e.lacks(Deliveries) { // People may have been notified anyway.
			g = Gate{State: Unclear, Why: deliveriesUnread, Remarks: g.Remarks, Silence: g.Silence, Deliveries: g.Deliveries}
		}
		g.Name = Names[i]
		switch {
		case g.State == Stopped:
			ended, a.Ended = &g, g.Name
		case g.State == Unclear && unclear == nil:
			unclear = &g
		}
		full := g
		full.Why = strings.Join(append([]string{g.Why}, g.more...), "; ")
		a.Gates = append(a.Gates, full)
	}
	last := a.Gates[len(a.Gates)-1]
	a.People = m.people(&last)
	switch {
	case ended != nil:
		a.Answer = ended.headline()
		if e.Flaky {
			a.Answer += "; but it fails again and again, which is a warning"
		}
	case last.State == Passed:
		a.Notified = true
		a.Answer = last.lead + ": " + m.whyNotified()
		if addresses := len(recipients(last.Deliveries)) + len(last.queued); addresses > 1 {
			a.short = tally(a.People) + ": " + m.whyNotified()
		}
	default:
		a.Answer = "unclear: " + unclear.Why
	}
	return a
}

// whyNotified returns the end of the answer if somebody was notified.
func (m *incident) whyNotified() string {
	if m.Warning != nil {
		return m.Sender() + " reported it as a warning, which wakes nobody"
	}
	return m.whySure()
}

// Decided reports whether the votes are those of a round that agreed.
func (a Answer) Decided() bool {
	return slices.ContainsFunc(a.Gates, func(g Gate) bool { return g.Name == Agreed && g.State == Passed })
}

func (g *Gate) headline() string {
	lead := g.lead
	if lead == "" {
		lead = "not notified"
	}
	return lead + ": " + g.Why
}
