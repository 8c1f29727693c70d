package board

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of what a board stores.
const (
	ShownFor         = 24 * time.Hour // ended outages, dismissed rounds, failed notifications
	maxOutput        = 240            // bytes of a plugin's output
	maxRounds        = 200            // dismissed rounds
	maxSpans         = 500            // ended outages
	maxNotifications = 200            // about one outage, with reminders
)

// Board has the present state of all checks and nodes. Create it with New.
type Board struct {
	catalog  events.Catalog
	results  map[events.Check][]lastResult
	nodes    map[string]LastPresence
	spans    map[string]*Span // by the outage's id
	rounds   map[string]events.Round
	silences map[string]events.Silence
	troubles map[events.TroubleKey]trouble
	leader   string
	findings map[found]events.Finding
	cut      *events.Trouble // there is no majority, which can't be committed to the log meanwhile; nil: there is one
	lone     bool            // see Lone
	problems []Problem
	role     func(node string) events.Role // on the bus
	silent   []string                      // nodes in nodes.txt that do not answer
	hidden   []string                      // see Hidden
	names    map[string]string             // one copy of each name of a node or site
	listed   []listedHost                  // see hosts
	unread   bool                          // see NewUnread

	deliveriesUnread bool

	// A command gets these from a node, instead of thousands of definitions and results.
	others  map[events.CheckState]int
	answers map[events.Check]*events.DescribedCheck

	memories map[events.Check]events.Memory // see Remember
}

// lastResult is the latest result of one check on one node.
type lastResult struct {
	node     string
	site     string
	status   events.Status
	output   string
	at       time.Time
	elapsed  events.Millis
	response events.Millis
	turns    turns

	awaitsBeat bool // see events.Result
	reach      standing.Reach
}

// LastPresence is the latest message that a node sent about itself, with the time of its arrival.
type LastPresence struct {
	events.Presence
	Time time.Time
}

type trouble struct {
	events.Trouble
	seq uint64
}

// New returns an empty board.
func New() *Board {
	return &Board{
		results: map[events.Check][]lastResult{}, nodes: map[string]LastPresence{}, spans: map[string]*Span{},
		rounds: map[string]events.Round{}, silences: map[string]events.Silence{}, troubles: map[events.TroubleKey]trouble{},
		names: map[string]string{}, role: func(string) events.Role { return events.RoleUnknown },
	}
}

// NewUnread returns an empty board that says that the outages are unknown, until OutagesRead is called.
func NewUnread() *Board {
	b := New()
	b.unread = true
	b.deliveriesUnread = true
	return b
}

// OutagesRead records that all open outages were added. It reports whether that is news.
func (b *Board) OutagesRead() (news bool) {
	news = b.unread
	b.unread = false
	return news
}

// DeliveriesRead records that the stored deliveries were added.
func (b *Board) DeliveriesRead() { b.deliveriesUnread = false }

// Unread reports whether open outages may be missing.
func (b *Board) Unread() bool { return b.unread }

// Catalog sets the configured checks. It deletes the results of checks that were removed, unless their outages are still open.
func (b *Board) Catalog(c events.Catalog) {
	open := b.open()
	for check, results := range b.results {
		def, still := c.Checks[check]
		old, was := b.catalog.Checks[check]
		if wasRemoved := !still || !was; wasRemoved && open[check] == nil {
			delete(b.results, check)
		}
		if def.Interval != old.Interval { // Turns of different lengths can't be compared.
			for i := range results {
				results[i].turns = turns{}
			}
		}
	}
	b.catalog, b.listed = c, nil
}

// Known returns the present catalog.
func (b *Board) Known() events.Catalog { return b.catalog }

// Result adds a result and the time of its arrival. It reports whether the status differs from the node's previous one.
func (b *Board) Result(r *events.Result, at time.Time) (turned bool) {
	def, ok := b.catalog.Checks[r.Check]
	if !ok {
		return false
	}
	now := lastResult{node: b.name(r.Node), status: known(r.Status), output: cutOutput(r.Output), at: at, elapsed: r.Elapsed, response: r.Response}
	now.site = b.name(cmp.Or(r.Site, r.Node))
	now.awaitsBeat = r.AwaitsBeat
	all := b.results[r.Check]
	i := slices.IndexFunc(all, func(s lastResult) bool { return s.node == r.Node })
	if i >= 0 {
		now.reach = all[i].reach
	}
	now.reach.Note(cmp.Or(def.Address, def.Host), r.Status, r.Probe)
	if i < 0 {
		now.turns.add(turnOf(&def, at), now.status)
		b.results[def.Check] = append(all, now)
		return r.Status.Vote() != events.Up
	}
	all[i].turns.add(turnOf(&def, at), now.status)
	if at.Before(all[i].at) {
		return false
	}
	turned, now.turns = all[i].status != r.Status, all[i].turns
	all[i] = now
	return turned
}

// name returns the stored copy of a node's name, so that not every result has its own.
func (b *Board) name(node string) string {
	if n, ok := b.names[node]; ok {
		return n
	}
	b.names[node] = node
	return node
}

// known returns the constant for a status, so that results don't hold copies of its text.
func known(s events.Status) events.Status {
	if i := slices.Index(events.Statuses, s); i >= 0 {
		return events.Statuses[i]
	}
	return events.Unknown
}

// cutOutput shortens a plugin's output to one line of the page. It returns a copy, so that the message's memory can be freed.
func cutOutput(s string) string { return strings.Clone(events.CleanText(s, maxOutput)) }

// Presence stores that a node is up. It reports whether that is news.
func (b *Board) Presence(h LastPresence) (news bool) {
	old, ok := b.nodes[h.Node]
	b.nodes[h.Node] = h
	return !ok || old.Leaving != h.Leaving || old.Instance != h.Instance || h.Time.Sub(old.Time) > events.PresenceTimeout
}

// Leader sets the node that is the scheduler; empty: none is.
func (b *Board) Leader(node string) { b.leader = node }

// Trouble adds an event of a trouble, with its sequence number in the log.
func (b *Board) Trouble(t events.Trouble, seq uint64) {
	if seq > b.troubles[t.TroubleKey].seq {
		b.troubles[t.TroubleKey] = trouble{t, seq}
	}
}

// Silence adds or updates a silence. Of two versions, the one that ends earlier is the newer one: a silence that is removed ends
// earlier, and none is ever extended.
func (b *Board) Silence(s events.Silence) {
	if old, ok := b.silences[s.ID]; !ok || s.Until.Before(old.Until) {
		b.silences[s.ID] = s
	}
}

// Round adds a finished round. Only those without an outage are stored.
func (b *Board) Round(r events.Round) {
	if !NoOutage(r) {
		return
	}
	r.Tape = ""
	r.Votes = cutOutputs(r.Votes)
	b.rounds[r.Subject()+" "+r.ID] = r
}

func cutOutputs(votes []events.NodeVote) []events.NodeVote {
	out := slices.Clone(votes)
	for i := range out {
		out[i].Output = cutOutput(out[i].Output)
	}
	return out
}

// Trim deletes data that is too old to be shown.
func (b *Board) Trim(now time.Time) {
	old := now.Add(-ShownFor)
	for id, r := range b.rounds {
		if r.Ended.Before(old) {
			delete(b.rounds, id)
		}
	}
	for id, s := range b.silences {
		if s.Until.Before(old) {
			delete(b.silences, id)
		}
	}
	for id, s := range b.spans {
		if !s.Closed.IsZero() && s.Closed.Before(old) || s.Opened.IsZero() {
			delete(b.spans, id)
		}
	}
	for name, n := range b.nodes {
		if n.Time.Before(old) {
			delete(b.nodes, name)
		}
	}
	trimTo(b.rounds, maxRounds, func(r events.Round) time.Time { return r.Ended }, func(events.Round) bool { return true })
	for _, alerts := range []bool{false, true} { // Many alerts don't displace the checks.
		trimTo(b.spans, maxSpans, func(s *Span) time.Time { return s.Closed }, func(s *Span) bool { return !s.Closed.IsZero() && (s.Alert != nil) == alerts })
	}
}

// trimTo deletes the oldest entries for which mayGo is true, until at most that many of them are left.
func trimTo[K comparable, V any](m map[K]V, most int, when func(V) time.Time, mayGo func(V) bool) {
	var keys []K
	for k, v := range m {
		if mayGo(v) {
			keys = append(keys, k)
		}
	}
	if len(keys) <= most {
		return
	}
	slices.SortFunc(keys, func(a, b K) int { return when(m[b]).Compare(when(m[a])) })
	for _, k := range keys[most:] {
		delete(m, k)
	}
}
