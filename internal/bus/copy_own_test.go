package bus

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
)

// A reader waits a moment for a copy that lacks an announced write. If the copy stays behind, later readers don't wait again.
func TestACopyMustHaveWhatWasWritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var last atomic.Uint64
		c := newOwnCopies(func() map[string]embed.Readable {
			return map[string]embed.Readable{"LOG": {Last: last.Load(), Current: true}}
		})
		expect := func(situation string, current, waits bool) {
			t.Helper()
			began := time.Now()
			if got := c.state(t.Context(), "LOG"); got.Current != current || time.Now().After(began) != waits {
				t.Errorf("%s: %+v after %v; want current: %v, after a wait: %v", situation, got, time.Since(began), current, waits)
			}
		}
		expect("nothing was written", true, false)
		c.noteWrite("LOG", 1)
		time.AfterFunc(copyWait/2, func() { last.Store(1) })
		expect("the write arrives a moment later", true, true)
		c.noteWrite("LOG", 2)
		c.noteWrite("LOG", 1)
		expect("the write doesn't arrive", false, true)
		expect("it still hasn't", false, false)
		<-time.After(writeCounts)
		expect("the stream may be a new one", true, false)
	})
}

// While the disk hangs, only the first reader waits, and no further goroutine gets stuck.
func TestACopyOnAHangingDiskIsNotCurrent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := make(chan struct{})
		defer close(disk)
		var looks atomic.Int32
		c := newOwnCopies(func() map[string]embed.Readable { looks.Add(1); <-disk; return nil })
		began := time.Now()
		for range 3 {
			if c.state(t.Context(), "LOG").Current {
				t.Error("the copy counts as current")
			}
		}
		if looks.Load() != 1 || time.Since(began) != copyWait {
			t.Errorf("%d looks in %v, want one in %v", looks.Load(), time.Since(began), copyWait)
		}
	})
}
