package setup

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// legacyCause reads the cause from the error of a program up to 1.0.0, which reports none.
func legacyCause(text string) Cause {
	switch {
	case strings.Contains(text, "no node has the file"):
		return NoPerson
	case strings.Contains(text, "it has no stored configuration"):
		return NothingToForget
	}
	return ""
}

// isLegacyNodesNote reports whether a line says that nodes.txt stays. Up to 1.0.0, dmonitor config restore prints that for setup, too.
func isLegacyNodesNote(line string) bool { return strings.Contains(line, "another nodes.txt") }

// isTooSoon reports whether a node has just sent this test. Up to 1.0.0, it says so only in words.
func isTooSoon(r events.TrialRow) bool {
	return r.TooSoon || strings.HasPrefix(r.Failure, "not tried: this node sends")
}
