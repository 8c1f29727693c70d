package board

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const maxCaption = 100 // bytes

// Entry is a check in a list.
type Entry struct {
	events.Check
	Caption   string // the first line of its note, where an imported check has its old name
	State     Shown
	Heartbeat bool
	NoBeatYet bool // its job has never reported
	Open      *Span
	Behind    []string          // the hosts that are down and without which this one can't be reached
	Quiet     *Quiet            // why people are not notified now
	Votes     []events.NodeVote // as they are now, one for each node of the list
	Recent    Recent
	Lanes     [][RecentTurns]events.Status // for each node of the list its latest results, the newest last; empty: none

	output string
}

// lines returns a function that describes a check.
func (b *Board) lines(nodes []string, now time.Time) func(events.Check, Shown) Entry {
	recent, behind, open, judge := b.recent(now), b.behind(), b.open(), b.Judgements(now)
	return func(c events.Check, state Shown) Entry {
		def := b.catalog.Checks[c]
		caption, _, _ := strings.Cut(def.Note, "\n")
		l := Entry{
			Check: c, State: state, Heartbeat: beat.Is(def.Run), Behind: hostsOf(behind[c]), Quiet: b.Quiet(c, now), Votes: b.VotesNow(c, nodes, now),
			Recent: recent(c), Lanes: make([][RecentTurns]events.Status, len(nodes)), Caption: events.Cut(caption, maxCaption),
		}
		j := judge(c)
		l.NoBeatYet = j.AwaitsBeat
		isIgnored := func(v events.NodeVote) bool { return slices.Contains(ignored(&j), v.Node) }
		l.output = worst(slices.DeleteFunc(slices.Clone(l.Votes), isIgnored)).Output
		if f, lasts := b.flaky(c); lasts && state == Shown(events.StateWarning) {
			l.output = f.Output
		}
		if s := open[c]; s != nil {
			l.Open = new(*s)
		}
		end := b.lastTurn(&def, now)
		for _, r := range b.results[c] {
			if i := slices.Index(nodes, r.node); i >= 0 {
				for turn := range RecentTurns {
					l.Lanes[i][turn], _ = r.turns.at(end - int64(RecentTurns-1-turn))
				}
			}
		}
		return l
	}
}

// VotesNow returns the latest result of a check on each of these nodes. A node without a result that counts has no status.
func (b *Board) VotesNow(c events.Check, nodes []string, now time.Time) []events.NodeVote {
	latest, votes := b.Latest(c, now), make([]events.NodeVote, len(nodes))
	for i, node := range nodes {
		votes[i] = events.NodeVote{Node: node, Site: cmp.Or(b.nodes[node].Site, node), Vote: events.None}
		if j := slices.IndexFunc(latest, func(v events.NodeVote) bool { return v.Node == node }); j >= 0 {
			votes[i] = latest[j]
		}
	}
	return votes
}

// Output returns what the node with the worst result says, or the warning that the check fails again and again.
func (l Entry) Output() string { return l.output }

func worst(votes []events.NodeVote) (w events.NodeVote) {
	for _, v := range votes {
		if severity[v.Status] > severity[w.Status] {
			w = v
		}
	}
	return w
}

// Response returns the median response time of the nodes that report up; zero: none does, or it is a heartbeat check.
func (l Entry) Response() events.Millis {
	var all []events.Millis
	for _, v := range l.Votes {
		if v.Vote == events.Up {
			all = append(all, max(v.ResponseTime(), 1))
		}
	}
	if len(all) == 0 || l.Heartbeat {
		return 0
	}
	slices.Sort(all)
	return all[len(all)/2]
}
