// Package pingsecret says what needs secrets.d/ping, and when a command may create that file. It is pure.
//
// The addresses of heartbeat checks and the keys of senders are derived from the secret. Jobs and senders keep them, so a cluster must never
// get a second one.
package pingsecret

import (
	"maps"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// CheckNeeds reports whether a check's address is derived from the secret: it is a heartbeat check without an id of its own.
func CheckNeeds(d events.Definition) bool {
	may, sure := CheckMayNeed(d, beat.Specs{})
	return may && sure
}

// CheckMayNeed is like CheckNeeds. But a heartbeat check whose settings this version can't read may need the secret, too; then the answer
// isn't sure. known keeps the schedules for the next check.
func CheckMayNeed(d events.Definition, known beat.Specs) (may, sure bool) {
	if !beat.Is(d.Run) {
		return false, true
	}
	spec, err := known.Of(d.Run)
	return spec.ID == "", err == nil
}

// SenderNeeds reports whether a sender's key is derived from the secret.
func SenderNeeds(in events.Inbound) bool { return in.Secret == "" && in.KeyHash == "" }

// isNeeded reports whether an address or a key in a configuration is derived from the secret.
func isNeeded(c events.Catalog) bool {
	for _, d := range c.Checks {
		if CheckNeeds(d) {
			return true
		}
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(c.Inbound)), SenderNeeds)
}

// IsIn reports whether any source has the secret.
func IsIn(sources []events.Contribution) bool {
	isPing := func(s events.Secret) bool { return s.Name == events.BeatSecret }
	return slices.ContainsFunc(sources, func(c events.Contribution) bool { return slices.ContainsFunc(c.Secrets, isPing) })
}
