package digest

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Pile is findings of one sort, with what decides who gets each.
type Pile struct {
	all     []Finding
	catalog events.Catalog
	left    map[events.Check]bool // to the operators
}

// NewPile returns a pile of findings. takes reports whether a recipient gets any of their sort.
func NewPile(c events.Catalog, all []Finding, takes func(events.Recipient) bool) *Pile {
	c.Alerts = AlertsAmong(all)
	left := map[events.Check]bool{}
	for i := range all {
		left[all[i].Check] = oncall.LeftToOperators(c, all[i].Check, takes)
	}
	return &Pile{all: all, catalog: c, left: left}
}

// For returns a copy of the findings that says which of them a recipient doesn't want.
func (p *Pile) For(r events.Recipient) []Finding {
	all := slices.Clone(p.all)
	for i := range all {
		f := &all[i]
		asOperator := r.Operator && p.left[f.Check]
		f.Unwanted = !asOperator && !oncall.GetsWarningsOf(p.catalog, r, f.Check)
	}
	return all
}

// AlertsAmong returns the alerts among some findings, for a catalog that says who gets them.
func AlertsAmong(all []Finding) map[events.Check]events.Reported {
	alerts := map[events.Check]events.Reported{}
	for i := range all {
		if f := &all[i]; f.Alert != nil {
			alerts[f.Check] = events.Reported{Alert: *f.Alert, By: f.ReportedBy}
		}
	}
	return alerts
}
