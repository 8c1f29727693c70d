package letter

import (
	"fmt"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// notCommitted returns what is in the brackets of a subject if the event is not committed.
func (o Options) notCommitted() string {
	if o.Lone {
		return "not stored on disk"
	}
	return "sent without a majority"
}

// uncommitted says that the event is not committed, and what follows from that.
func uncommitted(o Options) []string {
	if o.Uncommitted == "" {
		return nil
	}
	if o.Lone {
		return []string{fmt.Sprintf("Not stored on disk: node %s could not store this event within %s, because its disk is full, read-only or hangs. "+
			"It notifies you anyway, because silence would be worse. If the node restarts, you may get this %s twice.",
			cleanName(o.Uncommitted), events.Span(events.UncommittedAfter), o.message())}
	}
	return []string{fmt.Sprintf("Sent without a majority: this event could not be committed within %s, because too many nodes are down or "+
		"unreachable, or their disks fail. Node %s notifies you anyway, because silence would be worse. You may get this %s twice, "+
		"once from each side of a network split.",
		events.Span(events.UncommittedAfter), cleanName(o.Uncommitted), o.message())}
}
