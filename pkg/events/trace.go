package events

import (
	"net/netip"
	"time"
)

// TraceEnd is how a trace ended.
type TraceEnd string

// The ends of a trace.
const (
	TraceConnected   TraceEnd = "connected"   // the host accepted the connection
	TraceRefused     TraceEnd = "refused"     // the host refused the connection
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
	Time    time.Time  `json:"time"` // when it began, by the node's clock
	Address netip.Addr `json:"address"`
	Port    uint16     `json:"port,omitempty"`
	Hops    []Hop      `json:"hops"` // the routers in their order, up to the last one that answered; never the host
	End     TraceEnd   `json:"end"`
	Echo    Echo       `json:"echo,omitempty"`
	Usual   *Usual     `json:"usual,omitempty"` // nil if no trace of this node has reached the address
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
}
