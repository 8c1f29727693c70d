package why

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var asked = time.Unix(1e9, 0)

func TestBlindCheckNamesTheNodesThatCannotRunIt(t *testing.T) {
	t.Parallel()
	m := incident{Evidence: &Evidence{At: asked, Now: asked, Definition: &events.Definition{Agree: 2, Nodes: []string{"nyc"}}}}
	m.Judgement = events.Judgement{Needed: 2, Obstacles: []events.Obstacle{{Node: "nyc", Code: events.ObstacleDown}}}
	if got := m.judged().Why; !strings.HasSuffix(got, "; nyc is down") {
		t.Errorf("got %q", got)
	}
}

func TestJustEnoughWitnessesWithoutARoundAreUnclear(t *testing.T) {
	t.Parallel()
	m := incident{Evidence: &Evidence{At: asked, Now: asked.Add(time.Hour), Definition: &events.Definition{Agree: 2}}, began: asked}
	m.votes = []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down}, {Node: "nyc", Site: "nyc", Vote: events.Down}}
	if got := m.agreed(); got.State != Unclear {
		t.Errorf("%s: %s", got.State, got.Why)
	}
}

// Nobody knows when a parent stopped covering an outage, until the first reminder says so.
func TestFirstReminderDatesTheEndOfACover(t *testing.T) {
	t.Parallel()
	for cause, want := range map[events.Cause]time.Duration{events.ByParent: time.Hour, events.ByFor: time.Minute} {
		m := incident{began: asked, Evidence: &Evidence{Remarks: []events.Remark{
			{Kind: events.Suppressed, Event: events.Opened, Cause: cause, Until: asked.Add(time.Minute)},
			{Kind: events.Reminded, Time: asked.Add(time.Hour)},
		}}}
		if at, known := m.free(); !known || at.Sub(asked) != want {
			t.Errorf("%s: free after %v, known: %t", cause, at.Sub(asked), known)
		}
	}
}

func TestLastGateOnlyCountsThePeopleListedBelowIt(t *testing.T) {
	t.Parallel()
	a := Answer{
		short:  "notified",
		Gates:  []Gate{{Why: "ann got it at noon", general: []string{"it is acknowledged"}}},
		People: []Person{{Name: "ann", Result: Reached}, {Name: "bob", Result: Reached}},
	}
	if got := a.ForPeople().Gates[0].Why; got != "notified 2 recipients; it is acknowledged" {
		t.Errorf("got %q", got)
	}
}

func TestFirstReminderSaysWhyAParentStoppedCovering(t *testing.T) {
	t.Parallel()
	m := incident{Evidence: &Evidence{Remarks: []events.Remark{
		{Kind: events.Suppressed, Event: events.Opened, Cause: events.ByParent, Reason: "gw is down"},
		{Kind: events.Reminded, Code: remarkcode.First, Reason: "gw is down; but the host answers"},
	}}}
	if got, _ := m.whyNot(m.Remarks[0]); got != m.Remarks[1].Reason {
		t.Error(got)
	}
}
