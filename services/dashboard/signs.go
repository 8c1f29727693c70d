package dashboard

import (
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// sign is an icon and its colour.
type sign struct{ Icon, Class string }

// signOf returns the sign for a status of a result, or a state of a check. Each colour has shapes of its own.
func signOf(state any) sign {
	switch fmt.Sprint(state) {
	case "ok", "fine", "up":
		return sign{"ok", "ok"}
	case "down", "fail", "timeout":
		return sign{"down", "down"}
	case "warning", "trouble":
		return sign{"warn", "warn"}
	case "doubt", "suspected":
		return sign{"v-down", "warn"}
	case "blind":
		return sign{"blind", "warn"}
	case "silenced":
		return sign{"quiet", "off"}
	case "paused":
		return sign{"pause", "off"}
	default:
		return sign{"pending", "off"}
	}
}

// fewNodes is how many cells fit in a row at their full width.
const fewNodes = 5

// ballot shows votes: one cell for each node.
type ballot struct {
	Cells []cell
	style string // any of: large (with the nodes' names), agreed (there is an outage), acked, over
}

// cell is the vote of one node.
type cell struct {
	Node   string
	Status events.Status // empty: no result
}

func newBallot(votes []events.NodeVote, style string) ballot {
	b := ballot{style: style}
	for _, v := range votes {
		b.Cells = append(b.Cells, cell{v.Node, v.Status})
	}
	return b
}

// Large reports whether the cells have names.
func (b ballot) Large() bool { return strings.Contains(b.style, "large") }

// Class returns the classes of the whole.
func (b ballot) Class() string {
	if len(b.Cells) > fewNodes {
		return b.style + " many"
	}
	return b.style
}

// String returns the votes in words: "fra down, nyc OK".
func (b ballot) String() string {
	words := map[string]string{"ok": "OK", "warn": "warning", "down": "down", "off": "no result"}
	all := make([]string, len(b.Cells))
	for i, c := range b.Cells {
		all[i] = c.Node + " " + words[c.Class()]
	}
	return strings.Join(all, ", ")
}

// Class returns the cell's colour and shape.
func (c cell) Class() string {
	switch c.Status {
	case events.OK:
		return "ok"
	case events.Warning:
		return "warn"
	case events.Fail, events.Timeout:
		return "down"
	default:
		return "off"
	}
}
