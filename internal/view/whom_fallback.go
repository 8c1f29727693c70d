package view

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Candidate is one line of the list along which dmonitor looks for a stand-in.
type Candidate struct {
	Place     int    `json:"place"`     // from 1; those with the same place are notified together
	Recipient string `json:"recipient"` // an address, or person/NAME
	Why       string `json:"why"`
	Away      bool   `json:"away,omitempty"` // she is skipped, unless nobody else can be reached
}

// personIn returns an address of a step, with what happens if it can't be reached then. Delays count from start.
func personIn(c events.Catalog, recipients []events.Recipient, s *oncall.Step, address string, start time.Time) Person {
	p := Person{Recipient: address, Name: s.Name, Step: s.Number, Fallback: []Candidate{}}
	due, _ := oncall.DueNow(c, recipients, start, s.Due)
	progress := oncall.Progress{Recipients: recipients, Start: start, Failed: []oncall.Unreached{{Address: address, Since: s.Due}}}
	for _, standIn := range oncall.WalkFallback(c, progress, s.Due).StandIns {
		isDue := slices.ContainsFunc(due, func(d oncall.Person) bool { return events.SameRecipient(d.Address, standIn.Address) })
		oldNews := isDue && oncall.IsPhone(address) // After a missed call, a message that was sent already wakes nobody.
		if !oldNews {
			p.Instead = append(p.Instead, standIn.Address)
		}
	}
	p.Instead = list(oncall.Once(p.Instead))
	who := address
	if s.Name != "" {
		who = events.PersonRecipient(s.Name)
	}
	for _, one := range oncall.FallbackList(c, recipients, who, address, s.Due) {
		p.Fallback = append(p.Fallback, Candidate{Place: one.Place, Recipient: one.Recipient, Why: one.Why, Away: one.Away})
	}
	return p
}
