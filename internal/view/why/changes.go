package why

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Shortly is how long before an outage a change of the check is worth mentioning.
const Shortly = time.Hour

// Change is an entry of the audit about the check.
type Change struct {
	Time   time.Time
	By     string // empty: a file on Node
	Node   string
	Action string
	Detail string
}

// changedBefore describes the last change of the check shortly before the outage; empty if there was none.
func (m *incident) changedBefore() string {
	if m.outage() == "" {
		return ""
	}
	for _, c := range slices.Backward(m.Changes) {
		before := m.began.Sub(c.Time)
		if before < -grace || before > Shortly { // Another node may notice an edit just after the first results.
			continue
		}
		who := "by " + c.By
		if c.By == "" {
			who = "in a file on " + c.Node
		}
		text := fmt.Sprintf("the check was %s %s, %s before the outage", c.Action, who, events.Span(max(before, time.Second)))
		if c.Detail != "" {
			text += ": " + c.Detail
		}
		return text
	}
	return ""
}
