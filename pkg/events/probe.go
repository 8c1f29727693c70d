package events

import (
	"cmp"
	"net/netip"
	"time"
)

// Phase is a part of a check's run. A later release may add phases, so readers ignore one that they don't know.
type Phase string

// The phases, in their order.
const (
	PhaseName    Phase = "name"    // the lookup of the host's name
	PhaseConnect Phase = "connect" // until the host accepts the connection; with UDP and ICMP, until its first packet
	PhaseTLS     Phase = "tls"     // the handshake and the certificate
	PhaseAnswer  Phase = "answer"  // everything after that
)

// Fault is how a phase failed. A later release may add faults, so readers ignore one that they don't know.
type Fault string

// The faults.
const (
	FaultNoName      Fault = "no_name"     // the name doesn't exist
	FaultNoAddress   Fault = "no_address"  // the name exists, and has no address
	FaultTimeout     Fault = "timeout"     // nothing came
	FaultRefused     Fault = "refused"     // nothing listens on the port
	FaultUnreachable Fault = "unreachable" // a router, or this node's own network, can't deliver the packets
	FaultClosed      Fault = "closed"      // the server closed or reset the connection
	FaultExpired     Fault = "expired"     // the certificate has expired
	FaultWrongName   Fault = "wrong_name"  // the certificate is for another name
	FaultUntrusted   Fault = "untrusted"   // no known authority has signed the certificate
	FaultWrong       Fault = "wrong"       // the server answered, but not as expected
)

// Transport is how a plugin talks to a host. Empty is TCP.
type Transport string

// The transports besides TCP.
const (
	TransportUDP  Transport = "udp"
	TransportICMP Transport = "icmp"
)

// Probe is what an included plugin measured in one run. It is evidence, and never decides a vote. The time of a phase that didn't begin is 0.
type Probe struct {
	Name    Millis `json:"name_ms,omitempty"`
	Connect Millis `json:"connect_ms,omitempty"`
	TLS     Millis `json:"tls_ms,omitempty"`
	Answer  Millis `json:"answer_ms,omitempty"`

	Address   netip.Addr `json:"address,omitzero"` // the one that answered; if none did, the first that was tried
	Port      uint16     `json:"port,omitempty"`
	Transport Transport  `json:"transport,omitempty"`

	Failed    Phase     `json:"failed,omitempty"`    // empty if the run didn't fail, or the plugin can't tell in which phase
	Fault     Fault     `json:"fault,omitempty"`     // empty if the plugin can't tell
	Expired   time.Time `json:"expired,omitzero"`    // with FaultExpired
	Elsewhere bool      `json:"elsewhere,omitempty"` // Address and Failed are about a proxy or the target of a redirect, not the check's host
	Others    []Attempt `json:"others,omitempty"`    // the host's other addresses that were tried to the end
}

// Attempt is how a run went with one more address of a host.
type Attempt struct {
	Address netip.Addr `json:"address"`
	Failed  Phase      `json:"failed,omitempty"` // empty if it worked
	Fault   Fault      `json:"fault,omitempty"`
}

// Unreached reports whether the run failed because its packets got no answer from the host. Only then can a trace tell more.
func (p *Probe) Unreached() bool {
	return p != nil && p.Failed == PhaseConnect && (p.Fault == FaultTimeout || p.Fault == FaultUnreachable)
}

// ResponseTime returns how long the host took: the plugin's own measurement, or else the time of the whole run.
func (r *Result) ResponseTime() Millis { return cmp.Or(r.Response, r.Elapsed) }

// ResponseTime is Result.ResponseTime for a vote.
func (v NodeVote) ResponseTime() Millis { return cmp.Or(v.Response, v.Elapsed) }
