package plugins

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// beat is how often a worker checks its clock while plugins run.
const beat = 100 * time.Millisecond

// Worker is the main function of a program that was called as frames.Program. It returns the exit code.
func Worker() int {
	// The prober ends it by closing its input, so that checks can finish when a service manager stops all processes.
	signal.Ignore(syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM)
	tuneCollector(setCollector, time.Time{}, calmPercent)
	requests := os.Stdin
	if syscall.SetNonblock(0, true) == nil { // reading then takes no thread
		requests = os.NewFile(0, "requests")
	}
	if err := Serve(requests, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "requests:", err)
		return 1
	}
	return 0
}

// Serve runs plugins for a prober until requests ends and the last plugin has ended: see package frames. Each run is as fresh
// as in a process of its own; "Start-up" in the package's comment says what that takes.
func Serve(requests io.Reader, replies io.Writer) error {
	w := &worker{replies: replies, running: map[uint32]*job{}, next: make(chan task), files: readFiles(cachedFiles()...)}
	w.resolv = readResolverConfig()
	w.pages = newPageMemory()
	w.preload = newPreloader()
	w.idle.L = &w.mu
	w.send(append(frames.Begin(nil, 0, frames.Hello), frames.Version...))
	err := frames.Read(requests, w.handle)
	close(w.next)
	w.mu.Lock()
	defer w.mu.Unlock()
	for len(w.running)+w.unsent > 0 {
		w.idle.Wait()
	}
	w.writing.Lock()
	defer w.writing.Unlock()
	w.write()
	return err
}

// worker is a process that runs many plugins at once.
type worker struct {
	replies io.Writer
	pages   pageMemory
	writing sync.Mutex // guards the next two; held while they are written
	waiting []byte     // frames
	flushes bool       // a goroutine is about to write them
	files   filesRead  // used by one goroutine
	preload preloader  // likewise
	next    chan task  // to a goroutine that waits
	random  randomQuestions
	zones   zoneWatches
	canary  canaries
	resolv  string // the text of resolv.conf, which is one of the files

	mu      sync.Mutex // guards what follows
	idle    sync.Cond  // nothing runs or is unsent
	running map[uint32]*job
	unsent  int // jobs that have ended, but whose reply isn't sent
	ticking bool
	ticked  time.Time // when tick last ran, or began to
}

// job is one run of a plugin.
type job struct {
	number uint32
	call   frames.Call
	cancel context.CancelFunc
	end    time.Time     // when the prober would kill a program
	pause  time.Duration // the longest one so far
	output []byte        // a frame
}

// handle handles one request. It never waits.
func (w *worker) handle(f frames.Frame) error {
	switch f.Kind {
	case frames.Ping:
		w.send(frames.Begin(nil, f.Run, frames.Ping))
	case frames.Cancel:
		w.mu.Lock()
		if j := w.running[f.Run]; j != nil {
			j.cancel()
		}
		w.mu.Unlock()
	case frames.Run:
		call, err := frames.ReadCall(f.Body)
		if err != nil {
			return err
		}
		now := time.Now()
		switch name := filepath.Base(call.Argv[0]); {
		case w.files.changed(now):
			w.send(frames.Begin(nil, f.Run, frames.Stale))
			return nil
		case !strings.HasPrefix(name, prefix) || !Has(name):
			w.send(frames.Begin(nil, f.Run, frames.Refused))
			return nil
		}
		ctx, cancel := context.WithCancel(context.Background())
		j := &job{number: f.Run, call: call, cancel: cancel, end: now.Add(call.Timeout)}
		w.begin(j, now)
		select {
		case w.next <- task{ctx, j}: // a goroutine that has run a plugin has a stack that is large enough
		default:
			go w.runAll(task{ctx, j})
		}
	}
	return nil
}

func (w *worker) begin(j *job, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running[j.number] = j
	w.preload.prepare(len(w.running))
	if !w.ticking {
		w.ticking, w.ticked = true, now
		time.AfterFunc(beat, w.tick)
	}
}

// task is a job for runAll.
type task struct {
	ctx context.Context
	job *job
}

// runAll runs a plugin, and then those that come while it waits.
func (w *worker) runAll(t task) {
	for ok := true; ok; t, ok = <-w.next {
		w.run(t.ctx, t.job)
	}
}

// run runs a plugin and sends the result.
func (w *worker) run(ctx context.Context, j *job) {
	defer j.cancel()
	j.output = append(frames.Begin(make([]byte, 0, 512), j.number, frames.Result), make([]byte, frames.ReplyHead)...)
	body := len(j.output) - frames.ReplyHead
	exit := w.pages.run(ctx, filepath.Base(j.call.Argv[0]), j.call.Argv[1:], j.env, w.resolver()).print(j)
	w.mu.Lock()
	j.pause = max(j.pause, time.Since(w.ticked)-beat)
	ours := w.running[j.number] == j
	w.remove(j)
	w.unsent++
	w.mu.Unlock()
	if ours {
		frames.PutReply(j.output[body:], exit, j.pause)
		w.send(j.output)
	}
	w.mu.Lock()
	w.unsent--
	w.idle.Broadcast()
	w.mu.Unlock()
}

// resolver returns a resolver for one run. net.DefaultResolver would make one query of those for the same name at the same time.
func (w *worker) resolver() workerResolver {
	return workerResolver{new(net.Resolver), &w.random, &w.zones, &w.canary, w.resolv}
}

// remove removes a job that needs no more reply. The caller holds the lock.
func (w *worker) remove(j *job) {
	if w.running[j.number] == j {
		delete(w.running, j.number)
	}
	w.idle.Broadcast()
}

// Write implements io.Writer for the plugin's output.
func (j *job) Write(p []byte) (int, error) {
	j.output = append(j.output, p...)
	return len(p), nil
}

// env returns a variable of the plugin's environment.
func (j *job) env(name string) string {
	for _, v := range j.call.Env {
		if value, ok := strings.CutPrefix(v, name); ok && value != "" && value[0] == '=' {
			return value[1:]
		}
	}
	return ""
}

// tick notices when the worker hasn't run for a while, and plugins that have not ended at their timeout: a program would have
// been killed. It continues while anything runs.
func (w *worker) tick() {
	now := time.Now()
	var overdue []*job
	w.mu.Lock()
	pause := now.Sub(w.ticked) - beat
	w.ticked = now
	for _, j := range w.running {
		j.pause = max(j.pause, pause)
		if !now.Before(j.end) {
			overdue = append(overdue, j)
			w.remove(j)
		}
	}
	w.ticking = len(w.running) > 0
	if w.ticking {
		time.AfterFunc(beat, w.tick)
	}
	w.mu.Unlock()
	for _, j := range overdue {
		body := frames.Begin(nil, j.number, frames.Overdue)
		body = append(body, make([]byte, frames.ReplyHead)...)
		frames.PutReply(body[len(body)-frames.ReplyHead:], 0, j.pause)
		w.send(body)
	}
}

// send writes a frame, together with those of all other goroutines that can run now: many checks end at the same moment, and the prober
// wakes up for each write. If nobody reads any more, the prober is gone, and the signal SIGPIPE ends this process.
func (w *worker) send(frame []byte) {
	frames.End(frame)
	w.writing.Lock()
	defer w.writing.Unlock()
	w.waiting = append(w.waiting, frame...)
	if w.flushes {
		return
	}
	w.flushes = true
	w.writing.Unlock()
	runtime.Gosched()
	w.writing.Lock()
	w.write()
	w.flushes = false
}

// write writes what waits. The caller holds the lock.
func (w *worker) write() {
	if len(w.waiting) > 0 {
		_, _ = w.replies.Write(w.waiting)
	}
	w.waiting = w.waiting[:0]
}
