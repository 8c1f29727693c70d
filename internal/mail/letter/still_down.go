package letter

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// stillDownNames is how many outages StillDown names.
const stillDownNames = 3

// StillDown returns what a message with a recovery says about its recipient's other outages: "Still down: pay/health (ann has it), and 2 more".
// It names those of the recovered hosts first, then the acknowledged ones, for which no reminder will follow, and then the newest. It is empty
// if nothing has ended, or nothing is left.
func StillDown(c *events.Catalog, items []Item, open []Open) string {
	own := map[string]bool{}       // The outbox may not know yet that they have ended.
	recovered := map[string]bool{} // hosts
	for _, x := range linesOf(current(items)) {
		own[x.outage] = true
		if x.hasEnded() {
			recovered[x.items[0].Outage.Host] = true
		}
	}
	if len(recovered) == 0 {
		return ""
	}
	left := slices.DeleteFunc(slices.Clone(open), func(x Open) bool {
		_, runs := c.Checks[x.Check]
		isRemoved := !runs && x.AlertID() == "" // Its outage ends within a minute.
		return !x.Hers || own[x.Outage] || isRemoved
	})
	if len(left) == 0 {
		return ""
	}
	slices.SortStableFunc(left, func(a, b Open) int {
		return cmp.Or(trueFirst(recovered[a.Host], recovered[b.Host]), trueFirst(a.Acknowledged != nil, b.Acknowledged != nil), b.Opened.Compare(a.Opened))
	})
	var names []string
	for _, x := range left[:min(len(left), stillDownNames)] {
		names = append(names, x.name()+x.whoHasIt())
	}
	if more := len(left) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return line("Still down: " + strings.Join(names, ", "))
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	default:
		return 1
	}
}

// name returns the check, or an alert's host and title.
func (x Open) name() string {
	if x.Title != "" {
		return x.Host + ": " + brief(x.Title)
	}
	return x.Check.String()
}

func (x Open) whoHasIt() string {
	switch r := x.Acknowledged; {
	case r == nil:
		return ""
	case r.Code == remarkcode.Button: // It is in the chat's name.
		return " (acknowledged)"
	default:
		return " (" + firstLineOf(r.By) + " has it)"
	}
}

// stillDown returns Options.StillDown as the last of a mail's asides. They end the paragraph that people read: the rest is details.
func (o Options) stillDown() []string {
	if o.StillDown == "" {
		return nil
	}
	return []string{o.StillDown}
}
