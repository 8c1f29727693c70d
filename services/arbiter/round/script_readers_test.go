package round_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// overheard is what the web page and the logs have of a script: the messages that the arbiter got, too.
type overheard struct {
	up       map[string]events.Presence
	messages []round.Input // catalogs, events, and results as History
	last     map[events.Check]uint64
	arrived  map[string]bool
	rounds   []events.Round
}

func newOverheard() overheard {
	return overheard{up: map[string]events.Presence{}, last: map[events.Check]uint64{}, arrived: map[string]bool{}}
}

func (o *overheard) note(in round.Input, now time.Time) {
	switch in := in.(type) {
	case round.NodePresent:
		p := *in.Presence
		p.Plugins = slices.Sorted(slices.Values(p.Plugins))
		o.up[p.Node] = p
	case round.NodeGone:
		delete(o.up, in.Node)
	case round.Arrived:
		if id := in.Result.Check.String() + in.Result.ID; !o.arrived[id] { // Scripts repeat ids, which the arbiter ignores.
			o.arrived[id] = true
			o.messages = append(o.messages, round.History{Result: in.Result, Time: now})
		}
	case round.History, round.CatalogChanged:
		o.messages = append(o.messages, in)
	case round.Committed:
		o.addEvent(in)
	case round.Rewound:
		if check := in.Outage.Check; in.From == o.last[check] {
			o.last[check] = in.Seq
			o.messages = slices.DeleteFunc(o.messages, func(m round.Input) bool {
				e, ok := m.(round.Committed)
				return ok && e.Outage.Check == check && e.Seq > in.Seq
			})
		}
	}
}

func (o *overheard) addEvent(e round.Committed) {
	check := e.Outage.Check
	if e.Seq <= o.last[check] {
		return
	}
	o.last[check] = e.Seq
	o.messages = append(o.messages, e)
	for _, v := range e.Outage.Votes { // The arbiter takes these as results, also if the script has left them out.
		if v.Status != "" && e.Outage.Event == events.Opened {
			o.addUnlessKnown(&events.Result{ID: v.Result, Node: v.Node, Site: v.Site, Check: check, Status: v.Status, Probe: v.Probe}, v.Time)
		}
	}
}

func (o *overheard) addUnlessKnown(r *events.Result, at time.Time) {
	isSame := func(m round.Input) bool {
		h, ok := m.(round.History)
		return ok && h.Result.ID == r.ID && h.Result.Check == r.Check
	}
	if !slices.ContainsFunc(o.messages, isSame) {
		o.messages = append(o.messages, round.History{Result: r, Time: at})
	}
}

func (o *overheard) nodes() []events.Presence {
	return slices.SortedFunc(maps.Values(o.up), func(a, b events.Presence) int { return strings.Compare(a.Node, b.Node) })
}

// compareReaders demands that the web page, the commands and why give the arbiter's judgement of every check.
func (s *script) compareReaders() {
	page := s.page().Judgements(s.now)
	command := s.answered()
	for t := range round.Standings(s.state, s.now) {
		want := t.Judgement(false).Clone()
		if got := page(t.Check); gist(got) != gist(want) {
			s.t.Errorf("after %q: the web page has %s as %s, and the arbiter as %s", s.line, t.Check, gist(got), gist(want))
		}
		if got := command.Board(s.now).Judgements(s.now)(t.Check).State; got != want.State {
			s.t.Errorf("after %q: status has %s as %s, and the arbiter as %s", s.line, t.Check, got, want.State)
		}
		for reader, j := range map[string]events.Judgement{"the web page": page(t.Check), "the command": command.About(s.now)(t.Check).Judgement} {
			if a := s.why(t.Definition(), j); a.State != want.State || contradicts(&a) {
				s.t.Errorf("after %q: %s is %s, but why of %s has it as %s, and says %q", s.line, t.Check, want.State, reader, a.State, a.Answer)
			}
		}
	}
}

func gist(j events.Judgement) string {
	return fmt.Sprintf("%s, able %v of %d", j.State, j.Able, j.Needed)
}

// contradicts reports whether the sentence of an answer doesn't fit its state.
func contradicts(a *why.Answer) bool {
	switch {
	case a.Outage != "": // It is about the present outage, or the last one.
		return false
	case a.State == events.StateBlind:
		return a.Ended != why.Able && a.Ended != why.Checked
	case a.State == events.StateSuspected:
		return a.Ended == why.Seen
	default:
		return a.State == events.StateDown || strings.Contains(a.Answer, "not committed")
	}
}

// page returns the board of a web page that has heard everything, and has asked the arbiter for its memories.
func (s *script) page() *board.Board {
	b := board.New()
	for _, p := range s.heard.up {
		b.Presence(board.LastPresence{Presence: p, Time: s.now})
	}
	for _, m := range s.heard.messages {
		switch m := m.(type) {
		case round.CatalogChanged:
			c := events.Catalog{Checks: map[events.Check]events.Definition{}}
			for _, d := range m.Checks {
				c.Checks[d.Check] = d
			}
			b.Catalog(c)
		case round.History:
			b.Result(m.Result, m.Time)
		case round.Committed:
			b.Outage(m.Outage)
		}
	}
	b.Remember(round.Memories(s.state))
	return b
}

// answered returns what a command knows after the arbiter has described all checks.
func (s *script) answered() view.Known {
	sent := events.States{Present: s.heard.nodes()}
	for t := range round.Standings(s.state, s.now) {
		sent.Described = append(sent.Described, t.Describe(""))
	}
	data, err := json.Marshal(sent)
	s.check(err)
	var got events.States
	s.check(json.Unmarshal(data, &got))
	return view.KnownFrom(&got)
}

func (s *script) why(def *events.Definition, j events.Judgement) why.Answer {
	e := why.Evidence{Check: def.Check, At: s.now, Now: s.now, Definition: def, Nodes: s.heard.nodes(), Judgement: j, OldestResult: start.Add(-time.Hour)}
	for _, m := range s.heard.messages {
		if c, ok := m.(round.Committed); ok && c.Outage.Check == def.Check {
			e.Outages = append(e.Outages, *c.Outage)
		}
		if h, ok := m.(round.History); ok && h.Result.Check == def.Check {
			r := h.Result
			e.Results = append(e.Results, events.NodeVote{Node: r.Node, Site: r.Site, Vote: r.Status.Vote(), Status: r.Status, Time: h.Time, Result: r.ID})
		}
	}
	slices.SortStableFunc(e.Results, func(a, b events.NodeVote) int { return a.Time.Compare(b.Time) })
	e.Rounds = slices.DeleteFunc(slices.Clone(s.heard.rounds), func(r events.Round) bool { return r.Check != def.Check })
	return why.Explain(e)
}
