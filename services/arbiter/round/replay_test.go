package round_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// sameAgain fails unless a replay of the stored round has the same result, in every byte. The round is the one that ended with
// this decision.
func sameAgain(t interface {
	Helper()
	Fatalf(string, ...any)
}, d round.Decision,
) {
	t.Helper()
	if d.Ended == nil {
		return
	}
	stored := d.Ended.Round()
	body, err := events.Encode(&stored)
	if err != nil {
		t.Fatalf("a round can't be stored: %v", err)
	}
	read, err := events.Decode[events.Round](stored.Subject(), body)
	if err != nil {
		t.Fatalf("a stored round can't be read: %v", err)
	}
	got, err := round.Replay(read, 0)
	if errors.Is(err, round.ErrNoTape) && d.Kind == round.Adopted && read.Started.Equal(read.Ended) {
		return // It was decided before a restart.
	}
	if err != nil {
		t.Fatalf("round %s can't be replayed: %v", read.ID, err)
	}
	var event []byte
	if d.Outage != nil {
		if event, err = events.Encode(new(*d.Outage)); err != nil {
			t.Fatalf("an event can't be written: %v", err)
		}
	}
	if diff := got.Differs(read, event); diff != "" {
		t.Fatalf("round %s differs in a replay: %s", read.ID, diff)
	}
}

// TestReplay sends inputs of every kind during rounds, and replays each round that ends.
func TestReplay(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := &jumble{t: t, state: round.New("a0"), now: start}
		a.apply(round.CatalogChanged{Checks: a.definition()})
		for range rapid.IntRange(10, 80).Draw(t, "inputs") {
			kinds := slices.Sorted(maps.Keys(jumbleInputs))
			a.apply(jumbleInputs[rapid.SampledFrom(kinds).Draw(t, "input")](a))
			a.now = a.now.Add(time.Duration(rapid.SampledFrom([]int{0, 1, 300, 900, 2500, 11_000, 50_000}).Draw(t, "ms"))*time.Millisecond + 7)
		}
	})
}

// jumble is an arbiter that gets any input at any moment.
type jumble struct {
	t     *rapid.T
	state *round.State
	now   time.Time
	seq   uint64
	open  *events.Outage // according to the log
	last  *events.Result
	runs  int
}

var jumbleInputs = map[string]func(*jumble) round.Input{
	"result 1": func(a *jumble) round.Input { return round.Arrived{Result: a.result()} },
	"result 2": func(a *jumble) round.Input { return round.Arrived{Result: a.result()} },
	"result 3": func(a *jumble) round.Input { return round.Arrived{Result: a.result()} },
	"again": func(a *jumble) round.Input {
		if a.last == nil {
			return round.Tick{}
		}
		return round.Arrived{Result: a.last}
	},
	"history": func(a *jumble) round.Input {
		return round.History{Result: a.result(), Time: a.now.Add(-a.span())}
	},
	"present": func(a *jumble) round.Input {
		p := &events.Presence{Node: a.node(), Site: rapid.SampledFrom([]string{"x", "y", "z"}).Draw(a.t, "site")}
		if p.Plugins = []string{"ssh", "tcp"}; rapid.IntRange(0, 3).Draw(a.t, "plugins") == 0 {
			p.Plugins = p.Plugins[:1]
		}
		return round.NodePresent{Presence: p}
	},
	"gone": func(a *jumble) round.Input { return round.NodeGone{Node: a.node()} },
	"slept": func(a *jumble) round.Input {
		to := a.now.Add(-time.Second)
		return round.Slept{From: to.Add(-a.span()), To: to, Looked: map[events.Check]time.Time{theCheck: to.Add(-a.span())}}
	},
	"another arbiter": func(a *jumble) round.Input {
		o := &events.Outage{Event: events.Opened, Outage: a.id(0), Check: theCheck, Time: a.now, Opened: a.now, By: "a1"}
		vote := events.Down
		if a.open != nil {
			o.Event, o.Outage, o.Opened, vote = events.Closed, a.open.Outage, a.open.Opened, events.Up
		}
		for i := range 4 { // The results arrive later.
			node := fmt.Sprintf("n%d", i)
			o.Votes = append(o.Votes, events.NodeVote{Node: node, Site: node, Vote: vote, Time: a.now, Result: a.id(i + 1)})
		}
		o.ID = events.EventID(o.Outage, o.Event)
		return a.commit(o)
	},
	"catalog": func(a *jumble) round.Input { return round.CatalogChanged{Checks: a.definition()} },
	"tick":    func(*jumble) round.Input { return round.Tick{} },
}

// apply commits every proposal, as this arbiter's own.
func (a *jumble) apply(in round.Input) {
	for _, d := range round.Apply(a.state, in, a.now) {
		sameAgain(a.t, d)
		if d.Kind == round.ProposeOpened || d.Kind == round.ProposeClosed {
			defer a.apply(a.commit(d.Outage))
		}
	}
}

func (a *jumble) commit(o *events.Outage) round.Input {
	a.seq++
	if a.open = o; o.Event == events.Closed {
		a.open = nil
	}
	return round.Committed{Outage: o, Seq: a.seq}
}

// id returns the id of one of the next results.
func (a *jumble) id(next int) string { return fmt.Sprintf("r%d", a.runs+next) }

func (a *jumble) node() string {
	return rapid.SampledFrom([]string{"n0", "n1", "n2", "n3"}).Draw(a.t, "node")
}

// span returns a minute or some days.
func (a *jumble) span() time.Duration {
	return time.Duration(rapid.SampledFrom([]int{1, 70, 3600, 100_000}).Draw(a.t, "seconds")) * time.Second
}

func (a *jumble) result() *events.Result {
	a.runs++
	a.last = &events.Result{
		ID: a.id(0), Node: a.node(), Check: theCheck, Status: statuses.Draw(a.t, "status"),
		Output: "what it\tsaid", Elapsed: events.Millis(1234567), Detail: "more\naddress: 192.0.2.7",
	}
	a.last.Site = rapid.SampledFrom([]string{"x", "y", "z", a.last.Node}).Draw(a.t, "site")
	return a.last
}

func (a *jumble) definition() []events.Definition {
	if rapid.IntRange(0, 6).Draw(a.t, "configured") == 0 {
		return nil
	}
	d := events.Definition{
		Check: theCheck, Plugin: rapid.SampledFrom([]string{"ssh", "tcp"}).Draw(a.t, "plugin"), Timeout: events.Millis(time.Second), Args: []string{"-p"},
		Interval: events.Millis(10 * time.Second), Agree: rapid.IntRange(1, 3).Draw(a.t, "agree"), Note: "look at it",
	}
	if rapid.IntRange(0, 3).Draw(a.t, "some nodes") == 0 {
		d.Nodes = []string{"n0", "n1", "n2"}
	}
	return []events.Definition{d}
}
