package events

import "slices"

// Judgement is the state of a check, and who can judge it. Only internal/rules/standing makes one.
type Judgement struct {
	State     CheckState `json:"state"`
	Able      []string   `json:"able,omitempty"`      // the sites that can judge it, sorted
	Needed    int        `json:"needed"`              // how many of them there must be
	Obstacles []Obstacle `json:"obstacles,omitempty"` // of the other nodes that should run it, sorted by node

	// Outsiders are the nodes whose DOWN votes say nothing about the state: another site has reached the private host, and theirs never has.
	Outsiders  []string `json:"outsiders,omitempty"`
	AwaitsBeat bool     `json:"awaits_beat,omitempty"` // it is pending, because its job has never reported
}

// TooFew reports whether too few sites can judge the check. That may also be so for a check that is DOWN.
func (j Judgement) TooFew() bool { return len(j.Able) < j.Needed }

// Clone returns a copy that shares no list with j.
func (j Judgement) Clone() Judgement {
	j.Able = slices.Clone(j.Able)
	j.Obstacles = slices.Clone(j.Obstacles)
	j.Outsiders = slices.Clone(j.Outsiders)
	return j
}

// Obstacle is why one node can't judge a check.
type Obstacle struct {
	Node   string       `json:"node"`
	Code   ObstacleCode `json:"code"`
	Plugin string       `json:"plugin,omitempty"` // of ObstacleNoPlugin
	Status Status       `json:"status,omitempty"` // of ObstacleNoVote
	Output string       `json:"output,omitempty"` // of that result, or why the plugin doesn't work
}

// ObstacleCode is a kind of obstacle.
type ObstacleCode string

// The kinds of obstacles.
const (
	ObstacleDown     ObstacleCode = "down"      // the node isn't up
	ObstacleNoPlugin ObstacleCode = "no_plugin" // it lacks the plugin, or may not run it
	ObstacleNoVote   ObstacleCode = "no_vote"   // its latest result is Undecided
	ObstacleOutsider ObstacleCode = "outsider"  // it has never reached the private host, and no node that has can judge the check
)

// Memory is what an arbiter remembers about a check, and the latest results don't show.
type Memory struct {
	Check
	Insiders []string `json:"insiders,omitempty"` // the nodes that have ever reached its host
	Disputed bool     `json:"disputed,omitempty"` // it has been down for its node while a remote prober found it up
}
