package beater

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"sync"
	"time"
)

const (
	maxTail = 8 << 10 // bytes of output that a node keeps
	// linger is how long the processes that a job leaves behind may still write.
	linger  = time.Second
	maxPipe = 1 << 20 // bytes that a pipe can hold
)

// tail has the end of a job's output.
type tail struct {
	mu   sync.Mutex
	text []byte
}

func (t *tail) add(p []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.text = append(t.text, p[max(0, len(p)-maxTail-1):]...)
	if over := len(t.text) - maxTail - 1; over > 0 { // One byte more shows whether the first line is whole.
		t.text = append(t.text[:0], t.text[over:]...)
	}
}

// lines returns at most maxTail bytes. They begin with a whole line, unless that would cost more than half of them.
func (t *tail) lines() []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.text) <= maxTail {
		return t.text
	}
	return t.text[max(bytes.IndexByte(t.text[:maxTail/2], '\n'), 0)+1:]
}

// outputs passes on what a job writes, and keeps its end.
type outputs struct {
	stdout, stderr io.Writer // for the job
	pipes          []pipe
}

type pipe struct {
	r, w *os.File
	done chan error
}

// outputs returns the streams for a job. If both lead to one place, they share a pipe, which keeps the order of the lines.
func (j Job) outputs(last *tail) *outputs {
	o := &outputs{stdout: j.Stdout, stderr: j.Stderr}
	if j.Private {
		return o
	}
	o.stdout = o.through(j.Stdout, last)
	o.stderr = o.stdout
	if !sameFile(j.Stdout, j.Stderr) {
		o.stderr = o.through(j.Stderr, last)
	}
	return o
}

func sameFile(a, b io.Writer) bool {
	info := func(w io.Writer) (i os.FileInfo) {
		if f, ok := w.(*os.File); ok {
			i, _ = f.Stat() // nil is the same as no other file
		}
		return i
	}
	return os.SameFile(info(a), info(b))
}

// through returns a pipe that leads to w and last. Without a pipe the job runs all the same, and its output isn't reported.
func (o *outputs) through(to io.Writer, last *tail) io.Writer {
	r, w, err := os.Pipe()
	if err != nil {
		return to
	}
	p := pipe{r, w, make(chan error, 1)}
	o.pipes = append(o.pipes, p)
	go func() { p.done <- pump(r, to, last) }()
	return w
}

// pump copies until the pipe ends or its deadline has passed. If a write fails, it closes the pipe, so that the job's next one fails, too.
func pump(r *os.File, to io.Writer, last *tail) error {
	defer r.Close()
	buf := make([]byte, 64<<10)
	for {
		n, err := r.Read(buf)
		late := errors.Is(err, os.ErrDeadlineExceeded)
		if late { // Our own reader may be slow, and the job's last bytes still in the pipe.
			buf = make([]byte, maxPipe)
			_ = r.SetReadDeadline(time.Now().Add(linger / 4))
			n, _ = r.Read(buf)
		}
		if n > 0 {
			last.add(buf[:n])
			if _, err := to.Write(buf[:n]); err != nil {
				return err
			}
		}
		if late {
			handOver(r, to)
		}
		if err != nil {
			return nil // It is the end of the pipe.
		}
	}
}

// handOver lets cat pass on what the job's background processes still write. Without a reader, their next write would kill them.
func handOver(r *os.File, to io.Writer) {
	if file, ok := to.(*os.File); ok {
		cat := exec.Command("cat") //nolint:noctx // It must outlive this process, and ends with the last writer.
		cat.Stdin, cat.Stdout = r, file
		_ = cat.Start() // The job's result stands without it.
	}
}

// finish waits for the rest of the output after the job has ended. It doesn't wait for a daemon that the job has started.
func (o *outputs) finish() (err error) {
	for _, p := range o.pipes {
		_ = p.w.Close()
		_ = p.r.SetReadDeadline(time.Now().Add(linger)) // It fails only if the pipe is closed already.
	}
	for _, p := range o.pipes {
		err = errors.Join(err, <-p.done)
	}
	return err
}
