package troublecode

import (
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Releases up to 1.0 stored troubles without a code. These are their sentences.

func blindByWords(reason string) Code {
	switch {
	case strings.Contains(reason, "dropped: this node has more to do than it can run"):
		return Overload
	case strings.Contains(reason, " reports UNKNOWN"):
		return Abstains
	default:
		return Plain
	}
}

func nameInWords(t events.Trouble) string {
	return strings.Replace(t.Reason, "this node has waited", "node "+t.By+" has waited", 1)
}

func wordsSaySince(t events.Trouble, began string) bool {
	return strings.HasPrefix(t.Reason, t.TroubleKey.String()+" ") && strings.Contains(t.Reason, began)
}

func wordsQuote(t events.Trouble, p events.Problem) bool {
	const compared = 100 // bytes; a long text may be cut in the reason
	text := problem.Gist(p.Text)
	return text != "" && strings.Contains(problem.Gist(t.Reason), text[:min(len(text), compared)])
}
