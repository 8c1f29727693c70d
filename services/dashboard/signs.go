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

// withoutResults makes all cells grey.
func (b ballot) withoutResults() ballot {
	for i := range b.Cells {
		b.Cells[i].Status = ""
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

// stepSign returns the sign for an entry in the timeline of an outage.
func stepSign(kind string) sign {
	switch kind {
	case string(events.Opened):
		return signOf("down")
	case string(events.Closed), string(events.Steady):
		return signOf("ok")
	case string(events.Failed), string(events.Flapping):
		return signOf("warning")
	case string(events.Sent), string(events.Reminded):
		return sign{Icon: "bell"}
	case string(events.Acknowledged):
		return sign{Icon: "tick"}
	case string(events.Commented):
		return sign{Icon: "edit"}
	case string(events.Suppressed):
		return signOf("silenced")
	default:
		return signOf("")
	}
}

// explained is an entry in the key below a list of checks.
type explained struct {
	Ballot ballot
	Name   string
}

func ballotKey() []explained {
	one := func(name, style string, s events.Status) explained {
		return explained{ballot{[]cell{{"", s}}, style}, name}
	}
	return []explained{
		one("OK", "", events.OK), one("Warning", "", events.Warning), one("Down, too few nodes agree", "", events.Fail), one("Outage", "agreed", events.Fail),
		one("Acknowledged or silenced", "agreed acked", events.Fail), one("No result", "", ""),
	}
}
