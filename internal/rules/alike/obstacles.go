package alike

import (
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/sent"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxReported is how many bytes of a plugin's output a sentence about an obstacle has.
const maxReported = 240

// Obstacle says why a node can't judge a check: "fra is down".
func Obstacle(o events.Obstacle) string { return Obstacles([]events.Obstacle{o}) }

// Obstacles says why nodes can't judge a check. Nodes with the same reason share it: "fra and nyc are down; sgp has no check_x it can run".
func Obstacles(all []events.Obstacle) string {
	reason := func(o events.Obstacle) string {
		one, _ := predicates(o)
		return one
	}
	var sentences []string
	for _, group := range Groups(all, reason) {
		var nodes []string
		for _, o := range group {
			nodes = append(nodes, o.Node)
		}
		predicate, many := predicates(group[0])
		if len(nodes) > 1 {
			predicate = many
		}
		sentences = append(sentences, List(nodes)+" "+predicate)
	}
	return strings.Join(sentences, "; ")
}

// Outsiders says that nodes have never reached a private host.
func Outsiders(nodes ...string) string {
	var all []events.Obstacle
	for _, node := range nodes {
		all = append(all, events.Obstacle{Node: node, Code: events.ObstacleOutsider})
	}
	return Obstacles(all)
}

// predicates returns the rest of a sentence about one node with an obstacle, and about several.
func predicates(o events.Obstacle) (one, many string) {
	line, _, _ := strings.Cut(o.Output, "\n")
	line = events.CleanText(line, maxReported)
	switch o.Code {
	case events.ObstacleDown:
		return "is down", "are down"
	case events.ObstacleNoPlugin:
		if o.Plugin == sent.OffPlugin {
			const off = " it " + sent.WhyOff + " (restore it again with the key, or write the check again)"
			return "leaves" + off, "leave" + off
		}
		if line != "" {
			line = " (" + line + ")"
		}
		return "has no check_" + o.Plugin + " it can run" + line, "have no check_" + o.Plugin + " they can run" + line
	case events.ObstacleNoVote:
		what := reported(o.Status, line)
		return "reports " + what, "report " + what
	case events.ObstacleOutsider:
		return "has never reached this private host", "have never reached this private host"
	default: // of a newer release
		return "can't judge it", "can't judge it"
	}
}

// reported returns "UNKNOWN (no key)" for a result that is no vote, from the first line of its output. Most plugins begin that line
// with the status, which isn't repeated.
func reported(status events.Status, line string) string {
	word := strings.ToUpper(string(status))
	if first, rest, _ := strings.Cut(line, " "); strings.TrimSuffix(first, ":") == word {
		line = strings.TrimPrefix(rest, "- ")
	}
	if line == "" {
		return word
	}
	return word + " (" + line + ")"
}
