package board

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The board has no rule about the state of a check. For a command, it shows what an arbiter has answered. For the web page, and if no arbiter
// has answered, it passes its results to package standing.

// Answered sets what an arbiter has answered: the checks that it describes, and the numbers of the others.
func (b *Board) Answered(described []events.DescribedCheck, others map[events.CheckState]int) {
	b.others = others
	b.answers = make(map[events.Check]*events.DescribedCheck, len(described))
	b.memories = map[events.Check]events.Memory{}
	for i := range described {
		d := &described[i]
		b.answers[d.Check] = d
		if len(d.Insiders) > 0 {
			b.memories[d.Check] = events.Memory{Check: d.Check, Insiders: d.Insiders}
		}
	}
}

// Remember sets what an arbiter remembers about the checks. It reports whether that is news.
func (b *Board) Remember(all []events.Memory) (news bool) {
	before := b.memories
	b.memories = make(map[events.Check]events.Memory, len(all))
	for _, m := range all {
		b.memories[m.Check] = m
	}
	return !maps.EqualFunc(before, b.memories, func(x, y events.Memory) bool { return x.Disputed == y.Disputed && slices.Equal(x.Insiders, y.Insiders) })
}

// Judgements returns a function that returns the state of a check, and who can judge it. The lists are valid until its next call.
func (b *Board) Judgements(now time.Time) func(events.Check) events.Judgement {
	open := b.open()
	var def events.Definition // These three are reused for each check.
	var j events.Judgement
	f := standing.Facts{Def: &def, Up: b.Present(now), Now: now}
	return func(c events.Check) events.Judgement {
		if d := b.answers[c]; d != nil && d.Judgement.State != "" {
			return d.Judgement
		}
		def = b.catalog.Checks[c]
		f.Latest = b.appendLatest(f.Latest[:0], c, now)
		f.Open = open[c] != nil
		f.Disputed = b.memories[c].Disputed
		_, f.Flaky = b.flaky(c)
		j = standing.Judge(&f, j)
		return j
	}
}

// states returns a function that returns the state of a check.
func (b *Board) states(now time.Time) func(events.Check) events.CheckState {
	judge := b.Judgements(now)
	return func(c events.Check) events.CheckState { return judge(c).State }
}

// ignored returns the nodes whose failure is no news: the outsiders, unless the check is down or blind.
func ignored(j *events.Judgement) []string {
	if j.State == events.StateDown || j.State == events.StateBlind {
		return nil
	}
	return j.Outsiders
}

// appendLatest appends the latest results of a check. The arbiter knows better who has ever reached the host: it has been running for longer,
// learns from the host's other checks, and hears when a node is gone for good. Only of a node that is up, the board may have newer news.
func (b *Board) appendLatest(all []standing.Result, c events.Check, now time.Time) []standing.Result {
	memory, remembered := b.memories[c]
	for i := range b.results[c] {
		r := &b.results[c][i]
		reach := r.reach
		if remembered {
			reach.Reached = slices.Contains(memory.Insiders, r.node) || reach.Reached && b.nodes[r.node].isUp(now)
		}
		all = append(all, standing.Result{
			Node: r.node, Site: r.site, Status: r.status, Output: r.output, Arrived: r.at, AwaitsBeat: r.awaitsBeat, Reach: reach,
		})
	}
	for _, node := range memory.Insiders {
		if !slices.ContainsFunc(all, func(r standing.Result) bool { return r.Node == node }) {
			all = append(all, standing.Result{Node: node, Site: cmp.Or(b.nodes[node].Site, node), Reach: standing.Reach{Reached: true}})
		}
	}
	return all
}

// open returns the outages of the checks that are down.
func (b *Board) open() map[events.Check]*Span {
	open := map[events.Check]*Span{}
	for _, s := range b.spans {
		if s.Closed.IsZero() && !s.Opened.IsZero() {
			open[s.Check] = s
		}
	}
	return open
}
