package cause

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// rules is read from the top, and the first row that returns a sentence counts.
var rules = []struct {
	kind events.WhereKind
	says func(*facts) string
}{
	{events.WhereName, nameFails},            // the failing nodes can't look up the name
	{events.WhereAddress, otherAddressWorks}, // some addresses fail, and others work
	{events.WherePath, othersGetThrough},     // the same address works for other nodes
	{events.WherePath, tracesEndEarly},       // the traces end before the host's last router, or in a loop
	{events.WhereHost, nothingAnswers},       // the last router misses the host, or more than this check has fallen silent
	{events.WherePort, portRefused},          // the host or a firewall refuses the port
	{events.WherePort, portSilent},           // the host answers the failing nodes, but not on this port
	{events.WhereTLS, handshakeFails},        // the nodes connect, and TLS fails
	{events.WhereApplication, answerFails},   // the nodes connect, and get no answer or a wrong one
}

// Finding is what follows from the evidence.
type Finding struct {
	Where   *events.Where      // nil if the evidence allows no conclusion
	Symptom string             // how the nodes fail, and which of them work, in a form to compare; empty if that isn't known now
	Since   time.Time          // since when
	Partial bool               // a vote is pending, or the arbiter hears fewer nodes than an outage needs
	Mending bool               // the host has answered since the last failure, or a trace has reached it
	Refuted []events.WhereKind // the kinds against which the evidence speaks, if there is no conclusion
	Keep    []Result           // to be added to the next evidence about the check

	Address netip.Addr // at which all nodes fail, if there is a conclusion
	Router  netip.Addr // behind which the host is out of reach, if there is a conclusion
}

// Locate says where a check breaks.
func Locate(e Evidence) Finding {
	f := sift(e)
	found := Finding{
		Symptom: f.symptom(), Since: f.Since, Partial: f.lacksVotes(), Keep: f.worthKeeping(),
		Mending: f.anyPath(reached) || len(f.signsThat(func(s sign) bool { return s.late })) > 0,
	}
	if len(f.failing) == 0 || f.unclear {
		return found
	}
	for _, r := range rules {
		text := r.says(f)
		if text == "" {
			continue
		}
		found.Where = &events.Where{Kind: r.kind, Text: text, Evidence: f.lines()}
		if first := f.failing[0].Probe.Address; f.all(func(p *events.Probe) bool { return p.Address == first }) {
			found.Address = first
		}
		if r.kind == events.WherePath || r.kind == events.WhereHost {
			found.Router = f.router()
		}
		return found
	}
	found.Refuted = f.refuted()
	return found
}

func (f *facts) lacksVotes() bool { return len(f.pending) > 0 || len(f.Votes) < f.Agree }

// refuted returns the kinds of earlier conclusions that can't stay. Only claims about the host can become false while the votes and the
// traces stay the same. Evidence that is merely missing, as after a restart, refutes nothing for a while.
func (f *facts) refuted() (kinds []events.WhereKind) {
	unproven := f.unreached() && f.outdated(moment.Later(f.Since, f.Watched))
	if len(f.answering()) == 0 && (unproven || len(f.signsThat(sign.silent)) > 0) {
		kinds = append(kinds, events.WherePort)
	}
	stopped := slices.ContainsFunc(f.paths, func(p path) bool { return p.reach == short || p.End == events.TraceProhibited })
	if stopped || f.anyPath(circling) || len(f.signsThat(sign.alive)) > 0 {
		kinds = append(kinds, events.WhereHost)
	}
	return kinds
}

func (f *facts) symptom() string {
	var all []string
	for _, v := range f.Votes {
		switch s := Symptom(v); {
		case slices.Contains(f.pending, v.Node):
		case v.Vote == events.Up && !slices.Contains(f.up, v.Node):
			return "" // It may be the recovery.
		case s != "":
			all = append(all, s)
		}
	}
	if len(all) == 0 {
		return ""
	}
	slices.Sort(all)
	return strings.Join(append(slices.Compact(all), f.up...), " ")
}

// nowhere reports whether the check works for no node. Otherwise the fault may be that of the failing nodes, or of one server among many.
func (f *facts) nowhere() bool { return len(f.workingAddresses()) == 0 && !f.doubt }

func nameFails(f *facts) string {
	if !f.failIn(events.PhaseName) {
		return ""
	}
	var text string
	switch fault, everywhere := f.fault(), len(f.failing) == len(f.Votes); {
	case fault == events.FaultNoName && everywhere:
		text = "The name doesn't exist in the DNS"
	case fault == events.FaultNoAddress && everywhere:
		text = "The name has no address in the DNS"
	case fault == events.FaultBrokenDNS && everywhere:
		text = "The DNS of the name is broken: the nodes' resolvers fail for it, but work for other names"
	case fault == events.FaultBrokenDNS:
		text = f.who("fails", "fail") + " to look up the name, but can look up other names"
	case fault == events.FaultNoName:
		text = f.who("doesn't", "don't") + " find the name in the DNS"
	case fault == events.FaultNoAddress:
		text = f.who("finds", "find") + " no address for the name"
	default:
		text = f.who("fails", "fail") + " to look up the name"
	}
	if len(f.working) > 0 {
		text += "; " + subject(nodesOf(f.working), "finds", "find") + " " + list(texts(f.workingAddresses()))
	}
	return text + f.stop() + f.lastAddress()
}

// lastAddress returns a sentence about where the name led, or nothing if that is unknown.
func (f *facts) lastAddress() string {
	var last Result
	for _, r := range f.Results {
		if r.Test == f.Test && f.fails(r.Node) && r.Worked.IsValid() && r.WorkedAt.After(last.WorkedAt) {
			last = r
		}
	}
	if !last.Worked.IsValid() || len(f.working) > 0 {
		return ""
	}
	text := fmt.Sprintf(" Until %s it led to %s", clock(last.WorkedAt), last.Worked)
	if slices.ContainsFunc(f.signs, func(s sign) bool { return s.alive() && s.address == last.Worked }) {
		text += ", which still answers"
	}
	return text + "."
}

func (f *facts) workingAddresses() (all []netip.Addr) {
	for _, v := range slices.Concat(f.failing, f.working) {
		all = append(all, addresses(v, false)...)
	}
	return distinct(all)
}

func otherAddressWorks(f *facts) string {
	good := f.workingAddresses()
	both := slices.ContainsFunc(good, func(a netip.Addr) bool { return slices.Contains(f.addresses, a) })
	if f.doubt || both || len(good) == 0 || !f.all(func(p *events.Probe) bool { return p.Address.IsValid() }) {
		return ""
	}
	fail, answer := subject(texts(f.addresses), "fails", "fail"), subject(texts(good), "answers", "answer")
	if slices.ContainsFunc(f.failing, func(v events.NodeVote) bool { return len(addresses(v, false)) > 0 }) {
		return fmt.Sprintf("Only %s; %s.", fail, answer)
	}
	if f.unreached() && !f.anyPath(atLast) && !f.anyPath(rejected) && len(f.answering()) == 0 {
		return "" // No node has compared the addresses, and the fault may be on the way.
	}
	return fmt.Sprintf("%s for %s; %s %s.", fail, list(nodesOf(f.failing)), answer, list(nodesOf(f.working)))
}

func othersGetThrough(f *facts) string {
	var through []string
	for _, v := range f.working {
		if slices.Contains(f.addresses, v.Probe.Address) {
			through = append(through, v.Node)
		}
	}
	good := f.workingAddresses()
	if f.doubt || len(through) == 0 || !f.all(func(p *events.Probe) bool { return slices.Contains(good, p.Address) }) {
		return ""
	}
	others := "; " + subject(through, "gets", "get") + " through."
	switch {
	case f.refused():
		return f.who("is", "are") + " refused on " + f.door().String() + others
	case !f.unreached() || f.contradicted():
		return ""
	case len(f.answering()) > 0:
		return f.who("gets", "get") + " no answer " + f.door().at() + others
	default:
		return ends(f.pathsThat(func(p path) bool { return f.fails(p.Node) }), nodesOf(f.failing)) + others
	}
}

// refused reports whether the failing nodes' connections are refused.
func (f *facts) refused() bool {
	return f.door().port != 0 && f.failIn(events.PhaseConnect) &&
		(f.fault() == events.FaultRefused || f.unreached() && f.anyPath(rejected) && !f.anyPath(short) && !f.anyPath(circling))
}

// contradicted reports whether a node that seems unable to reach the port has reached it after all: the host is back, packets are lost
// now and then, or the node was too busy.
func (f *facts) contradicted() bool {
	return f.anyPath(reached) || len(f.signsThat(func(s sign) bool { return s.answered && f.fails(s.node) && s.door == f.door() })) > 0
}

// answering returns the signs that the host answers a failing node.
func (f *facts) answering() []sign {
	return f.signsThat(func(s sign) bool { return s.alive() && !s.late && f.fails(s.node) })
}

func tracesEndEarly(f *facts) string {
	alive := f.signsThat(func(s sign) bool { return s.answered && f.fails(s.node) })
	works := slices.ContainsFunc(f.workingAddresses(), func(a netip.Addr) bool { return slices.Contains(f.addresses, a) })
	if works || f.doubt || !f.unreached() || f.contradicted() || f.anyPath(rejected) || len(alive) > 0 {
		return ""
	}
	if loops := f.pathsThat(func(p path) bool { return p.reach == circling }); len(loops) > 0 {
		return ends(loops, tracers(loops)) + "."
	}
	if f.anyPath(atLast) {
		return ""
	}
	// Routers limit how often they answer, so one that is silent once proves nothing.
	early, proof := f.pathsThat(func(p path) bool { return p.reach == short }), 0
	for _, p := range early {
		proof += p.missing
		if p.End != events.TraceSilent {
			proof += 2
		}
	}
	if proof < 2 {
		return ""
	}
	return ends(early, tracers(early)) + "."
}

func portRefused(f *facts) string {
	// If the rest of the host has fallen silent, the refusal may come from a firewall in front of a host that is off.
	if !f.nowhere() || !f.refused() || len(f.signsThat(sign.silent)) > 0 && len(f.answering()) == 0 {
		return ""
	}
	return f.who("is", "are") + " refused: nothing listens on " + f.door().String() + ", or a firewall rejects it" + f.stop()
}

func portSilent(f *facts) string {
	if !f.nowhere() || !f.unreached() || f.contradicted() || len(f.answering()) == 0 {
		return ""
	}
	switch {
	case len(f.pending) > 0:
		return "The host is up, but " + f.who("gets", "get") + " no answer " + f.door().at() + f.stop()
	case f.door() == ping:
		return "The host is up, but doesn't answer pings."
	default:
		return "The host is up, but doesn't answer " + f.door().at() + "."
	}
}

func handshakeFails(f *facts) string {
	if !f.nowhere() || !f.failIn(events.PhaseTLS) {
		return ""
	}
	first := f.failing[0]
	switch f.fault() {
	case events.FaultExpired:
		at := first.Probe.Expired
		if at.After(first.Time) {
			return "" // One of the clocks is wrong.
		}
		if at.IsZero() || !f.all(func(p *events.Probe) bool { return p.Expired.Equal(at) }) {
			return f.claim("The certificate has expired.", "an expired certificate")
		}
		return f.claim("The certificate expired at "+clock(at)+".", "a certificate that expired at "+clock(at))
	case events.FaultWrongName:
		return f.claim("The certificate is for another name.", "a certificate for another name")
	case events.FaultUntrusted:
		return f.claim("No authority that the nodes know has signed the certificate.", "a certificate that no known authority has signed")
	case events.FaultTimeout:
		return f.connect() + ", but the TLS handshake doesn't finish" + f.stop()
	default:
		return f.connect() + ", but TLS fails" + f.stop()
	}
}

func answerFails(f *facts) string {
	if !f.nowhere() || !f.failIn(events.PhaseAnswer) || f.door() == ping { // Lost pings say nothing about a server.
		return ""
	}
	switch fault := f.fault(); {
	case fault == events.FaultWrong:
		return f.claim("The server answers, but not as expected.", "an answer, but not the expected one")
	case f.door().transport != "": // There is no connection, and a packet may be lost anywhere.
		return ""
	case fault == events.FaultTimeout:
		return f.connect() + ", but the server doesn't answer" + f.stop()
	case fault == events.FaultStalled:
		return f.connect() + ", but no complete answer comes" + f.stop()
	case fault == events.FaultClosed:
		return f.connect() + ", but the server closes the connection" + f.stop()
	default:
		return ""
	}
}

// connect returns "All nodes connect in 20 ms", with the time of the slowest.
func (f *facts) connect() string {
	took := time.Millisecond
	for _, v := range f.failing {
		took = max(took, v.Probe.Connect.Duration())
	}
	return fmt.Sprintf("%s in %d ms", f.who("connects", "connect"), took.Round(time.Millisecond).Milliseconds())
}
