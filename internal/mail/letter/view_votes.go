package letter

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// This file says how the nodes have voted.

// share says how many of those who could judge vote so: "2 of 3 nodes".
func (v *view) share(ev events.Outage, vote events.Vote) string {
	if ev.Alert != nil {
		return "reported by " + sender(&ev)
	}
	n := len(ev.Witnesses(vote))
	if ev.Alone {
		return events.Count(n, events.Voter(v.ShowSite)) + " alone, as no prober votes"
	}
	able := max(ev.Able, n)
	return fmt.Sprintf("%d of %d %s", n, able, events.Plural(able, events.Voter(v.ShowSite)))
}

// reporters is share with names: "2 of 3 nodes (fra, nyc)".
func (v *view) reporters(ev events.Outage, vote events.Vote) string {
	if ev.Alert != nil {
		return sender(&ev)
	}
	return v.share(ev, vote) + names(ev.Witnesses(vote))
}

// reportedBy returns reporters as the end of a sentence. The only node isn't worth a mention.
func (v *view) reportedBy(ev events.Outage, vote events.Vote) string {
	if v.alone {
		return ""
	}
	return ", reported by " + v.reporters(ev, vote)
}

// isAlone reports whether the only node has decided an event with its own vote. The letter then shows no votes.
func (o Options) isAlone(ev *events.Outage) bool {
	ownVote := ev.Alert == nil && len(ev.Votes) == 1 && ev.Votes[0].Node == ev.By
	return o.Lone && !o.HasProber && ownVote && ev.Able <= 1 && !ev.Alone
}

// evidence lists the votes and the reason of the arbiter that decided.
func (v *view) evidence(ev events.Outage) (out []fact) {
	if len(ev.Votes) > 0 { // Nobody votes on a removal.
		down, up := ev.Witnesses(events.Down), ev.Witnesses(events.Up)
		votes := fmt.Sprintf("%d down%s, %d up%s", len(down), names(down), len(up), names(up))
		if pending := ev.Able - len(down) - len(up); pending > 0 {
			votes += fmt.Sprintf(", %d pending", pending)
		}
		out = append(out, fact{"Votes", fmt.Sprintf("%s; %d %s needed for an outage", votes, ev.Agree, events.Plural(ev.Agree, events.Voter(v.ShowSite)))})
	}
	if r := events.Cut(line(ev.Reason), maxReason); r != "" {
		out = append(out, fact{"Decided", r})
	}
	return out
}

// names lists witnesses in brackets, not too many.
func names(sites []string) string {
	if len(sites) == 0 {
		return ""
	}
	shown := make([]string, 0, maxNames)
	for _, s := range sites[:min(len(sites), maxNames)] {
		shown = append(shown, nodeName(s))
	}
	if more := len(sites) - len(shown); more > 0 {
		shown = append(shown, fmt.Sprintf("%d more", more))
	}
	return " (" + strings.Join(shown, ", ") + ")"
}

// rows lists the votes: down first, then up, then those that abstain; each sorted by name. It leaves out output that only repeats the reason.
func rows(ev events.Outage, reason string, zone *time.Location) (shown []row, more int) {
	order := map[events.Vote]int{events.Down: 0, events.Up: 1}
	votes := slices.SortedStableFunc(slices.Values(ev.Votes), func(a, b events.NodeVote) int {
		rank := func(v events.NodeVote) int {
			if i, ok := order[v.Vote]; ok {
				return i
			}
			return len(order)
		}
		return cmp.Or(rank(a)-rank(b), strings.Compare(a.Node, b.Node))
	})
	for _, nv := range votes[:min(len(votes), maxRows)] {
		if fold.Repeats(line(nv.Output), reason) {
			nv.Output = ""
		}
		shown = append(shown, newRow(nv, zone))
	}
	return shown, len(votes) - len(shown)
}

func newRow(nv events.NodeVote, zone *time.Location) row {
	r := row{
		Node: nodeName(nv.Node), Site: nodeName(nv.Site), Vote: nodeName(string(nv.Vote)), Status: nodeName(string(nv.Status)),
		ResponseTime: "-", At: "-", Output: paragraph(nv.Output, maxOutputLines, maxOutput),
	}
	if nv.Status == "" {
		r.Vote, r.Status = "-", "pending"
		return r
	}
	r.ResponseTime = responseTime(nv.ResponseTime().Duration())
	if !nv.Time.IsZero() {
		r.At = nv.Time.In(zone).Format(time.TimeOnly)
	}
	return r
}
