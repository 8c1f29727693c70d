package summary

import (
	"math"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// phases has the mean time of each phase of a check. As values they would take ten times the memory, and other values would displace them.
type phases struct {
	count uint32
	means [4]float32 // microseconds
}

func (p *phases) add(s events.PhaseSummary) {
	if s.Count < 1 || s.Count > maxCount {
		return
	}
	p.count += uint32(s.Count)
	for i, took := range s.Times() {
		p.means[i] += (float32(micros(took.Duration())) - p.means[i]) * (float32(s.Count) / float32(p.count))
	}
}

func (p *phases) summary() events.PhaseSummary {
	mean := func(i int) events.Millis { return millis(uint32(min(math.Round(float64(p.means[i])), math.MaxUint32))) }
	return events.PhaseSummary{Count: int(p.count), Name: mean(0), Connect: mean(1), TLS: mean(2), Answer: mean(3)}
}
