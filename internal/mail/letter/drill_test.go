package letter

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// goldenDrill returns the mail of a drill in testdata.
func goldenDrill(o Options) Letter {
	steps := []drill.Step{{To: "ann@example.com", State: drill.Sending}, {To: "call/ann", After: events.Millis(5 * time.Minute), State: drill.Waiting}}
	about := drill.Drill{ID: drill.NewID([3]byte{1, 2, 3}), Person: "ann", By: "root", Began: decided, Steps: steps}
	return WriteDrill(Drill{Drill: about, Node: "fra"}, o)
}
