// Package replica has what the bus and its embedded server must agree on to reach one node's copy of a stream: the subjects, the form of
// the answers, and how much bulk data may be on a line. Only our own processes use these subjects.
package replica

import "time"

const prefix = "_dmonitor.copy."

// Address returns the subject on which a node's copy answers direct reads, however much it lacks.
func Address(node, stream string) string { return prefix + node + ".own." + stream }

// IfCurrent returns the subject on which a node answers direct reads from its own copy, and refuses them while that copy is behind.
func IfCurrent(node, stream string) string { return prefix + node + ".current." + stream }

// Best returns the subject on which a node answers direct reads from the copy that it would read itself.
func Best(node, stream string) string { return prefix + node + ".best." + stream }

// Tools returns what takes the place of events.SubjectRead in the requests of the tools that are connected to a node.
func Tools(node string) string { return prefix + node + ".tool." }

// Stored returns the subject on which a writer sends all nodes the sequence that it has just got in a stream.
func Stored(stream string) string { return prefix + "stored." + stream }

// Window is how many bytes of one bulk transfer may be on their way to another node. Votes and pings wait behind them, and missed pings
// close the connection. With a round trip of 250 ms and 1 % loss, TCP carries about 70 kB a second, and at times half of that.
const Window = 32 << 10

// LongLine is the round trip from which bytes are scarce. Below it, a line with 1 % loss carries over 200 kB a second.
const LongLine = 80 * time.Millisecond

// Limits for the pages that a node reads from the copies of others.
const (
	PagesAtOnce  = 4
	SmallestPage = Window / PagesAtOnce
	largestPage  = 128 << 10
	quickPage    = 350 * time.Millisecond // a little more than the longest round trip that we support
	slowPage     = 2 * quickPage
)

// NextPage returns how many bytes to ask another node for, after asking for size has brought got bytes. Pages grow while the line
// carries them without a queue, because a node that has no copy reads all its history that way.
func NextPage(size, got int, took time.Duration) int {
	switch {
	case took > slowPage:
		return SmallestPage
	case took > quickPage:
		return max(size/2, SmallestPage)
	case got >= size:
		return min(2*size, largestPage)
	}
	return size
}
