package plugins

import (
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// askKernelAfter is the shortest wait of which the kernel is asked whether it was the host's. The kernel counts in ticks of up to 10 ms.
const askKernelAfter = 10 * time.Millisecond

// timedConn is a connection that adds the time in which the run waits for the host to the course. A wait begins when the run has sent or
// received something, and ends when the kernel has the host's data. So it has neither the run's own work, nor the time that a busy
// node takes to read the data.
type timedConn struct {
	net.Conn
	course *course
	leg    *leg

	began       time.Time    // with the first SYN
	repeatedSYN uint32       // how often that was sent again
	reply       atomic.Int32 // a helloReply
	lost        atomic.Bool  // as of Close
	untimed     atomic.Bool  // in the first connection of a leg: see stopTiming

	mu    sync.Mutex // libraries read from goroutines of their own
	since time.Time  // when the current wait began
}

// watch makes a connection a part of the last leg. Connecting took the given time.
func (k *course) watch(conn net.Conn, took time.Duration) net.Conn {
	w := &timedConn{Conn: conn, course: k, since: time.Now()}
	w.began = w.since.Add(-took)
	var late time.Duration
	if took > askKernelAfter {
		if trip, ok := roundTrip(conn); ok {
			late = max(took-trip, 0)
		} else {
			w.repeatedSYN = trafficOf(conn).resent
		}
	}
	k.change(func(l *leg) {
		w.leg = l
		k.took[phaseConnect] -= late
		if l.conn == nil {
			l.conn = w
		}
	})
	return w
}

// stopTiming ends the times of the last leg, and returns that leg. Unlike after stop, the leg can still fail, and others can follow.
func (k *course) stopTiming() *leg {
	_, last := k.now()
	last.conn.untimed.Store(true)
	return last
}

// Close implements io.Closer. The kernel forgets a closed connection, and nobody knows yet whether the run will fail.
func (w *timedConn) Close() error {
	if w.losesPackets() {
		w.lost.Store(true)
	}
	return w.Conn.Close()
}

// losesPackets reports whether packets of the connection were lost. It may be closed.
func (w *timedConn) losesPackets() bool {
	if time.Since(w.began) < shortestLoss {
		return false
	}
	return trafficOf(w.Conn).showsLoss(w.repeatedSYN) || w.lost.Load()
}

// isTimed reports whether waiting still adds to the course.
func (w *timedConn) isTimed() bool { return w.leg != nil && !w.leg.conn.untimed.Load() }

// Write implements io.Writer.
func (w *timedConn) Write(p []byte) (int, error) {
	w.mu.Lock()
	w.since = time.Now()
	w.mu.Unlock()
	if isHello(p) {
		w.reply.CompareAndSwap(noHello, helloUnanswered)
	}
	return w.Conn.Write(p)
}

// Read implements io.Reader.
func (w *timedConn) Read(p []byte) (int, error) {
	began := time.Now()
	n, err := w.Conn.Read(p)
	end := time.Now()
	if n > 0 {
		w.course.hear()
		w.reply.CompareAndSwap(helloUnanswered, replyIn(p[:n]))
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case n == 0 && began.After(w.since): // The kernel has no time for the end of a connection.
		w.since = began
	case n > 0 && end.Sub(w.since) > askKernelAfter:
		if ago := unread(w.Conn); ago > 0 {
			end = time.Now().Add(-ago)
		}
	}
	if end.After(w.since) && w.isTimed() {
		w.course.add(w.leg, end.Sub(w.since))
		w.since = end
	}
	return n, err
}
