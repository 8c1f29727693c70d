package view

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An empty group gets from an arbiter's answer to status, once for all nodes. Only a complete list counts: others wait, or are a problem.
func TestStatusNotesEmptyGroups(t *testing.T) {
	at := time.Unix(1, 0)
	c := events.Catalog{Groups: events.Groups{"full": {"www": true}}, Lists: []events.GroupList{
		{Group: "full", Complete: at}, {Group: "plain"}, {Group: "previews", Node: "a", Complete: at}, {Group: "previews", Node: "b", Complete: at},
	}}
	var part, answer events.States
	part.Configure(&c, nil, at, false)
	answer.Add(&part)
	for _, cat := range []events.Catalog{c, answer.Catalog()} {
		if notes := emptyGroups(&cat); len(notes) != 1 || !strings.Contains(notes[0], "previews has no hosts") {
			t.Errorf("%q", notes)
		}
	}
}
