package worker

import (
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/plugins/frames"
)

const (
	// checkEvery is how often a worker is checked. While plugins run, it must send something within maxSilence checks: a
	// result, or a reply to a ping.
	checkEvery = 500 * time.Millisecond
	maxSilence = 5
	// memoryChecks is how many checks pass between two that include the worker's memory.
	memoryChecks = 20
	// manyRuns is how many runs make a worker crowded.
	manyRuns = 100
)

// Program is an executable file.
type Program struct {
	Path string // may be a link
	ID   FileID
}

// FileID changes whenever a file is replaced or changed.
type FileID struct {
	Device, Inode     uint64
	Size              int64
	Modified, Changed int64 // in nanoseconds since 1970; the second one is for owner, mode and capabilities, too
}

// same reports whether both are the same file, unchanged.
func (p Program) same(o Program) bool { return p.ID == o.ID }

// Process is a worker's process, as the operating system has it.
type Process interface {
	Kill()                           // kills it and its children, even if it is frozen
	Wait() (how string, killed bool) // returns when it has ended, by itself or by a signal
	Memory() uint64                  // in bytes; 0 if unknown
}

// Launcher starts a program as a worker, with these files as its standard input and output.
type Launcher func(program string, requests, replies *os.File) (Process, error)

// process is one worker.
type process struct {
	program  Program
	started  time.Time
	os       Process
	requests *os.File
	pipe     syscall.RawConn // of requests
	replies  *os.File
	ready    chan struct{} // closed when it is ready
	gone     chan struct{} // closed when it has ended
	killed   bool          // a signal ended it; set before gone is closed
	count    atomic.Int64  // runs so far
	wanted   chan struct{} // has room for one; filled when it gets something to do
	replied  atomic.Bool   // it has sent something since the last check
	spent    atomic.Bool   // it should be replaced
	refuses  atomic.Bool   // it takes no more runs
	greeting bool          // it has been ready; used by follow

	mu      sync.Mutex // guards what follows
	runs    map[uint32]*run
	last    uint32
	retired bool
	frozen  bool
}

// run is a run of a plugin in a worker.
type run struct {
	number   uint32
	done     chan answer // has room for the only one
	end      time.Time   // its timeout
	late     int         // checks of the worker since then
	mostLate int         // the most patience since it began. A worker that catches up has fewer runs, but its last ones are still late.
}

type answer struct {
	frames.Reply
	late bool
	err  error
}

// newProcess starts a worker.
func newProcess(launch Launcher, program Program) (*process, error) {
	requests, toWorker, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer requests.Close()
	fromWorker, replies, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, toWorker.Close())
	}
	defer replies.Close()
	p := &process{
		program: program, started: time.Now(), requests: toWorker, replies: fromWorker,
		ready: make(chan struct{}), gone: make(chan struct{}), wanted: make(chan struct{}, 1), runs: map[uint32]*run{},
	}
	if p.pipe, err = toWorker.SyscallConn(); err == nil {
		p.os, err = launch(program.Path, requests, replies)
	}
	if err != nil {
		return nil, errors.Join(err, toWorker.Close(), fromWorker.Close())
	}
	return p, nil
}

// worn reports whether the worker should be replaced.
func (p *process) worn() bool {
	return p.spent.Load() || p.count.Load() >= maxRuns || time.Since(p.started) >= maxAge
}

// crowded reports whether many runs wait in the worker.
func (p *process) crowded() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.runs) >= manyRuns
}

// patience returns for how many checks the worker may be silent or late. With thousands of runs on a starved machine, it is slow, and
// killing it would cost all their results. The caller holds the lock.
func (p *process) patience() int { return maxSilence + len(p.runs)/manyRuns }

// bloated reports whether the worker has more memory than its runs explain.
func (p *process) bloated() bool {
	memory := p.os.Memory()
	p.mu.Lock()
	defer p.mu.Unlock()
	return memory > maxMemory+uint64(len(p.runs))*runMemory
}

// send sends a run to the worker. A pipe that is full means that the worker doesn't read.
func (p *process) send(c frames.Call) (*run, error) {
	r := &run{done: make(chan answer, 1), end: time.Now().Add(c.Timeout)}
	var room [512]byte
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last++
	r.number = p.last
	frame, err := frames.AppendCall(room[:0], r.number, c)
	if err == nil {
		err = p.write(frame)
	}
	if err != nil {
		return nil, err
	}
	p.count.Add(1)
	p.runs[r.number] = r
	p.want()
	return r, nil
}

// write writes a frame of at most frames.MaxRequest bytes, as a whole or not at all. It never waits.
func (p *process) write(frame []byte) error {
	var failed error
	err := p.pipe.Write(func(fd uintptr) bool {
		for {
			if _, failed = syscall.Write(int(fd), frame); !errors.Is(failed, syscall.EINTR) {
				return true
			}
		}
	})
	return errors.Join(err, failed)
}

// cancel ends a run that nobody waits for any more.
func (p *process) cancel(r *run) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.abandon(r)
}

// abandon removes a run, and tells the worker. The caller holds the lock.
func (p *process) abandon(r *run) {
	if p.removeRun(r.number) != nil {
		_ = p.write(frames.End(frames.Begin(nil, r.number, frames.Cancel))) // if it can't read this, it will be replaced
	}
}

// removeRun removes a run. The last one of a retired worker ends it. The caller holds the lock.
func (p *process) removeRun(number uint32) *run {
	r := p.runs[number]
	delete(p.runs, number)
	if p.retired && len(p.runs) == 0 {
		_ = p.requests.Close()
	}
	return r
}

// retire makes the worker end after its last run.
func (p *process) retire() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.retired = true
	p.want()
	if len(p.runs) == 0 {
		_ = p.requests.Close()
	}
}

// want makes watch check the worker until it has nothing to do any more. The caller holds the lock.
func (p *process) want() {
	select {
	case p.wanted <- struct{}{}:
	default:
	}
}

// follow reads replies until the worker has ended. It returns how the worker failed; empty if it was told to end.
func (p *process) follow() (why string) {
	err := frames.Read(p.replies, p.handle)
	if err != nil {
		p.os.Kill()
	}
	why, killed := p.os.Wait()
	p.killed = killed && err == nil // Otherwise it was killed above.
	_ = p.replies.Close()
	close(p.gone)
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.frozen:
		why = "stood still"
	case err != nil && !p.retired:
		why = "sent nonsense: " + err.Error()
	}
	_ = p.requests.Close()
	for _, r := range p.runs {
		r.done <- answer{err: &FaultError{why}}
	}
	clear(p.runs)
	if p.retired && !p.frozen || !p.greeting {
		return ""
	}
	return why
}

// handle handles one frame of the worker.
func (p *process) handle(f frames.Frame) error {
	p.replied.Store(true)
	var a answer
	switch f.Kind {
	case frames.Hello:
		if string(f.Body) != frames.Version || p.greeting {
			return frames.ErrBroken
		}
		p.greeting = true
		close(p.ready)
		return nil
	case frames.Result, frames.Overdue:
		reply, err := frames.ReadReply(f.Body)
		if err != nil {
			return err
		}
		reply.Output = append([]byte(nil), reply.Output...)
		a = answer{Reply: reply, late: f.Kind == frames.Overdue}
		if a.late && !p.crowded() { // Something in it doesn't end. A crowded worker is rather busy, and a second one would double the memory.
			p.spent.Store(true)
		}
	case frames.Refused, frames.Stale:
		if f.Kind == frames.Stale {
			p.spent.Store(true)
			p.refuses.Store(true)
		}
		a.err = ErrNone
	default:
		return nil
	}
	p.mu.Lock()
	r := p.removeRun(f.Run)
	p.mu.Unlock()
	if r != nil {
		r.done <- a
	}
	return nil
}

// watch checks the worker while it has something to do, until it has ended. It kills one that is frozen. It counts checks, not time:
// if this process was frozen, too, the worker has had no time to reply.
func (p *process) watch() {
	timer := time.NewTimer(checkEvery)
	defer timer.Stop()
	for silent, checks := 0, 1; ; checks++ {
		select {
		case <-p.gone:
			return
		case now := <-timer.C:
			if checks%memoryChecks == 0 && p.bloated() {
				p.spent.Store(true)
			}
			silent++
			if p.replied.Swap(false) {
				silent = 0
			}
			pause := ticker.Until(checkEvery)
			if !p.ask(now) {
				silent = 0
				select {
				case <-p.gone:
					return
				case <-p.wanted:
				}
				pause = checkEvery + ticker.Until(checkEvery)
			}
			p.freezeAfter(silent)
			timer.Reset(pause)
		}
	}
}

// ask gives up the runs that are too late. It sends a ping if the worker has something to do, and reports whether it has.
func (p *process) ask(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.runs {
		r.mostLate = max(r.mostLate, p.patience())
		if now.After(r.end) {
			r.late++
		}
		if r.late > r.mostLate {
			p.giveUp(r)
		}
	}
	if len(p.runs) > 0 {
		_ = p.write(frames.End(frames.Begin(nil, 0, frames.Ping))) // a full pipe is noticed as silence
	}
	if len(p.runs) > 0 || p.retired {
		return true
	}
	select {
	case <-p.wanted: // It has done that.
	default:
	}
	return false
}

// giveUp ends a run whose result is far too late. The other runs go on: a worker that still replies is rather starved than frozen. The caller
// holds the lock.
func (p *process) giveUp(r *run) {
	if len(p.runs) < manyRuns { // Then it has lost the run.
		p.spent.Store(true)
	}
	p.abandon(r)
	r.done <- answer{err: &FaultError{"was too slow"}}
}

// freezeAfter kills a worker that hasn't responded for too many checks.
func (p *process) freezeAfter(silent int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if silent > p.patience() {
		p.frozen = true
		p.os.Kill()
	}
}
