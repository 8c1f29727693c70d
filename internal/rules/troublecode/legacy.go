package troublecode

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An older arbiter writes no code, and an older mailer drops it from a notice. These are the sentences that they read and write.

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
