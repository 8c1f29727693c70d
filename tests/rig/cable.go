package rig

import (
	"math/rand/v2"
	"os"
	"sync/atomic"
	"testing"
	"time"
)

// Cable delays and loses frames: it is two TAP devices, and this process between them. So it doesn't need netem, which many kernels lack.
type Cable struct {
	delay atomic.Int64 // nanoseconds, one way
	loss  atomic.Int64 // of a million frames
	sent  atomic.Int64
}

const (
	million        = 1_000_000
	ethernetHeader = 14 // bytes
)

// SetDelay sets how long a frame takes from now on.
func (c *Cable) SetDelay(oneWay time.Duration) { c.delay.Store(int64(oneWay)) }

// SetLoss sets how many of the frames in each direction are lost from now on, at random.
func (c *Cable) SetLoss(percent float64) { c.loss.Store(int64(percent * million / 100)) }

// Sent returns the bytes of all packets that both ends have sent so far, with their IP headers, and whether lost or not.
func (c *Cable) Sent() int64 { return c.sent.Load() }

// Connect creates the ends of the cable, in two spaces.
func (c *Cable) Connect(t testing.TB, a *Space, aName string, b *Space, bName string) {
	t.Helper()
	x, y := newTAP(t, a, aName), newTAP(t, b, bName)
	go c.carry(x, y)
	go c.carry(y, x)
}

// frame is a frame in the cable.
type frame struct {
	data []byte
	due  time.Time
}

// onTheWay limits the frames inside a cable, in each direction. Further frames are lost, as in a full queue.
const onTheWay = 10_000

func (c *Cable) carry(from, to *os.File) {
	way := make(chan frame, onTheWay)
	go func() {
		for f := range way {
			time.Sleep(time.Until(f.due))
			_, _ = to.Write(f.data) // An end that is down accepts nothing, and the frame is lost.
		}
	}()
	defer close(way)
	buf := make([]byte, 65536)
	for {
		n, err := from.Read(buf)
		if err != nil {
			return // the test has ended
		}
		c.sent.Add(int64(n - ethernetHeader))
		if rand.Int64N(million) < c.loss.Load() {
			continue
		}
		f := frame{append([]byte(nil), buf[:n]...), time.Now().Add(time.Duration(c.delay.Load()))}
		select {
		case way <- f:
		default:
		}
	}
}

// newTAP creates a network device in a space. This process reads and writes its frames. The device is removed with the test.
func newTAP(t testing.TB, s *Space, name string) *os.File {
	t.Helper()
	var tap *os.File
	var err error
	s.Inside(func() { tap, err = openTAP(name) })
	must(t, err)
	t.Cleanup(func() { tap.Close() })
	return tap
}
