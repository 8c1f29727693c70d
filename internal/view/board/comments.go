package board

import "github.com/dmonitor/dmonitor/pkg/events"

// LastComment returns the latest comment on the outage; nil: there is none.
func (s Span) LastComment() *events.Remark { return s.last(events.Commented) }
