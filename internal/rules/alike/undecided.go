package alike

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Reported returns "UNKNOWN (no key)" for a result that is no vote, from the first line of its output. Most plugins begin that line
// with the status, which isn't repeated.
func Reported(status events.Status, line string) string {
	word := strings.ToUpper(string(status))
	if first, rest, _ := strings.Cut(line, " "); strings.TrimSuffix(first, ":") == word {
		line = strings.TrimPrefix(rest, "- ")
	}
	if line == "" {
		return word
	}
	return word + " (" + line + ")"
}
