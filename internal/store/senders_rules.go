package store

import "time"

// Routing is what a node has seen the rules of one sender do. Nobody changes its maps in place.
type Routing struct {
	Rules      map[string]Matches   `json:"rules,omitempty"`      // by inbound.RuleKey
	Responders map[string]time.Time `json:"responders,omitempty"` // that no rule named, and when they came last
}

// Matches counts the firings for which a rule has counted, with their repetitions.
type Matches struct {
	Count int       `json:"count"`
	Last  time.Time `json:"last"`
}
