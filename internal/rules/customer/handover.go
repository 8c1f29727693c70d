package customer

import "slices"

// handover is what an edit has moved to a component: outages of one incident. People split and merge components.
type handover struct {
	incident *story
	outages  []string
}

func (h handover) has(outage string) bool { return slices.Contains(h.outages, outage) }

// handOver keeps an outage in its incident if another component has it now, and reports whether one has.
func (m *maker) handOver(s *story, outage string) (kept bool) {
	for _, c := range m.Components {
		if o, ok := m.outage(c, outage); !ok || !o.Until.IsZero() {
			continue
		}
		switch {
		case s.part(c.ID).has(outage):
			kept = true
		case c.edited && m.mayJoin(c, s): // Without an edit, the outage would appear at the component's last change, in the past.
			m.handed[c] = handover{s, append(m.handed[c].outages, outage)}
			kept = true
		}
	}
	return kept
}

// mayJoin reports whether a component is in no other incident than s, and isn't on its way into one.
func (m *maker) mayJoin(c *tracked, s *story) bool {
	its, _ := m.destination(c)
	return its == nil || its == s
}

// destination is like openWith, but a component that was handed an outage joins that one's incident, with all of its outages.
func (m *maker) destination(c *tracked) (*story, *part) {
	if s := m.handed[c].incident; s != nil && s.open() {
		return s, s.part(c.ID)
	}
	return m.openWith(c)
}

// handingOver reports whether an outage of an incident is on its way to another component.
func (m *maker) handingOver(s *story) bool {
	for _, h := range m.handed {
		if h.incident == s {
			return true
		}
	}
	return false
}
