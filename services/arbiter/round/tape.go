package round

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// tape has everything that decided one round: what was known about the check when the round started, and all inputs since that
// concerned it. Replay gives them to Apply again. Recording starts with a round, so it costs nothing between rounds. A tape is
// stored as JSON, and no field may ever change its meaning.
//
// It leaves out what can't affect a decision: the recipients and the plugin's arguments, those parts of results that are not in a
// vote, and the nodes' other plugins.
type tape struct {
	Start    time.Time         `json:"start"`
	Def      events.Definition `json:"def"`
	Nodes    []tapeNode        `json:"nodes,omitempty"` // that were up, sorted
	Words    []tapeResult      `json:"words,omitempty"`
	Outage   *tapeOutage       `json:"outage,omitempty"`
	LastDown time.Time         `json:"last_down,omitzero"`
	Slept    *tapeSlept        `json:"slept,omitempty"`
	Inputs   []tapeInput       `json:"inputs"`

	Outsiders bool `json:"outsiders,omitempty"` // the rule for outsiders held; false only in stored rounds of 1.3, and from beside it

	size int // estimated, in bytes
}

// tapeNode is a node that was up.
type tapeNode struct {
	Node string `json:"node"`
	Site string `json:"site"`
	Able bool   `json:"able,omitempty"` // it could run the check's plugin
}

// tapeResult has those parts of a lastResult that matter in a round. The ids of earlier results are not needed: results that
// arrive twice or were overtaken are not recorded as inputs.
type tapeResult struct {
	Node    string         `json:"node"`
	Site    string         `json:"site"`
	Status  events.Status  `json:"status,omitempty"`
	Arrived time.Time      `json:"arrived,omitzero"`
	Live    bool           `json:"live,omitempty"`
	Vote    events.Vote    `json:"vote,omitempty"`
	Voted   time.Time      `json:"voted,omitzero"`
	Since   bool           `json:"since,omitempty"`
	Awaited uint64         `json:"awaited,omitempty"`
	Reach   standing.Reach `json:"reach,omitzero"`
}

// tapeOutage has those parts of an open outage that matter in a round that may close it.
type tapeOutage struct {
	Outage string    `json:"outage"`
	Opened time.Time `json:"opened"`
	Round  string    `json:"round,omitempty"`
}

// tapeSlept is Slept for one check.
type tapeSlept struct {
	From   time.Time `json:"from"`
	To     time.Time `json:"to"`
	Looked time.Time `json:"looked,omitzero"`
}

// tapeInput is one input, and how long after the start it arrived. At most one other field is set (with History also Came).
// Without any, it is a Tick.
type tapeInput struct {
	At      time.Duration      `json:"at,omitempty"` // in nanoseconds
	Arrived *events.Result     `json:"arrived,omitempty"`
	History *events.Result     `json:"history,omitempty"`
	Came    time.Time          `json:"came,omitzero"` // of History
	Present *tapeNode          `json:"present,omitempty"`
	Gone    string             `json:"gone,omitempty"`
	Def     *events.Definition `json:"def,omitempty"`
	Removed bool               `json:"removed,omitempty"`
	Slept   *tapeSlept         `json:"slept,omitempty"`
}

// record starts a tape. The result that starts the round has already been stored; s.previous is the result of its node before
// that one.
func (s *State) record(c *check, def *events.Definition, r *events.Result, now time.Time) *tape {
	t := &tape{Start: now, Def: lean(*def), Nodes: s.tapeNodes(c), LastDown: c.lastDown.Round(0), Slept: s.slept.of(c.Check)}
	t.Outsiders = !s.countsEveryVote
	for _, w := range c.results {
		if w.node == r.Node {
			w = &s.previous
		}
		t.Words = append(t.Words, tapeResult{
			Node: w.node, Site: w.site, Status: w.status, Arrived: t.inRound(w.arrived), Live: w.live, Vote: w.vote,
			Voted: t.inRound(w.voted), Since: w.sinceOpened, Awaited: w.awaited, Reach: w.reach,
		})
	}
	if c.outage != nil {
		t.Outage = &tapeOutage{Outage: c.outage.Outage, Opened: c.outage.Opened, Round: c.outage.Round}
	}
	t.add(tapeInput{Arrived: r}, now)
	return t
}

// inRound converts an earlier time to the clock of the round: the same distance before its start.
func (t *tape) inRound(old time.Time) time.Time {
	if old.IsZero() {
		return old
	}
	return t.Start.Add(old.Sub(t.Start))
}

// add adds an input. If the tape becomes too long, it is emptied.
func (t *tape) add(in tapeInput, now time.Time) {
	if t == nil || t.size > maxSize {
		return
	}
	in.At = now.Sub(t.Start)
	for _, r := range []**events.Result{&in.Arrived, &in.History} {
		if *r != nil {
			*r = leanResult(*r)
			t.size += len((*r).Output) + len((*r).Detail)
			if p := (*r).Probe; p != nil {
				t.size += inputSize * (1 + len(p.Others) + len(p.Named))
			}
		}
	}
	t.size += inputSize
	if t.size > maxSize {
		*t = tape{size: t.size}
		return
	}
	t.Inputs = append(t.Inputs, in)
}

// addDefinition adds a new definition of the check. It may need another plugin, so the nodes are added again, too.
func (t *tape) addDefinition(d events.Definition, seats []tapeNode, now time.Time) {
	t.add(tapeInput{Def: new(lean(d))}, now)
	for _, s := range seats {
		t.add(tapeInput{Present: &s}, now)
	}
}

// recording reports whether the check has a current round with a tape.
func (c *check) recording() bool { return c.round != nil && !c.round.decided && c.round.tape != nil }

// recordForAll adds an input that concerns all checks to the tapes of all current rounds.
func (s *State) recordForAll(now time.Time, in func(*check) tapeInput) {
	for _, c := range s.checks {
		if c.recording() {
			c.round.tape.add(in(c), c.round.now(now))
		}
	}
}

// tapeNodes returns the nodes that are up, and whether they can run the check.
func (s *State) tapeNodes(c *check) []tapeNode {
	out := make([]tapeNode, 0, len(s.nodes))
	for _, n := range s.nodes {
		out = append(out, n.tapeNode(c.def))
	}
	slices.SortFunc(out, func(a, b tapeNode) int { return cmp.Compare(a.Node, b.Node) })
	return out
}

func (n *node) tapeNode(d *events.Definition) tapeNode {
	return tapeNode{Node: n.name, Site: n.site, Able: d != nil && d.Lacks(n.plugins) == ""}
}

func (s Slept) of(c events.Check) *tapeSlept {
	if s.To.IsZero() {
		return nil
	}
	return &tapeSlept{From: s.From, To: s.To, Looked: s.Looked[c]}
}

// lean returns a definition without what can't affect a decision.
func lean(d events.Definition) events.Definition {
	d.Args, d.Recipients, d.Edited, d.From, d.Remind = nil, nil, time.Time{}, "", 0
	if !leavesOutProbers(&d) {
		d.Fallback = nil
	}
	return d
}

// leanResult returns only those parts of a result that are in a vote.
func leanResult(r *events.Result) *events.Result {
	var detail string
	if a := r.Address(); a != "" {
		detail = events.AddressPrefix + a
	}
	return &events.Result{
		V: events.Version, ID: r.ID, Confirms: r.Confirms, Node: r.Node, Site: r.Site, Check: r.Check, Status: r.Status,
		Output: events.CleanText(r.Output, events.MaxVoteOutput), Elapsed: r.Elapsed, Detail: detail, Response: r.Response, Probe: r.Probe,
	}
}
