package child

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"
)

// maxPipe is how many bytes a pipe can hold at most, unless root has raised the limit (pipe-max-size in pipe(7) of Linux).
const maxPipe = 1 << 20

// Outputs collects what a program prints. Unlike exec.Cmd with WaitDelay, it loses nothing if this process is slow or stands still
// when the program ends: what waits in the pipes is read even after the time is over.
type Outputs struct {
	// Stdout and Stderr are for the fields of exec.Cmd with these names.
	Stdout, Stderr *os.File

	pipes [2]*pipe
}

// NewOutputs returns Outputs that copy to two writers until Finish is called. The writers must accept everything.
func NewOutputs(stdout, stderr io.Writer) (*Outputs, error) {
	out, err := newPipe(stdout)
	if err != nil {
		return nil, err
	}
	complaints, err := newPipe(stderr)
	if err != nil {
		out.finish(time.Now())
		return nil, err
	}
	return &Outputs{Stdout: out.writer, Stderr: complaints.writer, pipes: [2]*pipe{out, complaints}}, nil
}

// Finish reads the rest after the program has ended, or could not be started. It waits at most for grace, and returns false if a
// process that the program has left behind could still print more.
func (o *Outputs) Finish(grace time.Duration) (complete bool) {
	until := time.Now().Add(grace)
	out, complaints := o.pipes[0].finish(until), o.pipes[1].finish(until)
	return out && complaints
}

// pipe copies one output of a program.
type pipe struct {
	reader, writer *os.File
	to             io.Writer
	copied         chan error // receives why the copying has ended; nil: all writers are gone
}

func newPipe(to io.Writer) (*pipe, error) {
	reader, writer, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("making a pipe for its output: %w", err)
	}
	p := &pipe{reader: reader, writer: writer, to: to, copied: make(chan error, 1)}
	go func() {
		_, err := io.Copy(to, reader)
		p.copied <- err
	}()
	return p, nil
}

// finish ends the copying, and reports whether all writers are gone.
func (p *pipe) finish(until time.Time) bool {
	defer p.reader.Close()
	_ = p.writer.Close()
	_ = p.reader.SetReadDeadline(until)
	return <-p.copied == nil || p.drain()
}

// drain reads what is in the pipe without waiting, and reports whether all writers are gone.
func (p *pipe) drain() (complete bool) {
	raw, err := p.reader.SyscallConn()
	if err != nil {
		return false
	}
	_ = raw.Control(func(fd uintptr) { // os.Pipe makes reads return at once.
		buf := make([]byte, 32<<10)
		for read := 0; read <= maxPipe; { // More must come from a process that still runs.
			n, err := syscall.Read(int(fd), buf)
			if errors.Is(err, syscall.EINTR) {
				continue
			}
			if n <= 0 {
				complete = err == nil
				return
			}
			_, _ = p.to.Write(buf[:n])
			read += n
		}
	})
	return complete
}
