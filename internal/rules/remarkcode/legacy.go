package remarkcode

import (
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Releases up to 1.0 stored remarks without a code. These are their sentences.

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
