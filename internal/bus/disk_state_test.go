package bus

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/base/folder"
)

var (
	errFull     = errors.New("write 1.blk: no space left on device")
	errReadOnly = errors.New("open write-check: read-only file system")
	roomy       = folder.Space{Free: 5 << 30, Total: 10 << 30, FreeFiles: 1e6, TotalFiles: 2e6}
)

// What is reported about the data folder, and whether it is urgent.
func TestDiskProblems(t *testing.T) {
	t.Parallel()
	full, low, noFiles := roomy, roomy, roomy
	full.Free, low.Free, noFiles.FreeFiles = 0, 200<<20, 900
	for _, c := range []struct {
		name   string
		seen   diskSeen
		want   string // in the text; empty: nothing is wrong
		urgent bool
	}{
		{"all is well", diskSeen{space: roomy, counted: true}, "", false},
		{"room isn't known", diskSeen{}, "", false},
		{"a small file just takes a moment", diskSeen{probing: time.Second}, "", false},
		{"full, as the server knows", diskSeen{store: errFull, space: full, counted: true}, "is full (0 of 10 GB free)", true},
		{"full, before the server has noticed", diskSeen{probe: errFull}, "is full", true},
		{"read-only", diskSeen{probe: errReadOnly, space: roomy, counted: true}, "read-only", true},
		{"a fault without a name", diskSeen{store: errors.New("input/output error")}, "input/output error", true},
		{"it hangs", diskSeen{probing: 12 * time.Second}, "hangs", true},
		{"the server has failed, and the disk works again", diskSeen{store: errReadOnly, space: roomy, counted: true}, "read-only", true},
		{"no reply, and the disk works", diskSeen{silent: time.Minute, clustered: true}, "has answered no write for 1m0s", true},
		{"no reply for as long as an election takes", diskSeen{silent: 9 * time.Second, clustered: true}, "", false},
		{"almost full", diskSeen{space: low, counted: true}, "almost full (0.1 of 10 GB free)", false},
		{"almost no inodes", diskSeen{space: noFiles, counted: true}, "room for 900 more files", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			d := diskState{dir: "/data"}
			d.see(c.seen, time.Now())
			p := d.worst()
			if (p == nil) != (c.want == "") || p != nil && (!strings.Contains(p.Text, c.want) || p.Urgent != c.urgent || p.Remedy == "" || p.Kind != "disk") {
				t.Errorf("%+v, want %q", p, c.want)
			}
			n := 0
			for _, p := range d.problems() {
				if p != nil {
					n++
				}
			}
			if p != nil && n != 1 {
				t.Errorf("%d problems for one cause", n)
			}
		})
	}
}

// The warning stays until clearly more room is free than when it began, because files come and go.
func TestDiskSpaceDoesNotFlicker(t *testing.T) {
	t.Parallel()
	d, now := diskState{dir: "/data"}, time.Now()
	for _, s := range []struct {
		free uint64
		low  bool
	}{{300 << 20, false}, {250 << 20, true}, {300 << 20, true}, {380 << 20, true}, {390 << 20, false}, {300 << 20, false}} {
		space := roomy
		space.Free = s.free
		d.see(diskSeen{space: space, counted: true}, now)
		if (d.low != nil) != s.low {
			t.Errorf("%d MB free: %+v, want low %v", s.free>>20, d.low, s.low)
		}
	}
}

// The stores are opened again only if that can succeed: the folder can be written and has room. If they fail again at once, the
// pauses grow.
func TestWhenStoresAreReopened(t *testing.T) {
	t.Parallel()
	tight := roomy
	tight.Free = 100 << 10
	for _, c := range []struct {
		name string
		seen diskSeen
		want bool
	}{
		{"nothing is wrong", diskSeen{space: roomy, counted: true}, false},
		{"a write error, and the folder can be written again", diskSeen{store: errFull, space: roomy, counted: true}, true},
		{"where room isn't known a small file has to do", diskSeen{store: errFull}, true},
		{"still full", diskSeen{store: errFull, probe: errFull, space: roomy, counted: true}, false},
		{"still almost full", diskSeen{store: errFull, space: tight, counted: true}, false},
		{"a small file is still being written", diskSeen{store: errFull, probing: time.Second}, false},
		{"only the folder failed, not the stores", diskSeen{probe: errFull}, false},
		{"a node alone whose store answers nobody", diskSeen{silent: time.Minute}, true},
		{"in a cluster another member may be the slow one", diskSeen{silent: time.Minute, clustered: true}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			d := diskState{dir: "/data"}
			if got := d.see(c.seen, time.Now()); got != c.want {
				t.Errorf("reopen: %v, want %v", got, c.want)
			}
		})
	}
	d, now := diskState{dir: "/data"}, time.Now()
	var at []time.Duration
	for s := time.Duration(0); s < 4*time.Minute; s += time.Second {
		if d.see(diskSeen{store: errFull}, now.Add(s)) {
			at = append(at, s/time.Second)
		}
	}
	want := []time.Duration{0, 2, 6, 14, 30, 62, 122, 182}
	for i := range want {
		if len(at) != len(want) || at[i] != want[i] {
			t.Fatalf("opened again after %v seconds, want %v", at, want)
		}
	}
}

// If the stores soon fail again each time, such as on a disk with little room, they are opened less and less often.
func TestStoresThatFailAgain(t *testing.T) {
	t.Parallel()
	d, now := diskState{dir: "/data"}, time.Now()
	opened, well := 0, 0
	for range 600 {
		now = now.Add(time.Second)
		seen := diskSeen{store: errFull}
		if well > 0 { // They work for some seconds each time.
			seen.store = nil
			well--
		}
		if d.see(seen, now) {
			opened, well = opened+1, 5
		}
	}
	if opened > 15 {
		t.Errorf("opened %d times in ten minutes", opened)
	}
	d.see(diskSeen{}, now.Add(time.Hour))
	if !d.see(diskSeen{store: errFull}, now.Add(2*time.Hour)) {
		t.Error("after an hour without a fault they aren't opened at once")
	}
}

// The log is silent only if writes were tried and got no reply. A single timeout in an election, on a node that writes nothing
// afterwards, doesn't count.
func TestAnswers(t *testing.T) {
	t.Parallel()
	start := time.Now()
	type write struct {
		began, ended int // seconds
		err          error
	}
	late := context.DeadlineExceeded
	for _, c := range []struct {
		name   string
		writes []write
		now    int
		want   int
	}{
		{"no write", nil, 100, 0},
		{"one in an election, long ago", []write{{0, 5, late}}, 3600, 0},
		{"one in each of two elections", []write{{0, 5, late}, {3600, 3605, late}}, 3606, 5},
		{"all for half a minute", []write{{0, 5, late}, {7, 12, nats.ErrTimeout}, {25, 30, late}}, 31, 30},
		{"they were answered then", []write{{0, 5, late}, {25, 30, late}, {31, 31, nil}}, 32, 0},
		{"one has waited behind others that were answered", []write{{0, 40, nil}, {0, 45, late}}, 46, 5},
		{"a refusal is an answer", []write{{0, 5, late}, {25, 30, late}, {31, 31, ErrConflict}}, 32, 0},
		{"nobody waited for the answer", []write{{0, 5, late}, {25, 30, late}, {31, 40, context.Canceled}}, 41, 30},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			var a answers
			at := func(s int) time.Time { return start.Add(time.Duration(s) * time.Second) }
			for _, w := range c.writes {
				a.note(w.err, at(w.began), at(w.ended))
			}
			if got := a.silent(at(c.now)); got != time.Duration(c.want)*time.Second {
				t.Errorf("silent for %v, want %d s", got, c.want)
			}
		})
	}
}
