package events

import (
	"cmp"
	"fmt"
)

// PhaseSummary has the mean time of each phase in some results. In a Summary, these are the results of all nodes that count as up and have
// a Probe. The zero value stands for no results.
type PhaseSummary struct {
	Count   int    `json:"count"`
	Name    Millis `json:"name_ms,omitempty"`
	Connect Millis `json:"connect_ms,omitempty"`
	TLS     Millis `json:"tls_ms,omitempty"`
	Answer  Millis `json:"answer_ms,omitempty"`
}

// Phases returns the times of a probe as the summary of one result. It returns the zero value if the probe is nil or has no times.
func (p *Probe) Phases() PhaseSummary {
	if p == nil || cmp.Or(p.Name, p.Connect, p.TLS, p.Answer) == 0 {
		return PhaseSummary{}
	}
	return PhaseSummary{1, p.Name, p.Connect, p.TLS, p.Answer}
}

// Times returns the times in the order of the phases.
func (s PhaseSummary) Times() [4]Millis { return [...]Millis{s.Name, s.Connect, s.TLS, s.Answer} }

func (s PhaseSummary) validate() error {
	if s.Count < 1 && s != (PhaseSummary{}) {
		return fmt.Errorf("phases: count %d: want a count above 0", s.Count)
	}
	return cmp.Or(validateElapsed(s.Name), validateElapsed(s.Connect), validateElapsed(s.TLS), validateElapsed(s.Answer))
}

func (s *PhaseSummary) tidy() {
	s.Name, s.Connect, s.TLS, s.Answer = s.Name.round(), s.Connect.round(), s.TLS.round(), s.Answer.round()
}
