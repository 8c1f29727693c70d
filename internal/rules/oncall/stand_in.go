package oncall

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// isShared reports whether an address may be the team's, although only one person has it as a step. Her absence never takes such an
// address away, except from a rota's line.
func isShared(address string) bool { return trait.OfRecipient(address).Shared }

// named returns who is notified if a file names a recipient that is no rota, and when that may change. Somebody who is away is replaced by
// the first of these that has more than machines: her else, that of the address, the operators. If none has, she is notified herself.
func named(c events.Catalog, recipient string, at time.Time) (to []string, next time.Time) {
	away := func(p string) bool {
		is, until := absent(c, p, at)
		next = moment.Sooner(next, until)
		return is
	}
	if !away(recipient) {
		return []string{recipient}, next
	}
	if isShared(recipient) {
		to = append(to, recipient)
	}
	person := c.Whose(recipient)
	own := within(c, []string{person}, events.MaxAfter)
	for _, names := range [][]string{c.Recipient(person).Else, c.Recipient(recipient).Else, c.Operators()} {
		standsIn := false
		for _, name := range names {
			people, _, until := members(c, name, at)
			next = moment.Sooner(next, until)
			for _, p := range people {
				isThere := !away(p) && !has(own, p)
				if isThere || isShared(name) {
					to = append(to, p)
				}
				standsIn = standsIn || isThere && !IsMachine(p)
			}
		}
		if standsIn {
			return Once(to), next
		}
	}
	return Once(append(to, recipient)), next
}
