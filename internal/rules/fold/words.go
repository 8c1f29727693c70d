package fold

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostFine is how many tests a row names as OK.
const mostFine = 3

// Name returns the test, or the alerts' title. If their titles differ, it returns the name of their rule.
func (r Row) Name() string {
	first := r.Outages[0]
	name := first.Alert.TitleOr(first.Test)
	if slices.ContainsFunc(r.Outages, func(o Outage) bool { return o.Alert.TitleOr(o.Test) != name }) {
		name = r.Kind().Name
	}
	return strings.Join(strings.Fields(name), " ")
}

// Hosts returns the row's hosts, sorted, each once.
func (r Row) Hosts() []string {
	hosts := make([]string, len(r.Outages))
	for i, o := range r.Outages {
		hosts[i] = o.Host
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}

// extent returns the zero value if the row's extent wasn't measured.
func (r Row) extent(all []events.Extent) events.Extent {
	for _, e := range all {
		if e.Group == r.Group && e.Test == r.Outages[0].Test {
			return e
		}
	}
	return events.Extent{}
}

// Where says which hosts fail: "all 15 hosts of @api", "2 of 15 hosts of @api", "4 hosts", or the only host's name. Without extents, it says
// "15 hosts of @api".
func (r Row) Where(extents []events.Extent) string {
	hosts := r.Hosts()
	inGroup := r.extent(extents).Hosts
	switch n := len(hosts); {
	case n == 1:
		return hosts[0]
	case r.Group == "":
		return events.Count(n, "host")
	case n > inGroup:
		return fmt.Sprintf("%d hosts of @%s", n, r.Group)
	case n < inGroup:
		return fmt.Sprintf("%d of %d hosts of @%s", n, inGroup, r.Group)
	case n == 2:
		return "both hosts of @" + r.Group
	default:
		return fmt.Sprintf("all %d hosts of @%s", n, r.Group)
	}
}

// Rest says what is known about all that isn't in a folded row: "their ssh is OK; the other 13 answered just now". It may be empty.
func (r Row) Rest(extents []events.Extent) string {
	if !r.Folded() {
		return ""
	}
	e := r.extent(extents)
	parts := []string{fine(e.Fine), alsoDown(e, len(r.Outages)), answered(e)}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

func fine(tests []string) string {
	last := min(len(tests), mostFine) - 1
	switch len(tests) {
	case 0:
		return ""
	case 1:
		return "their " + tests[0] + " is OK"
	default:
		return "their " + strings.Join(tests[:last], ", ") + " and " + tests[last] + " are OK"
	}
}

// alsoDown counts the group's hosts that are in other rows.
func alsoDown(e events.Extent, inRow int) string {
	switch {
	case e.Down <= inRow:
		return ""
	case e.Down == e.Hosts:
		return fmt.Sprintf("%s is down on all %d", e.Test, e.Hosts)
	default:
		return fmt.Sprintf("%s is down on %d in all", e.Test, e.Down)
	}
}

func answered(e events.Extent) string {
	when := "just now"
	if e.Earlier {
		when = "after it began"
	}
	switch others := e.Hosts - e.Down; {
	case e.Answered == 0:
		return ""
	case e.Answered < others:
		return fmt.Sprintf("%d of the other %d answered %s", e.Answered, others, when)
	case others == 1:
		return "the other one answered " + when
	default:
		return fmt.Sprintf("the other %d answered %s", others, when)
	}
}

// Line returns the whole row in one line: "health on all 15 hosts of @api: status 503; their ssh is OK".
func (r Row) Line(extents []events.Extent) string {
	const longestCause = 160 // bytes
	line := r.Name() + " on " + r.Where(extents)
	if n := len(r.Outages); n > len(r.Hosts()) {
		line += fmt.Sprintf(" (%d times)", n)
	}
	if cause := r.Cause(); cause != "" {
		line += ": " + events.Cut(cause, longestCause)
	}
	if rest := r.Rest(extents); rest != "" {
		line += "; " + rest
	}
	return line
}
