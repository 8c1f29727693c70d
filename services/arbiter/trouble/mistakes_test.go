package trouble_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

var mistaken = trouble.Mistakes{All: []events.Health{{Node: "fra", Problems: []events.Problem{{Text: "unknown key", Check: "new/ssh"}}}}}

func TestAFileWithAMistakeIsBlind(t *testing.T) {
	corrected := trouble.Configured{Checks: []events.Definition{{Host: "new", Test: "ssh"}}}
	for name, c := range map[string]struct {
		then []trouble.Input
		ends bool
	}{
		"another file is edited":         {[]trouble.Input{trouble.Configured{}}, false},
		"its node reboots":               {[]trouble.Input{trouble.Mistakes{}}, false},
		"it is removed":                  {[]trouble.Input{trouble.Mistakes{All: []events.Health{{Node: "fra"}}}}, true},
		"it is corrected":                {[]trouble.Input{corrected}, true},
		"the report overtakes that edit": {[]trouble.Input{corrected, mistaken}, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2)
			there(w)
			w.all(mistaken)
			w.pass(time.Minute)
			for _, in := range c.then {
				w.all(in)
			}
			w.pass(time.Hour)
			if !c.ends {
				w.wantLog("began blind 1")
				w.all(trouble.Mistakes{}) // The node is gone for good.
				w.pass(time.Hour)
			}
			w.wantLog("began blind 1", "ended blind")
		})
	}
}

// An arbiter that has just started knows the mistake only from the log.
func TestAMistakeSurvivesARestart(t *testing.T) {
	before := newWorld(t, 1)
	there(before)
	before.all(mistaken)
	before.pass(time.Minute)
	w := newWorld(t, 1)
	there(w)
	w.all(trouble.Committed{Trouble: &before.log[0], Seq: 1})
	w.all(trouble.Configured{})
	w.pass(5 * time.Minute)
	w.wantLog()
}
