package events

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Plan is one file _maintenance. The windows of a host's own file and of those of all its groups add up.
type Plan struct {
	Group   string    `json:"group,omitempty"` // empty: it is the host's own
	Edited  time.Time `json:"edited"`
	Windows []Window  `json:"windows,omitempty"`
}

func (p *Plan) validate() error {
	if len(p.Windows) > MaxWindows {
		return fmt.Errorf("maintenance: %d windows, at most %d are allowed", len(p.Windows), MaxWindows)
	}
	for i := range p.Windows {
		if err := p.Windows[i].Validate(); err != nil {
			return fmt.Errorf("maintenance: window %d: %w", i+1, err)
		}
	}
	return cmp.Or(validateGroups(omitEmpty(strings.Fields(p.Group))), validateTime("planned", p.Edited))
}

func (p *Plan) tidy() {
	p.Edited = stamp(p.Edited)
	p.Windows = omitEmpty(slices.Clone(p.Windows))
	for i := range p.Windows {
		p.Windows[i].tidy()
	}
}

// AllPlans returns a new list of the host's files _maintenance, its own first.
func (h *HostFile) AllPlans() []Plan {
	switch {
	case len(h.Plans) > 0:
		plans := slices.Clone(h.Plans)
		plans[0].Edited = h.Planned // Whoever corrects a date changes only that field.
		return plans
	case h.Planned.IsZero() && len(h.Windows) == 0:
		return nil
	}
	return []Plan{{Group: h.PlannedGroup, Edited: h.Planned, Windows: h.Windows}}
}

// SetPlans replaces the host's files _maintenance. Its own must come first.
func (h *HostFile) SetPlans(plans []Plan) {
	var first Plan
	if len(plans) > 0 {
		first = plans[0]
	}
	h.Windows, h.Planned, h.PlannedGroup, h.Plans = first.Windows, first.Edited, first.Group, nil
	if len(plans) > 1 {
		h.Plans = plans
		for _, p := range plans[1:] {
			h.Windows = slices.Concat(h.Windows, p.Windows)
		}
	}
}

// plansAt is AllPlans for a folder that was read at some time: no file is newer than that.
func (h *HostFile) plansAt(read time.Time) []Plan {
	plans := h.AllPlans()
	for i := range plans {
		plans[i].Edited = editTime(plans[i].Edited, read)
	}
	return plans
}

// newestPlans returns the newest copy of each file: the host's own, and then the newest first.
func newestPlans(copies []Plan) (plans []Plan) {
	slices.SortStableFunc(copies, func(a, b Plan) int {
		if (a.Group == "") != (b.Group == "") {
			return strings.Compare(a.Group, b.Group)
		}
		return b.Edited.Compare(a.Edited)
	})
	for _, p := range copies {
		if !slices.ContainsFunc(plans, p.sameFile) {
			plans = append(plans, p)
		}
	}
	return plans
}

func (p *Plan) sameFile(o Plan) bool { return p.Group == o.Group }

// differs reports whether o is another copy of the file, with other windows.
func (p *Plan) differs(o Plan) bool { return p.sameFile(o) && !sameWindows(p.Windows, o.Windows) }
