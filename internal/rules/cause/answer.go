package cause

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func handshakeFails(f *facts) string {
	if !f.nowhere() {
		return ""
	}
	return f.handshakeFault()
}

// handshakeFault says how TLS fails; nothing unless it fails for all failing nodes, and in one way.
func (f *facts) handshakeFault() string {
	if !f.failIn(events.PhaseTLS) {
		return ""
	}
	get := f.who("gets", "get")
	switch {
	case f.failBy(events.FaultExpired):
		return f.expiry()
	case f.failBy(events.FaultWrongName):
		return get + " a certificate for another name."
	case f.failBy(events.FaultSelfSigned):
		return get + " a self-signed certificate."
	case f.failBy(events.FaultNoIntermediate):
		return get + " a certificate without its issuer: an intermediate certificate is missing, or the authority is unknown."
	case f.failBy(events.FaultUntrusted, events.FaultSelfSigned, events.FaultNoIntermediate): // The nodes may see different ones.
		return get + " a certificate whose chain leads to no known authority."
	case f.failBy(events.FaultNoTLS):
		return f.connect() + ", but the answer is not TLS."
	case f.failBy(events.FaultTimeout, events.FaultStalled):
		return f.connect() + ", but the TLS handshake doesn't finish."
	case f.failBy(events.FaultClosed, events.FaultHungUp):
		return f.connect() + ", but the connection is closed before TLS is set up."
	case f.fault() == "" && !f.failBy(""): // The nodes see different things.
		return ""
	default:
		return f.connect() + ", but TLS fails."
	}
}

// expiry says which certificate has expired, and when, as far as the nodes agree.
func (f *facts) expiry() string {
	first := f.failing[0].Probe
	if first.Expired.After(f.failing[0].Time) {
		return "" // One of the clocks is wrong.
	}
	expired := "has expired."
	if !first.Expired.IsZero() && f.all(func(p *events.Probe) bool { return p.Expired.Equal(first.Expired) }) {
		expired = "expired at " + clock(first.Expired) + "."
	}
	find := f.who("finds", "find") // A root comes from the node's own store.
	samePlace := f.all(func(p *events.Probe) bool { return p.Place == first.Place && p.Root == first.Root })
	switch {
	case samePlace && first.Root && first.Place == 0: // The server hasn't sent it.
		return find + " that the root certificate of the chain " + expired
	case !samePlace || first.Place == 0:
		return find + " that a certificate of the chain " + expired
	case first.Place == 1:
		return f.who("gets", "get") + " a certificate that " + expired
	case first.Root:
		return fmt.Sprintf("%s that the root certificate, number %d in the chain, %s", find, first.Place, expired)
	default:
		return fmt.Sprintf("%s that the intermediate certificate, number %d in the chain, %s", find, first.Place, expired)
	}
}

// answerFails names no server: a balancer or a proxy may be what answers, and a tunnel may be what swallows the answer.
func answerFails(f *facts) string {
	if !f.nowhere() || !f.failIn(events.PhaseAnswer) || f.door() == ping {
		return ""
	}
	switch {
	case f.status() != "" && f.soundsHealthy():
		return f.who("gets", "get") + " an answer with " + f.status() + ", but not the expected one."
	case f.status() != "":
		return f.who("gets", "get") + " an answer with " + f.status() + "."
	case f.failBy(events.FaultWrong):
		return f.who("gets", "get") + " an answer, but not the expected one."
	case f.door().transport != "": // There is no connection, and a packet may be lost anywhere.
		return ""
	case f.failBy(events.FaultNoMessage):
		return f.connect() + ", but no message comes" + f.waited() + "."
	case f.failBy(events.FaultTimeout):
		return f.connect() + ", but no answer comes."
	case f.failBy(events.FaultTimeout, events.FaultStalled):
		return f.connect() + ", but no complete answer comes."
	case f.failBy(events.FaultClosed):
		return f.connect() + ", but the connection is closed."
	default:
		return ""
	}
}

// status returns "status 502" or "status 502 or 503"; nothing unless each failing node has got a code.
func (f *facts) status() string {
	var codes []string
	for _, v := range f.failing {
		if v.Probe.Status == 0 {
			return ""
		}
		codes = append(codes, strconv.Itoa(int(v.Probe.Status)))
	}
	slices.Sort(codes)
	return "status " + strings.Join(slices.Compact(codes), " or ")
}

// firstError is the lowest status that means an error in HTTP, SMTP and FTP.
const firstError = 400

// soundsHealthy reports whether a failing node's status doesn't explain by itself why the check fails.
func (f *facts) soundsHealthy() bool {
	return !f.all(func(p *events.Probe) bool { return p.Status >= firstError })
}

// waited returns " for 60 s", with the shortest wait for an answer; nothing if that is no whole second.
func (f *facts) waited() string {
	shortest := f.failing[0].Probe.Answer
	for _, v := range f.failing {
		shortest = min(shortest, v.Probe.Answer)
	}
	if seconds := shortest.Duration().Round(time.Second).Seconds(); seconds > 0 {
		return fmt.Sprintf(" for %.0f s", seconds)
	}
	return ""
}

// connect returns "All nodes connect in 20 ms", with the time of the slowest.
func (f *facts) connect() string {
	if f.otherHost != "" { // The time is that of the connections to both hosts.
		return f.who("connects", "connect")
	}
	took := time.Millisecond
	for _, v := range f.failing {
		took = max(took, v.Probe.Connect.Duration())
	}
	return fmt.Sprintf("%s in %d ms", f.who("connects", "connect"), took.Round(time.Millisecond).Milliseconds())
}
