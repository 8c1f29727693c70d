package round

import (
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrNoTape means that a round was stored without a tape. The tape was too long, or the arbiter restarted after the decision and
// before storing it.
var ErrNoTape = errors.New("there is no tape of it")

// Outcome is the result of a replay.
type Outcome struct {
	Round  *events.Round  // how the round ends, without a tape; nil: the recorded inputs don't end it
	Outage *events.Outage // the event that is proposed; nil: none
}

// Replay decides a stored round again, with the inputs that the arbiter had then. The same code has the same outcome, in every
// byte that events.Encode writes. If agree is above 0, so many sites must agree instead. Then the round may start differently,
// end earlier, or not end at all: inputs after its end were not recorded.
func Replay(r events.Round, agree int) (Outcome, error) {
	if r.Tape == "" {
		return Outcome{}, ErrNoTape
	}
	t, err := readTape(r.Tape, r.Check)
	if err != nil {
		return Outcome{}, fmt.Errorf("read the tape of round %s: %w", r.ID, err)
	}
	if agree > 0 {
		t.Def.Agree = agree
		t.Def.Fallback = nil
	}
	s := t.restore(r.By)
	def := t.Def
	for _, in := range t.Inputs {
		if in.Def != nil {
			def = *in.Def
			if agree > 0 {
				def.Agree = agree
			}
		}
		now := t.Start.Add(in.At)
		for _, d := range Apply(s, in.input(def), now) {
			switch d.Kind {
			case Dismissed:
				return Outcome{Round: &d.Ended.round}, nil
			case ProposeOpened, ProposeClosed:
				return Outcome{Round: s.commit(d, now), Outage: d.Outage}, nil
			}
		}
	}
	return Outcome{}, nil
}

// commit pretends that the log has accepted the proposal.
func (s *State) commit(d Decision, now time.Time) *events.Round {
	for _, d := range Apply(s, Committed{Outage: d.Outage, Seq: d.Last + 1}, now) {
		if d.Ended != nil {
			return &d.Ended.round
		}
	}
	return nil
}

// restore returns the state of the arbiter when the round started, as far as it concerns the check.
func (t *tape) restore(by string) *State {
	s := New(by)
	s.countsEveryVote = !t.Outsiders
	for _, n := range t.Nodes {
		s.nodes[n.Node] = n.node(t.Def)
	}
	if t.Slept != nil {
		s.slept = t.Slept.input(t.Def.Check)
	}
	c := s.entry(t.Def.Check)
	c.def, c.lastDown = &t.Def, t.LastDown
	for _, w := range t.Words {
		c.results = append(c.results, &lastResult{
			node: w.Node, site: w.Site, status: w.Status, arrived: w.Arrived, live: w.Live, vote: w.Vote, voted: w.Voted,
			sinceOpened: w.Since, awaited: w.Awaited, reach: w.Reach,
		})
	}
	if o := t.Outage; o != nil {
		c.outage = &events.Outage{Event: events.Opened, Outage: o.Outage, Check: c.Check, Time: o.Opened, Opened: o.Opened, Round: o.Round}
	}
	return s
}

// input returns the input for Apply. def is the check's definition at that time.
func (in *tapeInput) input(def events.Definition) Input {
	switch {
	case in.Arrived != nil:
		return Arrived{in.Arrived}
	case in.History != nil:
		return History{in.History, in.Came}
	case in.Present != nil:
		n := in.Present.node(def)
		return NodePresent{&events.Presence{Node: n.name, Site: n.site, Plugins: n.plugins}}
	case in.Gone != "":
		return NodeGone{in.Gone}
	case in.Def != nil:
		return CatalogChanged{Checks: []events.Definition{def}}
	case in.Removed:
		return CatalogChanged{}
	case in.Slept != nil:
		return in.Slept.input(def.Check)
	default:
		return Tick{}
	}
}

func (s tapeNode) node(def events.Definition) *node {
	n := &node{name: s.Node, site: s.Site}
	if s.Able {
		n.plugins = []string{def.Plugin}
	}
	return n
}

func (o *tapeSlept) input(c events.Check) Slept {
	return Slept{From: o.From, To: o.To, Looked: map[events.Check]time.Time{c: o.Looked}}
}
