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
	worked  int64      // when that result arrived, in Unix milliseconds

	response, name, connect, tls, answer micros
	port                                 uint16
	apart                                bool // the probe is in the other fields
	transport                            uint8
}

var transports = [...]events.Transport{"", events.TransportUDP, events.TransportICMP}

// micros is a time in microseconds, up to 71 minutes.
type micros uint32

func toMicros(m events.Millis) micros {
	return micros(min(max(m.Duration().Microseconds(), 0), math.MaxUint32))
}

func (m micros) millis() events.Millis { return events.Millis(time.Duration(m) * time.Microsecond) }

func (m *measured) set(vote events.Vote, response events.Millis, p *events.Probe, at time.Time) {
	m.response, m.probe, m.apart = toMicros(response), p, false
	if vote != events.Up {
		return
	}
	m.address = (netip.Addr{})
	if p == nil || p.Elsewhere || p.Failed != "" {
		return
	}
	m.address, m.worked = p.Address, at.UnixMilli()
	for i, t := range transports {
		if t == p.Transport && p.Fault == "" && p.Expired.IsZero() && !p.Lost && len(p.Others) == 0 {
			m.name, m.connect, m.tls, m.answer = toMicros(p.Name), toMicros(p.Connect), toMicros(p.TLS), toMicros(p.Answer)
			m.probe, m.apart, m.port, m.transport = nil, true, p.Port, uint8(i)
		}
	}
}

// whole returns the probe of the latest result, or nil.
func (m *measured) whole() *events.Probe {
	if !m.apart {
		return m.probe
	}
	return &events.Probe{
		Name: m.name.millis(), Connect: m.connect.millis(), TLS: m.tls.millis(), Answer: m.answer.millis(),
		Address: m.address, Port: m.port, Transport: transports[m.transport],
	}
}
