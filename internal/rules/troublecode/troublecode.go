// Package troublecode has the values of events.Trouble.Code: what a trouble says beyond its kind. It is pure.
package troublecode

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Code is stored, and other people's programs read it, so its values must not change.
type Code string

// The codes. Those of blind checks are about the first check of the trouble.
const (
	Plain     Code = "plain"      // nothing beyond its kind
	Overload  Code = "overload"   // blind: a node drops the check
	Abstains  Code = "abstains"   // blind: the plugin runs, and says UNKNOWN
	Mistake   Code = "mistake"    // blind: the check's file has a mistake
	Covered   Code = "covered"    // blind, at its end: checks in a silence or maintenance are still blind
	Gone      Code = "gone"       // node: it has been silent or stopped since the trouble began
	NeverSeen Code = "never_seen" // node: the arbiter has waited since then for its first message
	Lone      Code = "lone"       // majority: the node is the only one, so its disk is to blame
)

// ForPeople returns a trouble as people read it. If a single node can't commit, programs see the kind majority, but people hear of the disk.
func ForPeople(t events.Trouble) events.Trouble {
	if t.Kind == events.TroubleMajority && Code(t.Code) == Lone {
		t.TroubleKey = events.TroubleKey{Kind: events.TroubleDisk, Node: cmp.Or(t.By, "this node")}
		t.Urgent = true
	}
	return t
}

// OfBlind returns the code of a trouble about blind checks.
func OfBlind(t events.Trouble) Code {
	if t.Code == "" {
		return blindByWords(t.Reason)
	}
	return Code(t.Code)
}

// OfResult returns the code for a check that is blind because of such a result.
func OfResult(status events.Status, output string) Code {
	switch {
	case status != events.Unknown:
		return Plain
	case strings.HasPrefix(output, events.OutputDropped):
		return Overload
	default:
		return Abstains
	}
}

// OfObstacles returns the code for a check that is blind because of these obstacles: the one that people should repair first.
func OfObstacles(all []events.Obstacle) Code {
	for _, code := range []Code{Overload, Abstains} {
		if slices.ContainsFunc(all, func(o events.Obstacle) bool { return OfResult(o.Status, o.Output) == code }) {
			return code
		}
	}
	return Plain
}

// Clock returns a time as the reasons of troubles have it.
func Clock(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

// WhyNeverSeen returns the reason for NeverSeen. who has waited.
func WhyNeverSeen(node, who string, since time.Time) string {
	return "node " + node + " is down: " + who + " has waited for a message from it since " + Clock(since)
}

// Reason returns the reason of a trouble, with the name of the node that has waited for another one. Reasons of other kinds quote
// nodes, each after its name, and stay as they are.
func Reason(t events.Trouble) string {
	if t.Kind != events.TroubleNode || t.By == "" {
		return t.Reason
	}
	switch Code(t.Code) {
	case "":
		return nameInWords(t)
	case NeverSeen:
		return WhyNeverSeen(t.Node, "node "+t.By, t.Began)
	default:
		return t.Reason
	}
}

// SaysSince reports whether the reason begins with what the trouble is about, and says when it began. began is that time in the reader's zone.
func SaysSince(t events.Trouble, began string) bool {
	switch Code(t.Code) {
	case "":
		return wordsSaySince(t, began)
	case Gone, NeverSeen:
		return began == Clock(t.Began)
	default:
		return false
	}
}
