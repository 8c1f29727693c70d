package board

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// State is the state of a check, or of the whole cluster.
type State string

// The states.
const (
	OK        State = "fine"
	Suspected State = "doubt"   // suspected: a node reports DOWN, and too few agree
	Pending   State = "unseen"  // pending: no node has run it lately
	Blind     State = "blind"   // too few nodes can run it
	Trouble   State = "trouble" // only of the cluster: dmonitor itself has a problem
	Down      State = "down"    // an outage is open
)

// Overview is the data at the top of the first page.
type Overview struct {
	Now       time.Time        `json:"now"`
	State     State            `json:"state"`
	Summary   string           `json:"summary"` // one line: events.Tally
	Checks    int              `json:"checks"`
	Up        int              `json:"fine"`     // checks that are up: OK, with a warning or suspected
	Blind     int              `json:"blind"`    // checks that too few nodes can run
	Unseen    int              `json:"unseen"`   // checks that are pending
	NodesUp   int              `json:"looking"`  // nodes that are up
	Nodes     int              `json:"nodes"`    // nodes that should be up
	Absent    []string         `json:"absent"`   // nodes that should be up and are not, sorted
	Problems  []Problem        `json:"problems"` // reported by dmonitor's own processes, the urgent ones first
	Warnings  []Warned         `json:"warnings"` // checks that are up with a warning, by name
	Suspected []SuspectedCheck `json:"suspected"`
	Partial   []events.Finding `json:"partial"` // partial outages, the oldest first
	Open      []Span           `json:"open"`    // present outages, the newest first
	Resolved  []Span           `json:"over"`    // outages that ended in the last day, the newest first
	Troubles  []OpenTrouble    `json:"troubles"`
	Silences  []events.Silence `json:"silences"`  // in force
	Dismissed []events.Round   `json:"dismissed"` // rounds of the last day that were no part of an outage, the newest first

	blindReason string // see refreshBlind; empty: the trouble's own reason is shown
	blindCauses []BlindCause
}

// Warned is a check that is up, with the warnings of the nodes.
type Warned struct {
	events.Check
	Outputs []SharedOutput `json:"voices"`
	Since   time.Time      `json:"since,omitzero"` // if two nodes report it
	Flaky   bool           `json:"-"`              // it fails again and again; the one output is of no node
	Report
}

// Overview returns the present state of everything.
func (b *Board) Overview(now time.Time) Overview {
	o := b.counted(now)
	b.refreshBlind(&o, now)
	return o
}

// counted returns the overview without the causes of blind checks, which take another pass over all checks.
func (b *Board) counted(now time.Time) Overview {
	o := Overview{
		Now: now, Checks: len(b.catalog.Checks), Open: []Span{}, Resolved: []Span{},
		Troubles: b.openTroubles(), Silences: b.InForce(now), Dismissed: b.dismissed(now), Problems: b.Problems(), Warnings: []Warned{}, Suspected: []SuspectedCheck{}, Partial: b.partial(),
	}
	behind := b.behind()
	for _, s := range b.spans {
		if s.Opened.IsZero() {
			continue // so far there are only remarks or notifications about it
		}
		if !s.Closed.IsZero() {
			if now.Sub(s.Closed) < ShownFor {
				o.Resolved = append(o.Resolved, *s)
			}
			continue
		}
		if one, still := b.described(s, now); still {
			one.Behind = behind[s.Check]
			o.Open = append(o.Open, one)
		}
	}
	slices.SortFunc(o.Open, func(a, b Span) int {
		return cmp.Or(b.Opened.Compare(a.Opened), strings.Compare(a.Check.String(), b.Check.String()))
	})
	countTogether(o.Open)
	slices.SortFunc(o.Resolved, func(a, b Span) int {
		return cmp.Or(b.Closed.Compare(a.Closed), strings.Compare(a.Check.String(), b.Check.String()))
	})
	b.count(&o, now)
	return o
}

// described returns an open outage with what the configuration says about it, and reports whether its check is still configured.
func (b *Board) described(s *Span, now time.Time) (Span, bool) {
	def, still := b.definition(s)
	one, file := *s, b.catalog.Hosts[s.Host]
	one.Quiet, one.Note, one.Runbook = b.quietWith(s.Report, s.Check, now), cmp.Or(def.Note, file.Note), file.Runbook
	one.Where = b.WhereNow(s, now)
	one.Failing = b.Failing(s.Check, now)
	one.DeliveriesUnread = b.deliveriesUnread
	return one, still
}

// OpenOf returns an overview that has only the open outages of one host.
func (b *Board) OpenOf(host string, now time.Time) Overview {
	o := Overview{Now: now}
	for _, s := range b.spans {
		if s.Host != host || s.Opened.IsZero() || !s.Closed.IsZero() {
			continue
		}
		if one, still := b.described(s, now); still {
			o.Open = append(o.Open, one)
		}
	}
	slices.SortFunc(o.Open, func(a, b Span) int { return a.Check.Compare(b.Check) })
	return o
}

// count counts the checks and the nodes, and sets the state and the summary.
func (b *Board) count(o *Overview, now time.Time) {
	var tally events.Tally
	judge := b.Judgements(now)
	for c := range b.catalog.Checks {
		j := judge(c)
		s := j.State
		tally.Add(s)
		o.Warnings = append(o.Warnings, b.warningsOf(c, s, now)...)
		if s == events.StateSuspected {
			o.Suspected = append(o.Suspected, b.suspected(c, j.Outsiders, now))
		}
	}
	for s, n := range b.others {
		tally.AddMany(s, n)
		o.Checks += n
	}
	slices.SortFunc(o.Suspected, func(a, b SuspectedCheck) int { return a.Check.Compare(b.Check) })
	slices.SortStableFunc(o.Warnings, func(a, b Warned) int { return a.Check.Compare(b.Check) })
	o.NodesUp, o.Absent = b.absent(now)
	o.Nodes = o.NodesUp + len(o.Absent)
	tally.NodesUp, tally.Nodes = o.NodesUp, o.Nodes
	o.Blind, o.Unseen = tally.Checks[events.StateBlind], tally.Checks[events.StatePending]
	o.Up = o.Checks - o.Blind - o.Unseen - tally.Checks[events.StateDown]
	urgent := len(o.Causes().Urgent)
	o.State, o.Summary = OK, tally.String()
	b.addAlerts(o)
	if len(o.Troubles) > 0 || o.Blind > 0 || o.NodesUp < o.Nodes || o.NodesUp == 0 || urgent > 0 {
		o.State = Trouble
	}
	if b.unread {
		o.State = Trouble
		o.Summary = "outages unknown; " + o.Summary
	}
	if len(o.Open) > 0 {
		o.State = Down
	}
	if urgent > 0 {
		o.Summary = events.Count(urgent, "urgent problem") + "; " + o.Summary
	}
}

// warnings lists the warnings in the results that count now, each text once.
func (b *Board) warnings(c events.Check, now time.Time) (out []SharedOutput) {
	for _, s := range b.current(c, now) {
		if s.status == events.Warning {
			out = addOutput(out, s.node, s.output)
		}
	}
	return out
}

// Summary returns the state of the cluster, and one line about it.
func (b *Board) Summary(now time.Time) (State, string) {
	o := b.counted(now)
	return o.State, o.Summary
}

// Sign returns the name of the sign in front of the summary.
func (o Overview) Sign() string { return sign(o.State, len(o.Warnings) > 0) }

// sign returns the name of a state's sign. If there is a warning and nothing worse, it is the sign for warnings.
func sign(s State, warn bool) string {
	if s == OK && warn {
		return string(events.Warning)
	}
	return string(s)
}

// NoLeaderHere is what a node knows that can't commit, and doesn't reach all nodes that run. The others may have a majority.
const NoLeaderHere = "this node can't commit anything now: it reaches only some of the running nodes, and not their leader"

// Majority sets why nothing can be committed; nil: there is a majority. It reports whether that is news.
func (b *Board) Majority(why error, at time.Time) (news bool) {
	was := b.cut
	b.cut = nil
	if why != nil {
		b.cut = &events.Trouble{
			Kind: events.TroubleMajority, Event: events.Began, Time: at, Began: at,
			Reason: "there is no majority, so nothing can be committed: " + why.Error(),
		}
		if b.lone {
			b.cut.Code = string(troublecode.Lone)
			b.cut.Reason = "the disk stores nothing, so nothing can be committed: " + why.Error()
		} else if len(b.hidden) > 0 {
			b.cut.Reason = NoLeaderHere
		}
		if was != nil {
			b.cut.Began = was.Began
		}
	}
	if (was == nil) == b.HasMajority() {
		return false
	}
	for _, s := range b.spans {
		s.NoteWait(b.HasMajority())
	}
	return true
}

// Lone sets whether the node is the only one, so that the next call of Majority blames its disk.
func (b *Board) Lone(lone bool) { b.lone = lone }

// HasMajority reports what Majority has set.
func (b *Board) HasMajority() bool { return b.cut == nil }

func (b *Board) openTroubles() []OpenTrouble {
	out := []OpenTrouble{}
	add := func(t events.Trouble) { out = append(out, OpenTrouble{t, Remedy(t, b.role(t.Node))}) }
	if b.cut != nil {
		add(*b.cut)
	}
	for _, t := range b.troubles {
		if t.Event != events.Ended && (b.cut == nil || t.Kind != events.TroubleMajority) {
			add(t.Trouble)
		}
	}
	slices.SortFunc(out, func(a, b OpenTrouble) int { return cmp.Or(a.Began.Compare(b.Began), strings.Compare(a.ID, b.ID)) })
	return out
}

// InForce lists the silences that apply now; the one that ends first is the first.
func (b *Board) InForce(now time.Time) []events.Silence {
	out := []events.Silence{}
	for _, s := range b.silences {
		if !now.Before(s.From) && now.Before(s.Until) {
			out = append(out, s)
		}
	}
	slices.SortFunc(out, func(a, b events.Silence) int { return cmp.Or(a.Until.Compare(b.Until), strings.Compare(a.ID, b.ID)) })
	return out
}

// absent lists the nodes that should be up and are not, sorted, and counts those that are up. A node should be up if it was up before,
// unless it is known to be retired.
func (b *Board) absent(now time.Time) (up int, absent []string) {
	nodesUp, missing := b.up(now), map[string]bool{}
	for _, name := range b.hidden {
		nodesUp[name] = true
	}
	for name := range b.nodes {
		if t, ok := b.troubles[events.TroubleKey{Kind: events.TroubleNode, Node: name}]; !nodesUp[name] && (!ok || !t.Retired) {
			missing[name] = true
		}
	}
	for k, t := range b.troubles {
		if k.Kind == events.TroubleNode && t.Event != events.Ended && !nodesUp[k.Node] {
			missing[k.Node] = true
		}
	}
	unplaced := 0 // missing nodes whose addresses nobody knows
	for name := range missing {
		if !slices.Contains(b.silent, name) && b.mayBeMember(name) {
			unplaced++
		}
	}
	for _, name := range slices.Sorted(slices.Values(b.silent)) {
		switch isAddress := events.ValidateNode(name) != nil; {
		case isAddress && unplaced > 0: // It is probably the address of one of them.
			unplaced--
		case !nodesUp[name]:
			missing[name] = true
		}
	}
	return len(nodesUp), append([]string{}, slices.Sorted(maps.Keys(missing))...)
}

// mayBeMember reports whether a node that is missing may have a line in nodes.txt.
func (b *Board) mayBeMember(name string) bool {
	return b.role(name) != events.RoleProber && !b.troubles[events.TroubleKey{Kind: events.TroubleNode, Node: name}].Prober
}

func (h LastPresence) isUp(now time.Time) bool {
	return !h.Leaving && now.Sub(h.Time) < events.PresenceTimeout
}

// nodeNames lists all nodes that are up or have results, sorted.
func (b *Board) nodeNames(now time.Time) []string {
	all := map[string]bool{}
	for name := range b.nodes {
		all[name] = true
	}
	for _, results := range b.results {
		for _, s := range results {
			if now.Sub(s.at) < ShownFor {
				all[s.node] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(all))
}
