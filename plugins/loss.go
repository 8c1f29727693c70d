package plugins

import (
	"maps"
	"slices"
	"time"
)

const (
	// shortestLoss is the least time that TCP waits for an acknowledgement. Loss hasn't held up a shorter connection, so the kernel isn't
	// asked about it.
	shortestLoss = 200 * time.Millisecond
	// leastTimeouts in a row show that our data doesn't arrive. One may be due to an acknowledgement that is late.
	leastTimeouts = 2
	// leastResent segments show a bad line, even if they all arrived in the end. Fewer get lost on good lines, too.
	leastResent = 3
)

// traffic is what the kernel knows about the packets of a TCP connection. It is zero if the kernel can't tell.
type traffic struct {
	timeouts uint32 // in a row, of data that is still not acknowledged; probes of a full window and of a flight's tail don't count
	resent   uint32 // segments, SYNs too
	needless uint32 // of those: the other side said that it had them already

	received     uint32 // segments, the SYN-ACK too
	receivedData bool
	acknowledged bool // some of our data
	gap          bool // data has arrived, and waits for earlier data that hasn't
}

// showsLoss reports whether packets were lost on the way. A server whose queue of new connections is full drops packets, too: first SYNs,
// and then all that follows its SYN-ACK, which it repeats. So a repeated SYN counts only together with another sign.
func (t traffic) showsLoss(repeatedSYN uint32) bool {
	maybeNotAccepted := !t.receivedData && !t.acknowledged && t.received > 1
	resentData := int(t.resent) - int(t.needless) - int(repeatedSYN)
	switch {
	case t.gap:
		return true
	case maybeNotAccepted:
		return false
	case t.timeouts >= leastTimeouts:
		return true
	case t.timeouts > 0 && repeatedSYN > 0:
		return true
	case !t.receivedData: // What was sent again has arrived, and may have waited for that queue.
		return false
	case repeatedSYN > 0:
		return resentData > 0
	}
	return resentData >= leastResent
}

// lostSome reports whether a request got no reply, although others did. One that was sent shortly before the end may still be under way.
func (e *echo) lostSome() bool {
	if len(e.rtts) == 0 || len(e.rtts) == len(e.sent) {
		return false
	}
	patience := max(2*slices.Max(slices.Collect(maps.Values(e.rtts))), shortestLoss)
	for seq, sent := range e.sent {
		if _, answered := e.rtts[seq]; !answered && e.ended.Sub(sent) > patience {
			return true
		}
	}
	return false
}
