package view

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Every node reports an unheard outage, and people read it once, before all else.
func TestUnheardIsListedOnce(t *testing.T) {
	unheard := func(check string) events.Problem {
		return events.Problem{Kind: events.ProblemUnheard, Urgent: true, Text: "nobody has heard that " + check + " is down"}
	}
	s := Status{Scheduler: "fra", Problems: ProblemsOf([]events.Health{
		{Node: "fra", Problems: []events.Problem{{Kind: "mail", Urgent: true, Text: "refused"}, unheard("www/ssh")}},
		{Node: "nyc", Problems: []events.Problem{unheard("www/ssh"), unheard("db/ssh")}},
		{Node: "tokyo", Problems: []events.Problem{unheard("www/ssh"), unheard("db/ssh")}},
	})}
	s.CheckItself(time.Now())
	if s.Well || len(s.Itself) != 3 || s.Itself[0].What != "UNHEARD" || s.Itself[1].Text != "nobody has heard that db/ssh is down" {
		t.Errorf("well: %v; %+v", s.Well, s.Itself)
	}
}
