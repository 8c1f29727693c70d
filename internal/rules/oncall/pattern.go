package oncall

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ShownPattern returns the pattern of a silence as people read it: its labels have their spaces and slashes. The characters that separate
// labels and values stay encoded, so two patterns never look alike.
func ShownPattern(pattern string) string {
	if !events.HasLabels(pattern) {
		return pattern
	}
	return strings.NewReplacer("%20", " ", "%2F", "/").Replace(pattern)
}
