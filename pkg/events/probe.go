package events

import (
	"cmp"
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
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
	FaultNoName         Fault = "no_name"         // the name doesn't exist
	FaultNoAddress      Fault = "no_address"      // the name exists, and has no address
	FaultBrokenDNS      Fault = "broken_dns"      // the resolver fails for the name, and works for other names
	FaultTimeout        Fault = "timeout"         // nothing came
	FaultStalled        Fault = "stalled"         // some bytes came after the connection was ready, but no complete answer in time
	FaultRefused        Fault = "refused"         // nothing listens on the port, or a firewall rejects it
	FaultUnreachable    Fault = "unreachable"     // a router, or this node's own network, can't deliver the packets
	FaultClosed         Fault = "closed"          // the other side closed or reset the connection
	FaultHungUp         Fault = "hung_up"         // it did so in the TLS phase, before it had sent one byte of TLS
	FaultNoTLS          Fault = "no_tls"          // something else came in place of TLS
	FaultExpired        Fault = "expired"         // a certificate of the chain has expired
	FaultWrongName      Fault = "wrong_name"      // the certificate is for another name
	FaultUntrusted      Fault = "untrusted"       // no known authority has signed the certificate
	FaultSelfSigned     Fault = "self_signed"     // the certificate has signed itself
	FaultNoIntermediate Fault = "no_intermediate" // the certificate came without its issuer's, and that is no known authority
	FaultNoMessage      Fault = "no_message"      // the conversation worked, and the awaited message didn't come in time
	FaultWrong          Fault = "wrong"           // the server answered, but not as expected
)

// Transport is how a plugin talks to a host. Empty is TCP.
type Transport string

// The transports besides TCP.
const (
	TransportUDP  Transport = "udp"
	TransportICMP Transport = "icmp"
)

// Probe is what an included plugin measured in one run. It tells silence from a reply, and explains an outage. The time of a phase that didn't begin is 0.
type Probe struct {
	Name    Millis `json:"name_ms,omitempty"`
	Connect Millis `json:"connect_ms,omitempty"`
	TLS     Millis `json:"tls_ms,omitempty"`
	Answer  Millis `json:"answer_ms,omitempty"`

	Address   netip.Addr `json:"address,omitzero"` // the one that answered; if none did, the first of those that got furthest
	Port      uint16     `json:"port,omitempty"`
	Transport Transport  `json:"transport,omitempty"`

	Failed    Phase     `json:"failed,omitempty"`    // empty if the run didn't fail, or the plugin can't tell in which phase
	Fault     Fault     `json:"fault,omitempty"`     // empty if the plugin can't tell
	Expired   time.Time `json:"expired,omitzero"`    // with FaultExpired
	Place     uint8     `json:"place,omitempty"`     // with FaultExpired: that certificate's place among those sent; 1 is the server's own, 0 unknown or not sent
	Root      bool      `json:"root,omitempty"`      // that certificate is a root authority's
	Status    uint16    `json:"status,omitempty"`    // the code of the answer that made the run fail: HTTP's, or that of SMTP or FTP
	Lost      bool      `json:"lost,omitempty"`      // packets were lost: some pings, or a part of the connection that failed
	Elsewhere bool      `json:"elsewhere,omitempty"` // Address and Failed are about another server than the check's, such as a proxy or the target of a redirect
	Host      string    `json:"host,omitempty"`      // with Elsewhere: the name of that server, if a redirect or a later request led to it
	Others    []Attempt `json:"others,omitempty"`    // the host's other addresses that were tried to the end

	// Named has all addresses of the name, sorted, if the run failed. It is empty unless they are all known, and for a host that is an address.
	// For a check that uses only IPv4 or only IPv6, it has those of that family.
	Named []netip.Addr `json:"named,omitempty"`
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
func (r *Result) ResponseTime() Millis { return cmp.Or(measured(r.Response), r.Elapsed) }

// ResponseTime is Result.ResponseTime for a vote.
func (v NodeVote) ResponseTime() Millis { return cmp.Or(measured(v.Response), v.Elapsed) }

// Limits of a probe.
const (
	maxOthers   = 16
	maxHostName = 254 // bytes, with a dot at the end
	maxWord     = 32  // bytes of a phase, a fault or a transport
)

// UnmarshalJSON reads a probe and cuts it to its limits. Evidence never makes a message invalid, so a probe that can't be read is empty.
func (p *Probe) UnmarshalJSON(data []byte) error {
	type plain Probe
	var read plain
	if json.Unmarshal(data, &read) != nil {
		read = plain{}
	}
	*p = Probe(read).limited()
	return nil
}

// tidyProbe returns a copy within the limits, or nil if nothing is left. It copies because others may be reading the probe.
func tidyProbe(p *Probe) *Probe {
	if p == nil {
		return nil
	}
	q := p.limited()
	if cmp.Or(q.Name, q.Connect, q.TLS, q.Answer) == 0 && !q.Address.IsValid() && q.Failed == "" && q.Others == nil {
		return nil
	}
	return &q
}

// limited returns the probe without what breaks the rules. If it is unclear which phase failed, the rest would look like a success,
// so nothing is left.
func (p Probe) limited() Probe {
	if !isWord(p.Transport) || !isWord(p.Failed) || !isWord(p.Fault) {
		return Probe{}
	}
	for _, took := range [...]*Millis{&p.Name, &p.Connect, &p.TLS, &p.Answer} {
		*took = measured(*took)
	}
	if p.Address.Zone() != "" { // A zone can be any text, and means nothing on another node.
		p.Address = netip.Addr{}
	}
	if !isHostName(p.Host) {
		p.Host = ""
	}
	p.Expired = stamp(p.Expired)
	if validateTime("expired", p.Expired) != nil {
		p.Expired = time.Time{}
	}
	p.Others = slices.DeleteFunc(slices.Clone(p.Others[:min(len(p.Others), maxOthers)]), func(a Attempt) bool {
		return isUnfit(a.Address) || !isWord(a.Failed) || !isWord(a.Fault)
	})
	if len(p.Others) == 0 {
		p.Others = nil
	}
	if len(p.Named) == 0 || len(p.Named) > maxOthers || slices.ContainsFunc(p.Named, isUnfit) { // A part of the list would mislead.
		p.Named = nil
	}
	return p
}

func isUnfit(a netip.Addr) bool { return !a.IsValid() || a.Zone() != "" }

// isHostName reports whether a text has only the characters of a name or an address. A server has chosen it, and notifications show it.
func isHostName(s string) bool {
	return len(s) <= maxHostName && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789_-.:") == ""
}

// isWord reports whether a phase, a fault or a transport could be one of a later release.
func isWord[T ~string](word T) bool {
	return word == "" || len(word) <= maxWord && strings.Trim(string(word), "abcdefghijklmnopqrstuvwxyz0123456789_") == ""
}

// measured returns a plugin's measurement as a reader gets it, or 0 if it is absurd.
func measured(d Millis) Millis {
	if d < 0 || d > maxMillis {
		return 0
	}
	return d.round()
}
