//go:build bench

package noise

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// faultsInSet shares no divisor with the number of nodes in any layout. So faults that are spread evenly over the interval are also spread
// evenly between the runs of two nodes.
const faultsInSet = 7

// faultInterval returns the interval of the checks whose websites really break.
func faultInterval() time.Duration {
	if testing.Short() {
		return 12 * time.Second
	}
	return time.Minute
}

// faultSet is websites that break for good.
type faultSet struct {
	variant
	websites []*website
}

type website struct {
	check           events.Check
	recipient       string
	server          io.Closer
	broke, firstTry atomic.Pointer[time.Time]
}

func (c *cluster) addFaultSet(v variant) *faultSet {
	s := &faultSet{variant: v}
	for range faultsInSet {
		w := &website{recipient: fmt.Sprintf("team-%d@example.com", len(c.checks))}
		w.check = c.addCheck(fmt.Sprintf("interval: %v\nrecipients: [%s]\n%s", faultInterval(), w.recipient, v.settings()))
		w.server = c.hosts.Serve(w.check.Host+":80", w.answer)
		c.hosts.Inside(func() {
			packets, err := net.ListenPacket("ip4:tcp", w.check.Host)
			if err != nil {
				c.t.Fatal(err)
			}
			c.t.Cleanup(func() { packets.Close() })
			go w.noteFirstTry(packets)
		})
		s.websites = append(s.websites, w)
	}
	return s
}

func (w *website) answer(_ http.ResponseWriter, r *http.Request) {
	if w.broke.Load() != nil {
		w.firstTry.CompareAndSwap(nil, new(time.Now())) // The node may have connected just before the fault.
		<-r.Context().Done()
	}
}

// noteFirstTry reads the website's TCP packets, because no server sees a refused connection.
func (w *website) noteFirstTry(packets net.PacketConn) {
	const flagsAt, syn = 13, 0x02
	packet := make([]byte, 128)
	for {
		if _, _, err := packets.ReadFrom(packet); err != nil {
			return
		}
		if packet[flagsAt]&syn != 0 && w.broke.Load() != nil {
			w.firstTry.CompareAndSwap(nil, new(time.Now()))
		}
	}
}

// begin breaks each website at its own time after a regular run of the first node. A run is surely regular if another one was due an
// interval earlier: a new check also gets an extra run.
func (s *faultSet) begin(c *cluster) {
	step := faultInterval() / faultsInSet
	margin := step / time.Duration(2*len(c.nodes)) // keeps each fault away from the runs of all nodes
	for i, w := range s.websites {
		delay := margin + time.Duration(i)*step
		fail := sync.OnceFunc(func() {
			w.broke.Store(new(time.Now()))
			if !s.hangs {
				w.server.Close()
			}
		})
		var next []time.Time
		c.hearResults(c.nodes[0], w.check, func(r events.Result) {
			if slices.ContainsFunc(next, r.Due.Equal) {
				time.AfterFunc(time.Until(r.Due.Add(delay)), fail)
			}
			next = append(next, r.Due.Add(faultInterval()))
		})
	}
}

// awaitRow waits for the mails about all websites, and returns the set's row of the table.
func (s *faultSet) awaitRow(c *cluster) string {
	var fromFault, fromTry []time.Duration
	for _, w := range s.websites {
		rig.Until(c.t, w.check.Host+" has failed a try", func() bool { return w.firstTry.Load() != nil })
		rig.Until(c.t, "the mail about "+w.check.Host, func() bool { return !w.mailed(c.post).IsZero() })
		mailed := w.mailed(c.post)
		if mailed.Before(*w.broke.Load()) {
			c.t.Fatalf("%s had an outage before its fault, so this machine is too busy", w.check.Host)
		}
		fromFault = append(fromFault, mailed.Sub(*w.broke.Load()))
		fromTry = append(fromTry, mailed.Sub(*w.firstTry.Load()))
	}
	return s.columns("refuses") + "\t" + medianAndRange(fromFault) + "\t" + medianAndRange(fromTry)
}

// mailed returns when the website's recipient first got a DOWN, or the zero time.
func (w *website) mailed(post *rig.Post) time.Time {
	for _, l := range post.Letters() {
		if slices.Contains(l.To, w.recipient) && strings.HasPrefix(l.Subject, "DOWN") {
			return l.Taken
		}
	}
	return time.Time{}
}

func medianAndRange(took []time.Duration) string {
	return fmt.Sprintf("%.2f (%.2f to %.2f)", rig.Percentile(took, 50).Seconds(), slices.Min(took).Seconds(), slices.Max(took).Seconds())
}
