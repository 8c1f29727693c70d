package remarkcode

import (
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An older node writes no code, and drops it when it stores another node's remark. These are the sentences that it reads and writes.

func byWords(reason string) string {
	switch {
	case strings.HasPrefix(reason, "nobody was notified before: "):
		return First
	case reason == "replied by SMS":
		return SMS
	default:
		return Plain
	}
}

func wordsSayWait(reason string, wait time.Duration, code string) bool {
	rest, withEarlier := strings.CutSuffix(reason, ", together with the outages just before it")
	return withEarlier == (code == WithEarlier) && rest == "it has to last "+events.Span(wait)+" (for)"
}
