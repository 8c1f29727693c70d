package reach

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOnlyAStepOfHerOwnHasHerName(t *testing.T) {
	t.Parallel()
	c := events.Catalog{Logins: events.Logins{People: []events.Person{
		{Name: "ann", Steps: []events.PersonStep{{To: "slack/ab"}}},
		{Name: "bob", Steps: []events.PersonStep{{To: "slack/ab"}, {To: "call/bob"}}},
	}}}
	if got := []string{Reader(c, "call/bob"), Reader(c, "slack/ab"), Reader(c, "x@x")}; !slices.Equal(got, []string{"bob", "slack/ab", "x@x"}) {
		t.Errorf("readers: %v", got)
	}
}
