package board

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostBlindCauses is how many causes of blind checks the web page lists. It counts the checks of the others.
const mostBlindCauses = 5

// JoinFirst is the remedy for blind checks while a node can't join the others. If each node decided alone, no outage would have a witness.
const JoinFirst = "let the nodes join each other first"

// IsUnjoined reports whether a problem leaves a node alone that should be one of several.
func IsUnjoined(p events.Problem) bool { return p.Kind == problem.KindJoin && p.Urgent }

// BlindCause is one line about checks that are blind for the same reason.
type BlindCause struct {
	Text   string
	Remedy string // empty if the next line has the same one
}

// Remedy returns what to do about a trouble. If a plugin runs and says UNKNOWN, it would say the same on a further node.
func Remedy(t events.Trouble, role events.Role) string {
	if t.Kind == events.TroubleBlind && troublecode.OfBlind(t) == troublecode.Abstains {
		return "repair what the plugin gives as its reason for UNKNOWN; dmonitor try HOST/TEST then asks all nodes again"
	}
	return troublecode.ForPeople(t).Remedy(role)
}

// Remedy returns what to do about a blind check.
func (b BlindCheck) Remedy() string {
	code := troublecode.OfObstacles(b.obstacles)
	return Remedy(events.Trouble{Kind: events.TroubleBlind, Code: string(code)}, events.RoleUnknown)
}

// Cause returns a key that checks share if they are blind for the same reason, and fail alike.
func (b BlindCheck) Cause() string {
	return fmt.Sprint(b.Able, b.Agree, problem.Gist(strings.Join(b.Why, "\n")+b.Fails(), b.String(), b.Host))
}

// Fails returns the end of a sentence about a check that some nodes report DOWN: "; DOWN for fra: status 503". Otherwise it is empty.
func (b BlindCheck) Fails() string {
	if len(b.Down) == 0 {
		return ""
	}
	return strings.TrimSuffix("; DOWN for "+strings.Join(b.Down, ", ")+": "+b.Output, ": ")
}

// refreshBlind finds out what people read in place of an open trouble about blind checks, which has the count and an example from the time
// when it was committed. If no node is up, nothing newer is known.
func (b *Board) refreshBlind(o *Overview, now time.Time) {
	isOpen := slices.ContainsFunc(o.Troubles, func(t OpenTrouble) bool { return t.Kind == events.TroubleBlind })
	if !isOpen || o.NodesUp == 0 {
		return
	}
	all := b.blindChecks(now, events.MaxBlindListed)
	if len(all) == 0 && slices.ContainsFunc(o.Troubles, listsMistake) { // The board knows only configured checks.
		return
	}
	o.blindReason = countBlind(o.Blind, len(all)-o.Blind)
	o.blindCauses = blindCauses(all)
	if slices.ContainsFunc(o.Problems, func(p Problem) bool { return IsUnjoined(p.Problem) }) {
		for i := range o.blindCauses {
			o.blindCauses[i].Remedy = JoinFirst
		}
	}
}

func listsMistake(t OpenTrouble) bool {
	return slices.ContainsFunc(t.Checks, func(c events.BlindCheck) bool { return c.MistakeOn != "" })
}

// countBlind says how many checks are blind. The summary counts those with an open outage as DOWN, so they are named apart.
func countBlind(blind, down int) string {
	switch {
	case down > 0 && blind > 0:
		return fmt.Sprintf("too few nodes can run %s, and %d more with an open outage", events.Count(blind, "check"), down)
	case down > 0:
		return "too few nodes can run " + events.Count(down, "check") + " with an open outage"
	case blind > 0:
		return "too few nodes can run " + events.Count(blind, "check")
	default:
		return "some checks were blind, but none is now"
	}
}

// blindCauses lists the causes, those with the most checks first.
func blindCauses(all []BlindCheck) (lines []BlindCause) {
	groups := alike.Groups(all[:min(len(all), events.MaxBlindListed)], BlindCheck.Cause)
	slices.SortStableFunc(groups, func(a, b []BlindCheck) int { return cmp.Compare(len(b), len(a)) })
	groups = groups[:min(len(groups), mostBlindCauses)]
	more := len(all)
	for i, group := range groups {
		var names []string
		for _, b := range group {
			names = append(names, b.String())
		}
		first := group[0]
		why := cmp.Or(first.Because(), fmt.Sprintf(": only %d of the %d needed votes can be cast", first.Able, first.Agree))
		line := BlindCause{Text: alike.List(names) + why + first.Fails(), Remedy: first.Remedy()}
		if i+1 < len(groups) && groups[i+1][0].Remedy() == line.Remedy {
			line.Remedy = ""
		}
		lines = append(lines, line)
		more -= len(group)
	}
	if more > 0 {
		lines = append(lines, BlindCause{Text: "and " + events.Count(more, "more check")})
	}
	return lines
}

// Because returns the end of a sentence about the check. Nodes with the same reason share it: ": fra and nyc are down".
func (b BlindCheck) Because() string {
	if len(b.obstacles) == 0 {
		return ""
	}
	return ": " + alike.Obstacles(b.obstacles)
}
