package cause

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxListed is how many nodes or addresses a sentence names.
const maxListed = 4

// clock names day and zone, because the sentence is stored, and read anywhere.
func clock(t time.Time) string { return t.UTC().Format(clockLayout) }

const clockLayout = "2006-01-02 15:04 MST"

var clocks = regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d(:\d\d)? UTC`)

// InZone returns a sentence with its times in the reader's zone. The web page's script does the same.
func InZone(text string, zone *time.Location) string {
	return clocks.ReplaceAllStringFunc(text, func(utc string) string {
		layout := clockLayout
		if len(utc) > len(layout) {
			layout = time.DateTime + " MST"
		}
		t, err := time.Parse(layout, utc)
		if err != nil {
			return utc
		}
		return t.In(zone).Format(layout)
	})
}

// subject returns "fra gets" or "fra and nyc get".
func subject(names []string, one, many string) string {
	if len(names) == 1 {
		return names[0] + " " + one
	}
	return phrase.ShortList(names, maxListed) + " " + many
}

// allFail reports whether a sentence may speak of all nodes. A pending node may see something else.
func (f *facts) allFail() bool { return len(f.failing) == len(f.Votes) && len(f.failing) > 1 }

// who is subject for the failing nodes.
func (f *facts) who(one, many string) string {
	switch {
	case !f.allFail():
		return subject(nodesOf(f.failing), one, many)
	case f.midSentence:
		return "all nodes " + many
	default:
		return "All nodes " + many
	}
}

func tracers(paths []path) (nodes []string) {
	for _, p := range paths {
		nodes = append(nodes, p.Node)
	}
	return nodes
}

func nodesOf(votes []events.NodeVote) (nodes []string) {
	for _, v := range votes {
		nodes = append(nodes, v.Node)
	}
	return nodes
}

func texts(addresses []netip.Addr) (all []string) {
	for _, a := range addresses {
		all = append(all, a.String())
	}
	return all
}

func (d door) String() string {
	switch {
	case d == ping:
		return "ping"
	case d.transport == events.TransportUDP:
		return fmt.Sprintf("UDP port %d", d.port)
	default:
		return fmt.Sprintf("port %d", d.port)
	}
}

// at returns "on port 443" or "to ping".
func (d door) at() string {
	if d == ping {
		return "to ping"
	}
	return "on " + d.String()
}

// groups collects the nodes of which the same is said, in the order of their first mention.
type groups struct {
	said  []string
	nodes map[string][]string
}

// add adds what is said of a node. It begins with both forms of the verb: "gets|get no answer".
func (g *groups) add(node, said string) {
	if g.nodes == nil {
		g.nodes = map[string][]string{}
	}
	if g.nodes[said] == nil {
		g.said = append(g.said, said)
	}
	if !slices.Contains(g.nodes[said], node) {
		g.nodes[said] = append(g.nodes[said], node)
	}
}

func (g *groups) clauses() (all []string) {
	for _, said := range g.said {
		verbs, rest, _ := strings.Cut(said, " ")
		one, many, _ := strings.Cut(verbs, "|")
		all = append(all, subject(g.nodes[said], one, many)+" "+rest)
	}
	return all
}

// ends says how far some nodes get.
func ends(paths []path, nodes []string) string {
	var g groups
	for _, node := range nodes {
		said := "doesn't|don't reach the host"
		if i := slices.IndexFunc(paths, func(p path) bool { return p.Node == node }); i >= 0 {
			switch p := paths[i]; {
			case p.reach == circling:
				said = "runs|run into " + p.loop()
			case p.last.IsValid() && p.End == events.TraceProhibited:
				said = "gets|get no further than " + p.last.String() + ", which reports that a filter forbids the packets"
			case p.last.IsValid() && (p.reach != unknown || p.End != events.TraceSilent):
				said = "gets|get no further than " + p.last.String()
			case p.last.IsValid(): // The routers behind it may never answer.
				said = "gets|get no answer beyond " + p.last.String()
			case p.reach == short && p.End == events.TraceSilent:
				said = "gets|get no answer from any router"
			case p.reach == short:
				said = "has|have no route to the host"
			}
		}
		g.add(node, said)
	}
	if len(g.said) > maxListed {
		return subject(nodes, "doesn't", "don't") + " reach the host"
	}
	return strings.Join(g.clauses(), "; ")
}

// lines returns the facts as sentences. They have no times, so they change only when the facts do.
func (f *facts) lines() []string {
	var g groups
	for _, v := range f.failing {
		p := v.Probe
		g.add(v.Node, f.failure(p))
		for _, a := range p.Others {
			if a.Failed == "" && f.answeredEarlier(a.Address) {
				g.add(v.Node, fmt.Sprintf("got|got the expected answer from %s when it was last tried", a.Address))
			} else {
				g.add(v.Node, outcome(doorOf(p), a))
			}
		}
	}
	for _, v := range f.working {
		g.add(v.Node, outcome(doorOf(v.Probe), events.Attempt{Address: v.Probe.Address}))
	}
	for _, v := range f.failing {
		if v.Probe.Status != 0 {
			g.add(v.Node, fmt.Sprintf("gets|get status %d", v.Probe.Status))
		}
	}
	for _, r := range f.newestLosses() {
		if r.Test == f.Test {
			g.add(r.Node, "loses|lose packets of the connection")
		} else {
			g.add(r.Node, "loses|lose some pings")
		}
	}
	for _, p := range f.paths {
		g.add(p.Node, p.said())
	}
	for _, s := range f.signsThat(func(s sign) bool { return s.silent() || s.alive() && !s.late }) {
		switch {
		case s.silent() && s.door == f.door() && f.refused(): // Another check meets the same filter.
		case s.answered && s.door.transport == "": // That server may hang, too.
			g.add(s.node, fmt.Sprintf("connects|connect to %s %s", s.address, s.door.at()))
		case s.answered:
			g.add(s.node, fmt.Sprintf("gets|get an answer from %s %s", s.address, s.door.at()))
		default:
			g.add(s.node, outcome(s.door, events.Attempt{Address: s.address, Failed: events.PhaseConnect, Fault: events.FaultTimeout}))
		}
	}
	lines := g.clauses()
	for i := range lines {
		lines[i] += "."
	}
	return lines[:min(len(lines), events.MaxEvidence)]
}

// failure says how a run failed. A filter that refuses with ICMP makes the host look unreachable, and may not answer every packet.
func (f *facts) failure(p *events.Probe) string {
	refusedInTrace := p.Unreached() && p.Address.IsValid() && f.refused()
	switch {
	case !refusedInTrace:
		return outcome(doorOf(p), events.Attempt{Address: p.Address, Failed: p.Failed, Fault: p.Fault})
	case p.Fault == events.FaultUnreachable:
		return fmt.Sprintf(`is|are refused at %s %s, with the error "unreachable"`, p.Address, doorOf(p).at())
	default:
		return fmt.Sprintf("times|time out at %s %s", p.Address, doorOf(p).at())
	}
}

// outcome says how one address did in a run.
func outcome(d door, a events.Attempt) string {
	host, port := "the host", " "+d.at()
	if a.Address.IsValid() { // It isn't if it is part of a secret.
		host = a.Address.String()
	}
	if d != ping && d.port == 0 {
		port = ""
	}
	switch {
	case a.Failed == "":
		return "gets|get the expected answer from " + host
	case a.Failed == events.PhaseName:
		return "gets|get no address for the name"
	case a.Fault == events.FaultClosed || a.Fault == events.FaultHungUp:
		return fmt.Sprintf("connects|connect to %s%s, and the connection is closed", host, port)
	case a.Fault == events.FaultNoMessage:
		return fmt.Sprintf("connects|connect to %s%s, and the awaited message doesn't come", host, port)
	case a.Failed == events.PhaseTLS && ranOutOfTime(&events.Probe{Fault: a.Fault}):
		return fmt.Sprintf("connects|connect to %s%s, and TLS times out", host, port)
	case a.Failed == events.PhaseTLS:
		return fmt.Sprintf("connects|connect to %s%s, and TLS fails", host, port)
	case a.Failed != events.PhaseConnect && a.Fault == events.FaultWrong:
		return fmt.Sprintf("gets|get an unexpected answer from %s%s", host, port)
	case a.Failed != events.PhaseConnect:
		return fmt.Sprintf("gets|get through to %s%s, but no complete answer comes", host, port)
	case a.Fault == events.FaultRefused:
		return fmt.Sprintf("is|are refused at %s%s", host, port)
	default:
		return fmt.Sprintf("gets|get no answer from %s%s", host, port)
	}
}

func (p path) loop() string {
	return "a routing loop at " + phrase.ShortList(texts(revisited(p.Hops, 2)), maxListed)
}

func (p path) said() string {
	switch {
	case p.reach == circling:
		return "traces|trace the path into " + p.loop()
	case p.reach == rejected:
		return "traces|trace the path to its end, where the connection is refused"
	case p.reach == reached:
		return "traces|trace the path to its end"
	case !p.last.IsValid():
		return "traces|trace the path, and no router answers"
	}
	said := "traces|trace the path as far as " + p.last.String()
	switch p.reach {
	case atLast:
		said += ", the host's last router"
	case short:
		said += ", short of the host's last router"
	case unknown, circling, rejected, reached:
	}
	switch p.End {
	case events.TraceUnreachable:
		return said + "; it reports that the host is unreachable"
	case events.TraceProhibited:
		return said + "; it reports that a filter forbids the packets"
	default:
		return said
	}
}
