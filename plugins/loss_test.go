package plugins

import (
	"testing"
	"time"
)

func TestWhatShowsLoss(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rule string
		seen traffic
		syn  uint32
		want bool
	}{
		{"a kernel that can't tell", traffic{}, 0, false},
		{"the end of an answer waits for its beginning", traffic{gap: true, received: 3, receivedData: true, acknowledged: true}, 0, true},
		{"the request is never acknowledged", traffic{timeouts: 4, resent: 5, received: 1}, 0, true},
		{"nor is a later one", traffic{timeouts: 4, resent: 5, received: 6, receivedData: true, acknowledged: true}, 0, true},
		{"one acknowledgement is late", traffic{timeouts: 1, resent: 2, received: 1}, 0, false},
		{"that, and the SYN was repeated", traffic{timeouts: 1, resent: 2, received: 1}, 1, true},
		{"a full queue drops SYNs", traffic{resent: 3, received: 4, receivedData: true, acknowledged: true}, 3, false},
		{"a full queue repeats its SYN-ACK", traffic{timeouts: 4, resent: 6, received: 3}, 1, false},
		{"a full queue takes the request in the end", traffic{resent: 5, received: 3, acknowledged: true}, 1, false},
		{"probes against delayed acknowledgements", traffic{resent: 3, needless: 3, received: 9, receivedData: true, acknowledged: true}, 0, false},
		{"one segment on a good line", traffic{resent: 1, received: 9, receivedData: true, acknowledged: true}, 0, false},
		{"the SYN and a segment", traffic{resent: 2, received: 9, receivedData: true, acknowledged: true}, 1, true},
		{"many segments", traffic{resent: 3, received: 9, receivedData: true, acknowledged: true}, 0, true},
	} {
		if got := c.seen.showsLoss(c.syn); got != c.want {
			t.Errorf("%s: %v", c.rule, got)
		}
	}
}

func TestWhichPingsAreLost(t *testing.T) {
	t.Parallel()
	type trips = map[int]time.Duration
	const ms = time.Millisecond
	start := time.Now()
	for _, c := range []struct {
		rule   string
		rtts   trips
		waited time.Duration // after the second request
		want   bool
	}{
		{"all are answered", trips{0: ms, 1: ms}, time.Second, false},
		{"none is", trips{}, time.Second, false},
		{"the first is lost", trips{1: ms}, ms, true},
		{"the last is lost", trips{0: ms}, time.Second, true},
		{"the last may be under way", trips{0: 600 * ms}, 500 * ms, false},
	} {
		e := echo{sent: []time.Time{start.Add(-time.Second), start}, rtts: c.rtts, ended: start.Add(c.waited)}
		if got := e.lostSome(); got != c.want {
			t.Errorf("%s: %v", c.rule, got)
		}
	}
}
