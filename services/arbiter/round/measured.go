package round

import (
	"math"
	"net/netip"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// measured is what a plugin measured in a node's latest result. Nearly all results are healthy, and there is one for each node and check.
// So their probes are taken apart, which needs a third of the memory.
type measured struct {
	probe *events.Probe // unless it is taken apart

	address [16]byte // of the latest run that worked; it stays while later runs fail
	worked  int64    // when that result arrived, in Unix milliseconds; 0 if the check was edited since

	response, name, connect, tls, answer micros
	port                                 uint16
	transport                            uint8 // its place in transports, from 1, if the probe is taken apart; else 0

	usual usual
}

// apart reports whether the probe is in the other fields.
func (m *measured) apart() bool { return m.transport > 0 }

// lastAddress returns the address of the latest run that worked; zero if that is unknown.
func (m *measured) lastAddress() netip.Addr {
	if m.address == [16]byte{} {
		return netip.Addr{}
	}
	return netip.AddrFrom16(m.address).Unmap()
}

// workedAddress returns the address with which the check, as it is now, last worked; zero if there is none.
func (m *measured) workedAddress() netip.Addr {
	if m.worked == 0 {
		return netip.Addr{}
	}
	return m.lastAddress()
}

var transports = [...]events.Transport{"", events.TransportUDP, events.TransportICMP}

// micros is a time in microseconds, up to 71 minutes.
type micros uint32

func toMicros(m events.Millis) micros {
	return micros(min(max(m.Duration().Microseconds(), 0), math.MaxUint32))
}

func (m micros) millis() events.Millis { return events.Millis(time.Duration(m) * time.Microsecond) }

func (m *measured) set(vote events.Vote, response events.Millis, p *events.Probe, at time.Time) {
	m.response, m.probe, m.transport = toMicros(response), p, 0
	m.usual.notePings(p, at)
	if vote != events.Up {
		return
	}
	if p == nil || p.Elsewhere || p.Failed != "" {
		m.address = [16]byte{}
		return
	}
	m.usual.noteAddress(m.lastAddress(), p.Address)
	m.address = p.Address.As16()
	m.worked = at.UnixMilli()
	for i, t := range transports {
		if t == p.Transport && p.Fault == "" && p.Expired.IsZero() && !p.Lost && len(p.Others) == 0 {
			m.name, m.connect, m.tls, m.answer = toMicros(p.Name), toMicros(p.Connect), toMicros(p.TLS), toMicros(p.Answer)
			m.probe, m.port, m.transport = nil, p.Port, uint8(i+1)
		}
	}
}

// whole returns the probe of the latest result, or nil.
func (m *measured) whole() *events.Probe {
	if !m.apart() {
		return m.probe
	}
	return &events.Probe{
		Name: m.name.millis(), Connect: m.connect.millis(), TLS: m.tls.millis(), Answer: m.answer.millis(),
		Address: m.lastAddress(), Port: m.port, Transport: transports[m.transport-1],
	}
}
