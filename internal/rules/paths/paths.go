// Package paths lays out the traces of several nodes side by side. It is pure: traces go in, and columns of equal length come out.
//
// Each column can be read alone, from the node down to the host. A router that several paths have gets one letter, and is in the same row
// of each column unless the paths pass such routers in different orders.
package paths

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Picture has the paths of all nodes. The zero value has none.
type Picture struct {
	Columns []Column  // those that don't reach the host first, and next to each other if they end at the same router
	Time    time.Time // of the newest trace

	// What the picture has, for its key and the width of its columns.
	Shared, Silent, Usual, IPv6 bool
}

// Column is the path of one node.
type Column struct {
	Node    string
	End     events.TraceEnd
	Outcome string // End in a few words
	Steps   []Step // the last one is the host
}

// Kind is what a step shows.
type Kind string

// The kinds of steps.
const (
	Gap    Kind = "gap" // nothing: other columns have more routers here
	Router Kind = "router"
	Silent Kind = "silent" // routers in a row that don't answer
	Break  Kind = "break"  // where a path ends before the host
	Host   Kind = "host"
)

// Step is one row of a column.
type Step struct {
	Kind    Kind
	Address netip.Addr
	Took    events.Millis
	Text    string
	Beyond  bool     // the packets didn't get this far; a router is then one of the node's usual path
	Letter  string   // of a shared router
	With    []string // the other nodes whose paths have it

	ownNetwork bool // its address may be another router for another node
}

// Parts returns the address in the pieces between which a line may break.
func (s Step) Parts() []string {
	if s.Address.Is4() {
		return strings.SplitAfter(s.Address.String(), ".")
	}
	return strings.SplitAfter(s.Address.String(), ":")
}

var outcomes = map[events.TraceEnd]string{
	events.TraceConnected: "reached", events.TraceRefused: "refused", events.TraceUnreachable: "unreachable", events.TraceProhibited: "filtered",
	events.TraceSilent: "no answer",
}

// Draw returns the picture of some traces. It leaves out those whose end it doesn't know.
func Draw(traces []events.Trace) (p Picture) {
	traces = slices.DeleteFunc(slices.Clone(traces), func(t events.Trace) bool { return outcomes[t.End] == "" })
	slices.SortStableFunc(traces, func(a, b events.Trace) int {
		return cmp.Or(cmp.Compare(rank(a.End), rank(b.End)), lastRouter(&a).Compare(lastRouter(&b)))
	})
	for i := range traces {
		t := &traces[i]
		p.Columns = append(p.Columns, Column{t.Node, t.End, outcomes[t.End], stepsOf(t)})
		if t.Time.After(p.Time) {
			p.Time = t.Time
		}
	}
	align(p.Columns)
	markShared(p.Columns)
	for i := range p.Columns {
		c := &p.Columns[i]
		c.Steps = append(c.Steps, hostOf(&traces[i]))
		for _, s := range c.Steps {
			p.Shared, p.Silent, p.IPv6 = p.Shared || s.Letter != "", p.Silent || s.Kind == Silent, p.IPv6 || s.Address.Is6()
			p.Usual = p.Usual || s.Beyond && s.Kind == Router
		}
	}
	return p
}

func rank(e events.TraceEnd) int {
	return slices.Index([]events.TraceEnd{events.TraceRefused, events.TraceConnected}, e)
}

// lastRouter returns the router after which a path breaks; the zero address if there is none.
func lastRouter(t *events.Trace) netip.Addr {
	if len(t.Hops) == 0 || t.End.Reached() {
		return netip.Addr{}
	}
	return t.Hops[len(t.Hops)-1].Address
}

// stepsOf returns the steps of a trace before the host.
func stepsOf(t *events.Trace) []Step {
	steps := routers(t.Hops, false)
	if !t.End.Reached() {
		steps = slices.Concat(steps, []Step{{Kind: Break, Text: breakText(t)}}, routers(usualRest(t), true))
	}
	// Many sites have their own 192.168.1.1. On the way to a public address, the private ones before the first public one are the site's.
	for i := 0; i < len(steps) && isPublic(t.Address) && !isPublic(steps[i].Address); i++ {
		steps[i].ownNetwork = true
	}
	return steps
}

var carrierNAT = netip.MustParsePrefix("100.64.0.0/10")

func isPublic(a netip.Addr) bool {
	return a.IsGlobalUnicast() && !a.IsPrivate() && !carrierNAT.Contains(a)
}

func routers(hops []events.Hop, beyond bool) (steps []Step) {
	silent := 0
	for _, h := range hops[:min(len(hops), events.MaxHops)] {
		if h.Address.IsValid() {
			steps, silent = append(steps, Step{Kind: Router, Address: h.Address, Took: h.Took, Beyond: beyond}), 0
			continue
		}
		silent++
		if silent == 1 {
			steps = append(steps, Step{Kind: Silent, Beyond: beyond})
		}
		steps[len(steps)-1].Text = events.Count(silent, "silent router")
	}
	return steps
}

// usualRest returns the usual path after the last of its routers that the trace has reached.
func usualRest(t *events.Trace) []events.Hop {
	if t.Usual == nil {
		return nil
	}
	for i, usual := range slices.Backward(t.Usual.Hops) {
		if usual.Address.IsValid() && slices.ContainsFunc(t.Hops, func(h events.Hop) bool { return h.Address == usual.Address }) {
			return t.Usual.Hops[i+1:]
		}
	}
	return t.Usual.Hops
}

func breakText(t *events.Trace) string {
	who := "The last router"
	if len(t.Hops) == 0 {
		who = "The node’s network"
	}
	switch {
	case t.End == events.TraceUnreachable:
		return who + " can’t reach the host"
	case t.End == events.TraceProhibited:
		return who + " filters the packets"
	case len(t.Hops) == 0:
		return "No router answers"
	}
	return "No answer from here on"
}

func hostOf(t *events.Trace) Step {
	s := Step{Kind: Host, Address: t.Address, Beyond: !t.End.Reached()}
	switch {
	case t.End == events.TraceRefused:
		s.Text = "refuses the connection"
	case t.End == events.TraceConnected:
		s.Text = "answers"
	case t.Echo == events.EchoAnswered:
		s.Text = "answers only ping"
	case t.Echo == events.EchoSilent:
		s.Text = "no answer, not even to ping"
	default:
		s.Text = "no answer"
	}
	return s
}
