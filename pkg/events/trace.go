package events

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"
)

// MaxHops is the largest number of routers in a trace.
const MaxHops = 30

// TraceEnd is how a trace ended. A later release may add ends, so readers ignore a trace whose end they don't know.
type TraceEnd string

// The ends of a trace.
const (
	TraceConnected   TraceEnd = "connected"   // the host accepted the connection, or answered the ping
	TraceRefused     TraceEnd = "refused"     // the host, or a firewall in its name, refused the connection
	TraceUnreachable TraceEnd = "unreachable" // the last hop said that it can't deliver the packet; without hops, the node's own network did
	TraceProhibited  TraceEnd = "prohibited"  // the last hop said that a filter forbids the packet
	TraceSilent      TraceEnd = "silent"      // nothing answered after the last hop; many routers never answer
)

// Echo is whether a host answered a ping. It is empty if the node can't ping.
type Echo string

// The results of a ping.
const (
	EchoAnswered Echo = "answered"
	EchoSilent   Echo = "silent"
)

// Trace is the path that one node's packets took towards the address and port of a check.
type Trace struct {
	V    int    `json:"v"`
	Node string `json:"node"`
	Check
	Time      time.Time  `json:"time"` // when it began, by the node's clock
	Address   netip.Addr `json:"address"`
	Port      uint16     `json:"port,omitempty"`
	Transport Transport  `json:"transport,omitempty"` // of the trace: TCP, or ICMP for a check that uses UDP or ICMP
	Hops      []Hop      `json:"hops"`                // the routers in their order, up to the last one that answered; never the host
	End       TraceEnd   `json:"end"`
	Echo      Echo       `json:"echo,omitempty"`
	Usual     *Usual     `json:"usual,omitempty"` // nil if no trace of this node has reached the address
}

// Hop is one router of a trace.
type Hop struct {
	Address netip.Addr `json:"address,omitzero"` // zero if it didn't answer
	Took    Millis     `json:"took_ms,omitempty"`
}

// Usual is the path of a node's last trace that reached the host.
type Usual struct {
	Time time.Time `json:"time"`
	Hops []Hop     `json:"hops"` // all routers before the host, including silent ones
	Echo Echo      `json:"echo,omitempty"`
}

// Reached reports whether the host itself answered.
func (e TraceEnd) Reached() bool { return e == TraceConnected || e == TraceRefused }

// Subject returns the subject on which the trace is published.
func (t *Trace) Subject() string { return TraceSubject(t.Node, t.Check) }

// Validate returns an error if a field breaks the rules.
func (t *Trace) Validate() error {
	err := cmp.Or(ValidateNode(t.Node), t.Check.Validate(), validateTime("time", t.Time), validateHops(t.Hops),
		validateWord("end", string(t.End), MaxTestLen, true), t.Echo.validate())
	if t.Transport != "" {
		err = cmp.Or(err, validateWord("transport", string(t.Transport), MaxTestLen, true))
	}
	if t.Usual != nil {
		err = cmp.Or(err, validateTime("time of the usual path", t.Usual.Time), validateHops(t.Usual.Hops), t.Usual.Echo.validate())
	}
	if !t.Address.IsValid() || t.Address.Zone() != "" {
		return cmp.Or(err, errors.New("address: want an IP address without a zone"))
	}
	return err
}

func (e Echo) validate() error {
	if e == "" {
		return nil
	}
	return validateWord("echo", string(e), MaxTestLen, true)
}

// validateHops refuses zones, because a zone can be any text.
func validateHops(hops []Hop) error {
	if len(hops) > MaxHops {
		return fmt.Errorf("hops: %d of them, at most %d are allowed", len(hops), MaxHops)
	}
	for i, h := range hops {
		if h.Address.Zone() != "" {
			return fmt.Errorf("hop %d: want an IP address without a zone", i+1)
		}
		if err := validateElapsed(h.Took); err != nil {
			return fmt.Errorf("hop %d: %w", i+1, err)
		}
	}
	return nil
}

func (t *Trace) tidy() {
	t.Time, t.Address, t.Hops = stamp(t.Time), t.Address.WithZone("").Unmap(), tidyHops(t.Hops)
	if t.Usual != nil {
		t.Usual = &Usual{Time: stamp(t.Usual.Time), Echo: t.Usual.Echo, Hops: tidyHops(t.Usual.Hops)}
	}
}

func tidyHops(hops []Hop) []Hop {
	hops = slices.Clone(hops[:min(len(hops), MaxHops)])
	for i, h := range hops {
		hops[i] = Hop{Address: h.Address.WithZone("").Unmap(), Took: h.Took.round()}
	}
	return neverNull(hops)
}

func (t *Trace) version() *int                 { return &t.V }
func (t *Trace) belongsOn(subject string) bool { return subject == t.Subject() }
