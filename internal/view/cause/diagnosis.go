// Package cause says where a check breaks.
package cause

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Diagnosis is what is stored about where an outage breaks, or a check that is down for one node only.
type Diagnosis struct {
	events.Check
	Outage string         `json:"outage,omitempty"` // empty: the check is down for too few nodes
	Time   time.Time      `json:"time"`             // of the newest evidence
	Where  *events.Where  `json:"where,omitempty"`  // nil if the evidence allows no conclusion
	Traces []events.Trace `json:"traces,omitempty"` // one for each node, sorted by node
}
