package trouble

import "time"

// DefaultGrace is the grace from which the defaults follow. It is long enough for a restart or an election (9 s at most), and
// what follows it.
const DefaultGrace = 30 * time.Second

// Rules are the graces: how long a state must last before it is reported.
type Rules struct {
	Blind    time.Duration // a check is blind; package round has already waited for two intervals
	Sight    time.Duration // no check is blind any more
	Node     time.Duration // a node doesn't report
	Goodbye  time.Duration // a node has stopped with a goodbye, as for a restart or an upgrade
	Copy     time.Duration // a copy of a log is behind, as it is on a new node for some minutes
	Back     time.Duration // a node is up again, or there is a majority again
	Majority time.Duration // there is no majority
	Again    time.Duration // between two events about blind checks, and after a contradicted event
	Publish  time.Duration // between two messages that there is no majority
	Retry    time.Duration // after a proposal that could not be written
}

// RulesFor returns all rules for one grace: 1 times for blind, 2 for nodes, 1.5 for the majority, 20 for goodbyes and copies.
func RulesFor(grace time.Duration) Rules {
	return Rules{
		Blind: grace, Sight: grace, Node: 2 * grace, Goodbye: 20 * grace, Copy: 20 * grace, Back: grace / 3, Majority: grace * 3 / 2,
		Again: 20 * grace, Publish: min(5*time.Second, grace), Retry: min(5*time.Second, grace),
	}
}

// DefaultRules are RulesFor(DefaultGrace), except that checks may be blind for as long as a node needs to reboot.
func DefaultRules() Rules {
	r := RulesFor(DefaultGrace)
	r.Blind = 5 * time.Minute
	return r
}
