package oncall

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// DigestHour is when digests of warnings are sent, on working days.
const DigestHour = 8

// IsNotified reports whether a recipient may be notified of a check. It makes no list.
func IsNotified(c events.Catalog, check events.Check, recipient string) bool {
	is := func(r string) bool { return MayReach(c, r, recipient) }
	if def, _ := c.Definition(check); def.NoRecipients || len(def.Recipients) > 0 {
		return slices.ContainsFunc(def.Recipients, is)
	}
	for i := range c.Recipients {
		if r := &c.Recipients[i]; is(r.Address) && r.Wants(check) {
			return true
		}
	}
	return false
}

// ManagesIncidents reports whether an address is at an incident manager.
func ManagesIncidents(address string) bool { return trait.OfRecipient(address).Incidents }

// WarningMode returns how a recipient is notified of warnings. Where they would open an incident or ring a phone, its file has to ask for them.
func WarningMode(r events.Recipient) events.WarningMode {
	if trait.OfRecipient(r.Address).Rings && r.Warnings == "" {
		return events.WarningsOff
	}
	return r.WarningsWanted()
}

// TakesWarnings reports whether a recipient gets any warnings. An incident manager gets no digest.
func TakesWarnings(r events.Recipient) bool {
	mode := WarningMode(r)
	return mode == events.WarningsNow || mode != events.WarningsOff && !ManagesIncidents(r.Address)
}

// ReadsWarnings reports whether a recipient gets warnings as a text, and not as incidents.
func ReadsWarnings(r events.Recipient) bool { return TakesWarnings(r) && !ManagesIncidents(r.Address) }

// TakesDigest reports whether a recipient gets the daily digest.
func TakesDigest(r events.Recipient) bool {
	return ReadsWarnings(r) && WarningMode(r) != events.WarningsNow
}

// GetsWarningsOf reports whether the warnings of a check are for a recipient, if that takes any.
func GetsWarningsOf(c events.Catalog, r events.Recipient, check events.Check) bool {
	if r.Warnings == "" { // To be somebody's step is no wish for warnings: she would get them on every channel.
		c.Logins = events.Logins{}
	}
	return IsNotified(c, check, r.Address)
}

// LeftToOperators reports whether somebody should get the warnings of a check or an alert, but none of its recipients takes them.
// takes is TakesWarnings, or a narrower rule for what only some recipients get.
func LeftToOperators(c events.Catalog, check events.Check, takes func(events.Recipient) bool) bool {
	isTaken := slices.ContainsFunc(c.Recipients, func(r events.Recipient) bool { return takes(r) && GetsWarningsOf(c, r, check) })
	return !isTaken && !wantsNoWarnings(c, check)
}

// wantsNoWarnings reports whether the files say that nobody is wanted. For an alert "warnings: off" isn't enough: its sender thinks that
// somebody gets it.
func wantsNoWarnings(c events.Catalog, check events.Check) bool {
	def, known := c.Definition(check)
	if _, isAlert := c.Alerts[check]; isAlert {
		return def.NoRecipients
	}
	return !known || def.NoRecipients || AllRefuseWarnings(Recipients(c, check))
}

// AllRefuseWarnings reports whether there are recipients, and the file of each says "warnings: off".
func AllRefuseWarnings(all []events.Recipient) bool {
	return len(all) > 0 && !slices.ContainsFunc(all, func(r events.Recipient) bool { return r.Warnings != events.WarningsOff })
}

// Warned returns who gets the warning of a check or an alert at a moment. Whose hours are over gets nothing.
func Warned(c events.Catalog, check events.Check, at time.Time) (all []events.Recipient) {
	left := LeftToOperators(c, check, TakesWarnings)
	for _, r := range c.Recipients {
		isFor := left && r.Operator || GetsWarningsOf(c, r, check)
		if _, hasHours := Due(r, at); isFor && hasHours && TakesWarnings(r) {
			all = append(all, r)
		}
	}
	return all
}

// WarningHoursBegin returns from when on a recipient with "warnings: now" or with hours gets a warning that begins at a moment. Hours
// that are over for good don't count.
func WarningHoursBegin(r events.Recipient, at time.Time) time.Time {
	due, ok := Due(events.Recipient{When: r.WarningHours}, at)
	if !ok {
		return at
	}
	return due
}

// WarnedWhen says in words when a recipient gets a warning that begins at a moment. clock writes a later moment.
func WarnedWhen(r events.Recipient, at time.Time, clock func(time.Time) string) string {
	if WarningMode(r) != events.WarningsNow {
		return fmt.Sprintf("in the digest, on working days at %02d:00", DigestHour)
	}
	due := WarningHoursBegin(r, at)
	if inHours, ok := Due(events.Recipient{When: r.When}, due); ok {
		due = inHours
	}
	if due.After(at) {
		return "at " + clock(due) + ", when its hours begin"
	}
	return "at once"
}

// WarningDetour says in words why a warning goes to others than its recipients, or to nobody. It is empty if they get it, or want none.
func WarningDetour(c events.Catalog, check events.Check, at time.Time) string {
	if wantsNoWarnings(c, check) {
		return ""
	}
	named := AsConfigured(Recipients(c, check))
	isTaken, isLeft := len(Warned(c, check, at)) > 0, LeftToOperators(c, check, TakesWarnings)
	switch {
	case isTaken && !isLeft:
		return ""
	case isTaken:
		return "no file in alert.d takes the warnings for " + strings.Join(named, ", ") + ", so they go to the operators"
	case !isLeft:
		return "the hours in the files of its recipients are over"
	case len(named) == 0:
		return "it has no recipients, and there is no operator"
	default:
		return "no file in alert.d takes the warnings for " + strings.Join(named, ", ") + ", and no operator takes any; " + WarningRemedy(named[0])
	}
}

// WarningRemedy says which file makes a recipient take warnings. A new file needs "hosts: off", or the recipient would get everything.
func WarningRemedy(recipient string) string {
	mode := events.WarningsDaily
	if ManagesIncidents(recipient) {
		mode = events.WarningsNow
	}
	return `write "warnings: ` + string(mode) + `" into alert.d/` + recipient + ` (into a new file also "hosts: off")`
}
