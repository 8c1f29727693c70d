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

	address netip.Addr // of the latest run that worked; it stays while later runs fail
	worked  int64      // when that result arrived, in Unix milliseconds; 0 if the check was edited since

	response, name, connect, tls, answer micros
	port                                 uint16
	transport                            uint8 // its place in transports, from 1, if the probe is taken apart; else 0
	addressChurn                         uint8 // grows when address changes, and shrinks with each run that works
}

// changeWeight is for how many runs a change of the address is remembered.
const changeWeight = 100

// apart reports whether the probe is in the other fields.
func (m *measured) apart() bool { return m.transport > 0 }

// roams reports whether the check has lately changed its address more than once, as it does with a CDN.
func (m *measured) roams() bool { return m.addressChurn > changeWeight }

// workedAddress returns the address with which the check, as it is now, last worked; zero if there is none.
func (m *measured) workedAddress() netip.Addr {
	if m.worked == 0 {
		return netip.Addr{}
	}
	return m.address
}

// noteAddress stores the address of a run that worked. A name with both families may be reached by either, so that is no change.
func (m *measured) noteAddress(a netip.Addr) {
	changed := m.address.IsValid() && m.address.BitLen() == a.BitLen() && m.address != a
	switch {
	case changed:
		m.addressChurn = uint8(min(int(m.addressChurn)+changeWeight, math.MaxUint8))
	case m.addressChurn > 0:
		m.addressChurn--
	}
	m.address = a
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
	if vote != events.Up {
		return
	}
	if p == nil || p.Elsewhere || p.Failed != "" {
		m.address = (netip.Addr{})
		return
	}
	m.noteAddress(p.Address)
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
		Address: m.address, Port: m.port, Transport: transports[m.transport-1],
	}
}
