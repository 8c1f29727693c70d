// Package firstbeat recognises a job that has never reported. Its check is up, because nothing is due yet, but nobody knows whether the job
// works.
package firstbeat

import "strings"

// Awaited reports whether the output of a heartbeat check says so. No release has a field for that.
func Awaited(output string) bool {
	return strings.HasPrefix(output, "first due ") && strings.Contains(output, "; no run since the check was added ")
}
