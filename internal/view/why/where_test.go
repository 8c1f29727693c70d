package why_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhereOfAnOutage(t *testing.T) {
	t.Parallel()
	first, later := &events.Where{Kind: events.WhereHost}, &events.Where{Kind: events.WherePath}
	e := gone()
	e.At, e.Outages[0].Where = at(10), first
	if outage, needed := e.Diagnosed(); outage != "o1" || !needed {
		t.Errorf("needs %q: %t", outage, needed)
	}
	for stored, want := range map[*cause.Diagnosis]*events.Where{
		nil: first, {Outage: "o1", Where: later}: later, {Outage: "o1"}: nil, {Outage: "o2", Where: later}: first,
	} {
		e.Diagnosis = stored
		if a := explain(e); a.Where != want || !a.Over {
			t.Errorf("with %+v: %+v, over: %t", stored, a.Where, a.Over)
		}
	}
}

// The diagnosis of a check that is down for one node only counts while that failure lasts.
func TestWhereForOneNode(t *testing.T) {
	t.Parallel()
	type votes = []events.NodeVote
	for name, c := range map[string]struct {
		then  votes
		shown bool
	}{
		"it still fails":      {votes{vote("fra", events.Fail, 67)}, true},
		"it is up":            {votes{vote("fra", events.OK, 67)}, false},
		"it fails again":      {votes{vote("fra", events.OK, 30), vote("fra", events.Fail, 67)}, false},
		"another one instead": {votes{vote("fra", events.OK, 30), vote("nyc", events.Fail, 67)}, false},
	} {
		e := alone()
		e.At, e.Now, e.Results = at(70), at(70), append(append(e.Results, e.Rounds[0].Votes...), c.then...)
		e.Diagnosis = &cause.Diagnosis{Time: at(7), Where: &events.Where{Kind: events.WherePath}, Traces: []events.Trace{{Node: "fra"}}}
		if a := explain(e); (a.Where != nil) != c.shown || (a.Traces != nil) != c.shown {
			t.Errorf("%s: %+v, %+v", name, a.Where, a.Traces)
		}
		if e.At = at(-600); explain(e).Where != nil {
			t.Errorf("%s: the diagnosis of now explains the past", name)
		}
	}
}

// A host that is off causes timeouts and "unreachable" in turns.
func TestStillFailsInTurns(t *testing.T) {
	t.Parallel()
	failed := func(fault events.Fault, second int) events.NodeVote {
		const took = events.Millis(10 * time.Second)
		v := vote("fra", events.Fail, 0)
		v.Time, v.Elapsed = v.Time.Add(time.Duration(second)*time.Second), took
		v.Probe = &events.Probe{Connect: took, Failed: events.PhaseConnect, Fault: fault}
		return v
	}
	for fault, want := range map[events.Fault]bool{events.FaultUnreachable: true, events.FaultRefused: false} {
		if got := why.StillFails([]events.NodeVote{failed(events.FaultTimeout, 0), failed(fault, 60)}, at(7), at(70)); got != want {
			t.Errorf("a timeout and then %s: %t", fault, got)
		}
	}
}
