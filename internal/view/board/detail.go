package board

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Detail is the present state of one check.
type Detail struct {
	State      State              `json:"state"`
	Warn       bool               `json:"warning,omitempty"`    // up, and a node reports a warning
	Definition *events.Definition `json:"definition,omitempty"` // nil: it isn't configured; what looks like a secret is masked
	Secrets    []string           `json:"secrets,omitempty"`    // the names of those that its plugin gets
	HostFile   events.HostFile    `json:"host_file"`
	Recipients []string           `json:"recipients"`
	Audience   string             `json:"-"` // see oncall.Audience
	Open       *Span              `json:"open,omitempty"`
	JustEnded  *Span              `json:"-"` // the outage that can still be acknowledged, although the check is up
	Quiet      *Quiet             `json:"quiet,omitempty"`
	Nodes      []NodeResult       `json:"nodes"` // sorted
	Conflicts  []events.Conflict  `json:"conflicts"`
	Voter      string             `json:"-"` // see events.Voter
	Flaky      string             `json:"-"` // the warning that it fails again and again
	NoBeatYet  bool               `json:"-"` // its job has never reported
	OneNode    bool               `json:"-"` // see Board.OneNode
	Outsiders  []string           `json:"-"` // see ignored
	NoSay      string             `json:"-"` // why nodes can't judge it if it is blind, or else why the votes of outsiders don't count
	Report
}

// Sign returns the name of the sign in front of the check's name.
func (d Detail) Sign() string { return sign(d.State, d.Warn) }

// NodeResult is the latest result of a check on one node.
type NodeResult struct {
	Node string `json:"node"`
	Cell
	Output string `json:"output"`

	// The board doesn't store these for thousands of checks; see AddDetails.
	Detail  string        `json:"detail,omitempty"`
	Address string        `json:"address,omitempty"`
	Perf    []events.Perf `json:"perf,omitempty"`
	Reply   string        `json:"-"` // only for people who have logged in

	SelfSigned bool `json:"-"` // see MayBeSelfSigned

	short string // the output as the board has it
}

// Folded reports whether the details are shown only on request. Those of a problem are shown at once, unless they would fill the screen.
func (n NodeResult) Folded() bool {
	lines := strings.Count(n.Detail, "\n") + 1
	return lines > 1 && n.Status == events.OK || lines > 20 || len(n.Detail) > 2000
}

// AddDetails adds the details of a stored result, if it says the same as the latest result of its node. Of several, the last one counts.
func (d *Detail) AddDetails(r *events.Result) {
	for i := range d.Nodes {
		if n := &d.Nodes[i]; n.Node == r.Node && n.Status == r.Status && n.short == cutOutput(r.Output) {
			n.Output, n.Detail, n.Address, n.Perf, n.Elapsed, n.Response = r.Output, r.Detail, r.Address(), r.Perf, r.Elapsed, r.Response
			n.Reply = r.Reply
			n.SelfSigned = MayBeSelfSigned(r)
		}
	}
}

// MayBeSelfSigned reports whether a check has failed as it would for a device's own certificate. Most of those also have the wrong name,
// or come from the device's own authority.
func MayBeSelfSigned(r *events.Result) bool {
	faults := []events.Fault{events.FaultSelfSigned, events.FaultWrongName, events.FaultUntrusted, events.FaultNoIntermediate}
	return r.Probe != nil && slices.Contains(faults, r.Probe.Fault)
}

// SelfSigned reports whether that is so in a valid result.
func (d Detail) SelfSigned() bool {
	return slices.ContainsFunc(d.Nodes, func(n NodeResult) bool { return n.SelfSigned && !n.Old })
}

// FailedReply returns the first valid result in which a web server explains its status; nil if there is none.
func (d Detail) FailedReply() *NodeResult {
	for _, n := range d.Nodes {
		if n.Reply != "" && !n.Old {
			return &n
		}
	}
	return nil
}

// Votes returns the latest results that are still valid, as votes.
func (d *Detail) Votes() (votes []events.NodeVote) {
	for _, n := range d.Nodes {
		if !n.Old {
			votes = append(votes, events.NodeVote{Node: n.Node, Vote: n.Status.Vote(), Status: n.Status, Address: n.Address})
		}
	}
	return votes
}

// Detail returns the present state of a check.
func (b *Board) Detail(c events.Check, now time.Time) Detail {
	d := Detail{Quiet: b.Quiet(c, now), HostFile: b.catalog.Hosts[c.Host], Nodes: []NodeResult{}, Conflicts: []events.Conflict{}}
	haveSites := false
	for _, p := range b.nodes { // also those that are away: the word must not change with them
		haveSites = haveSites || p.Site != p.Node
	}
	d.Voter = events.Voter(haveSites)
	def, ok := b.catalog.Checks[c]
	if ok {
		def.Run, d.Secrets, _ = def.Shown()
		d.Definition = &def
	}
	for _, s := range b.spans {
		if s.Check == c && s.Closed.IsZero() && !s.Opened.IsZero() {
			one := *s
			one.Quiet, one.Together = d.Quiet, b.Together(c.Host)
			one.Where = b.WhereNow(s, now)
			d.Open, d.Report = &one, s.Report
		}
	}
	d.JustEnded = b.justEnded(c, now)
	j, up := b.Judgements(now)(c), b.up(now)
	d.State, d.Warn = stateOf[j.State], j.State == events.StateWarning
	d.NoBeatYet = j.AwaitsBeat
	d.Outsiders = ignored(&j)
	d.NoSay = alike.Outsiders(d.Outsiders...)
	if j.State == events.StateBlind {
		d.NoSay = alike.Obstacles(j.Obstacles)
	}
	d.OneNode = b.OneNode(now)
	if f := b.findings[found{events.FindingWarning, c}]; f.Alert != nil && d.Open == nil {
		d.State, d.Warn, d.Report = OK, true, Report{f.ReportedBy, f.Alert}
	}
	if f, lasts := b.flaky(c); lasts {
		d.Flaky = f.Output
	}
	d.Recipients = append([]string{}, d.In(b.catalog, c).RecipientsOf(c)...)
	d.Audience = oncall.Audience(d.In(b.catalog, c), c)
	for _, s := range b.results[c] {
		old := def.Stale(now.Sub(s.at)) || len(up) > 0 && !up[s.node]
		cell := Cell{Status: s.status, Time: s.at, Old: old, Elapsed: s.elapsed, Response: s.response}
		d.Nodes = append(d.Nodes, NodeResult{Node: s.node, Cell: cell, Output: s.output, short: s.output})
	}
	slices.SortFunc(d.Nodes, func(a, b NodeResult) int { return strings.Compare(a.Node, b.Node) })
	for _, conflict := range b.catalog.Conflicts {
		if conflict.Check == c {
			d.Conflicts = append(d.Conflicts, conflict)
		}
	}
	return d
}

// Spans lists all outages, the newest first.
func (b *Board) Spans() []Span {
	out := []Span{}
	for _, s := range b.spans {
		if !s.Opened.IsZero() {
			out = append(out, *s)
		}
	}
	slices.SortFunc(out, func(a, b Span) int { return cmp.Or(b.Opened.Compare(a.Opened), strings.Compare(a.Outage, b.Outage)) })
	return out
}

// Outages returns an outage by its id. If the board doesn't have it, the Span has only the id.
func (b *Board) Outages(id string) Span {
	if s := b.spans[id]; s != nil {
		return *s
	}
	return Span{Outage: id, Notifications: []Notification{}, Remarks: []events.Remark{}, Votes: []events.NodeVote{}}
}

// Happened returns an event of an outage as text for people.
func Happened(e events.Event) string {
	switch e {
	case events.Opened:
		return "DOWN"
	case events.Closed:
		return "UP"
	default:
		return string(e)
	}
}

// Step is one entry in the history of an outage.
type Step struct {
	Time time.Time `json:"time"`
	Kind string    `json:"kind"` // an event, a kind of remark, or an outcome
	Text string    `json:"text"`
	By   string    `json:"by,omitempty"`
}

// Story returns the history of an outage, oldest first.
func (s Span) Story(closing *events.Outage) []Step {
	out := []Step{{s.Opened, string(events.Opened), s.Reason, ""}}
	if closing != nil {
		out = append(out, Step{closing.Time, string(closing.Event), closing.Reason, closing.By})
	}
	for _, r := range s.Remarks {
		out = append(out, stepOf(r))
	}
	var ends []Step // Of one message about both, the end is recorded before the beginning.
	for _, t := range s.Notifications {
		text := fmt.Sprintf("notified %s: %s", t.Recipient, Happened(t.Event))
		if t.Outcome == events.Failed {
			text = fmt.Sprintf("could not notify %s: %s", t.Recipient, t.Answer)
		} else if t.noCall {
			text = fmt.Sprintf("did not call %s: %s", t.Recipient, Happened(t.Event))
		}
		step := (Step{t.Time, string(t.Outcome), text, ""})
		if t.Event.Ends() {
			ends = append(ends, step)
		} else {
			out = append(out, step)
		}
	}
	out = append(out, ends...)
	slices.SortStableFunc(out, func(a, b Step) int { return a.Time.Compare(b.Time) })
	return out
}
