package worker

import (
	"os"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/plugins/frames"
)

// ended is a process that has ended before it was ready.
type ended struct{ killed bool }

func (ended) Kill()                  {}
func (e ended) Wait() (string, bool) { return "ended", e.killed }
func (ended) Memory() uint64         { return 0 }

// A program that ends at once is too old to be a worker. One that was killed is tried again soon, and reported.
func TestEndedBeforeItWasReady(t *testing.T) {
	t.Parallel()
	for _, killed := range []bool{false, true} {
		s := New(func(string, *os.File, *os.File) (Process, error) { return ended{killed}, nil })
		program := Program{ID: FileID{Inode: 1}}
		s.ready(program)
		testkit.Eventually(t, "the start has failed", func() bool {
			s.mu.Lock()
			defer s.mu.Unlock()
			return !s.starting
		})
		if faults := s.State().Faults; s.unfit.same(program) == killed || (faults == 1) != killed {
			t.Errorf("killed: %v; it counts as too old: %v; %d faults", killed, s.unfit.same(program), faults)
		}
		s.Close()
	}
}

// large is a process with twice the usual limit of memory.
type large struct{ ended }

func (large) Memory() uint64 { return 2 * maxMemory }

func TestALargeWorkerIsReplacedOnlyAfterItsRuns(t *testing.T) {
	t.Parallel()
	p := &process{os: large{}, runs: map[uint32]*run{}}
	if !p.bloated() {
		t.Error("an idle worker keeps its memory")
	}
	for number := range uint32(2000) {
		p.runs[number] = &run{}
	}
	if p.bloated() {
		t.Error("it is replaced while its runs wait")
	}
}

func TestACrowdedWorkerMayBeSlow(t *testing.T) {
	t.Parallel()
	for runs, kept := range map[uint32]bool{1: false, 2000: true} {
		p := &process{os: large{}, runs: map[uint32]*run{}}
		for number := range runs {
			p.runs[number] = &run{done: make(chan answer, 1)}
		}
		p.freezeAfter(maxSilence + 1)
		err := p.handle(frames.Frame{Kind: frames.Overdue, Body: make([]byte, frames.ReplyHead)})
		if err != nil || p.frozen == kept || p.spent.Load() == kept {
			t.Errorf("with %d runs, it is killed: %v, and replaced: %v; %v", runs, p.frozen, p.spent.Load(), err)
		}
	}
}

// A starved worker is seconds behind with some runs. To kill it would cost all its results, and the next one would be as slow.
func TestALateRunEndsAlone(t *testing.T) {
	t.Parallel()
	for runs, replaced := range map[uint32]bool{2: true, 700: false} {
		_, requests, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		defer requests.Close()
		p := &process{os: large{}, runs: map[uint32]*run{}}
		if p.pipe, err = requests.SyscallConn(); err != nil {
			t.Fatal(err)
		}
		now := time.Now()
		for number := range runs {
			p.runs[number] = &run{number: number, done: make(chan answer, 1), end: now.Add(time.Second)}
		}
		late := p.runs[0]
		late.end = now.Add(-time.Second)
		for range p.patience() + 1 {
			p.ask(now)
		}
		if len(late.done) != 1 || (<-late.done).err == nil || len(p.runs) != int(runs)-1 || p.frozen || p.spent.Load() != replaced {
			t.Errorf("of %d runs, %d go on; the worker is killed: %v, and replaced: %v", runs, len(p.runs), p.frozen, p.spent.Load())
		}
	}
}
