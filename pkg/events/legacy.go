package events

import "strings"

// saysOverload reads the reason of a trouble that an earlier release has stored without a code.
func saysOverload(reason string) bool {
	return strings.Contains(reason, "dropped: this node has more to do than it can run")
}
