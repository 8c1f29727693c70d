package oncall

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnIncidentIsBetterThanACallThatSaysNothing(t *testing.T) {
	t.Parallel()
	c := crew(nil, nil)
	c.Logins.People[0].Steps = []events.PersonStep{{To: "call/ann"}, {To: "pagerduty/ann"}}
	if got := Plain(c, "person/ann"); got != "pagerduty/ann" {
		t.Error(got)
	}
}

func TestAMailIsBetterThanAnIncident(t *testing.T) {
	t.Parallel()
	c := crew(nil, nil)
	c.Logins.People[0].Steps = []events.PersonStep{{To: "pagerduty/ann"}, {To: "ann@x"}}
	if got := Plain(c, "person/ann"); got != "ann@x" {
		t.Error(got)
	}
}
