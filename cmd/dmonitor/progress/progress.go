// Package progress shows at a terminal that a command is still at work, until the command prints something itself.
package progress

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// after is how long a command may be silent.
const after = 2 * time.Second

// erase goes back to the beginning of a terminal's line, and empties it.
const erase = "\r\x1b[K"

// Line is the line that counts the seconds.
type Line struct {
	terminal io.Writer
	began    time.Time

	mu      sync.Mutex
	timer   *time.Timer
	shown   bool
	stopped bool
}

// Start begins to count. The caller calls Stop.
func Start(terminal io.Writer) *Line {
	l := &Line{terminal: terminal, began: time.Now()}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.timer = time.AfterFunc(after, l.show)
	return l
}

func (l *Line) show() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.stopped {
		fmt.Fprint(l.terminal, erase+"Still working, for "+events.Span(time.Since(l.began).Round(time.Second))+" now. ")
		l.shown = true
		l.timer.Reset(time.Second)
	}
}

// Stop removes the line for good.
func (l *Line) Stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.shown {
		fmt.Fprint(l.terminal, erase)
	}
	l.shown = false
	l.stopped = true
	l.timer.Stop()
}

// Before returns a file whose first write stops the line.
func (l *Line) Before(f *os.File) io.Writer { return output{f, l} }

type output struct {
	file *os.File
	line *Line
}

func (o output) Write(p []byte) (int, error) {
	o.line.Stop()
	return o.file.Write(p)
}

// Fd lets callers find out whether the file is a terminal.
func (o output) Fd() uintptr { return o.file.Fd() }
